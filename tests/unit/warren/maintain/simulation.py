"""Two regions in memory, with as much of Kubernetes and RabbitMQ as the maintenance commands use.

A new pod becomes ready, and a volume grows, only while a command waits. So a run that follows an interrupted
one at once meets brokers that are still starting.
"""

import base64
import copy
import hashlib
import itertools
import json
import re
from pathlib import Path
from types import SimpleNamespace

from warren.brokers.cluster_state import broker_names
from warren.brokers.members import FORGOTTEN_ANNOTATION
from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.stack.region import SilentRegionError
from warren.errors import WarrenError
from warren.maintain.stack import MaintainedStack

ROOT = Path(__file__).parents[4]
STACK = (ROOT / "tests/lab/maintenance/stack.yaml").read_text()
STATEFUL_SET, LEASE = "statefulsets/rabbitmq", "leases/warren-maintenance"


class Killed(BaseException):
    """The process has ended: it can't even clean up."""


def merge(target, patch):
    for key, value in patch.items():
        if isinstance(value, dict):
            merge(target.setdefault(key, {}), value)
        else:
            target[key] = value


class Api(Cluster):
    """Objects by "plural/name", with the API server's conflicts."""

    context, kubeconfig_file = "test", None

    def __init__(self, step=lambda _: None):
        self.objects, self.step, self.numbers = {}, step, itertools.count(1)

    def put(self, key, body):
        metadata = body.setdefault("metadata", {})
        metadata.setdefault("uid", f"uid-{next(self.numbers)}")
        metadata |= {"name": key.partition("/")[2], "resourceVersion": str(next(self.numbers))}
        self.objects[key] = body

    def select(self, plural):
        return {
            item["metadata"]["name"]: item
            for key, item in self.objects.items()
            if key.startswith(f"{plural}/")
        }

    def request(self, method, path, body=None, content_type=""):
        key = re.sub(r".*/namespaces/[^/]+/|\?.*", "", path)
        if method == "GET" and key == "pods":
            return {"items": list(self.select("pods").values())}
        if "dryRun" in path:
            return {}
        if method != "GET":
            self.step(f"{method} {key}")
            body = json.loads(json.dumps(body))
        if method == "POST":
            key += f"/{body['metadata']['name']}"
        live = self.objects.get(key)
        if live is None and method != "POST" and "apply" not in content_type:
            raise ApiError(404, "NotFound", key)
        if method == "GET":
            return copy.deepcopy(live)
        self._write(method, key, live, body, content_type)
        return {}

    def _write(self, method, key, live, body, content_type):
        expected = {"PUT": "metadata", "DELETE": "preconditions"}.get(method)
        version = body.get(expected, {}).get("resourceVersion") if expected else None
        if live and (
            method == "POST" or version not in (None, live["metadata"]["resourceVersion"])
        ):
            raise ApiError(409, "Conflict", key)
        if method == "DELETE":
            del self.objects[key]
            self.react()
        elif "merge" in content_type:
            merge(live, body)
        elif "json-patch" in content_type:
            live["spec"]["containers"][0]["image"] = body[0]["value"]
        else:
            self.put(key, body)

    def react(self):
        """Controllers do what follows from a deletion."""


class Region(Api):
    def __init__(self, name, step, settings):
        super().__init__(step)
        self.name, self.secrets, self.brokers = name, {"ca.crt": "ca"}, {}
        self.members, self.queues = set(), {}
        self.deploy(settings)
        self.pass_time()
        everyone = sorted(self.members)
        self.queues = {"wide": (0, set(everyone)), "narrow": (3, set(everyone[-3:]))}
        self.first_uids = {item["metadata"]["uid"] for item in self.objects.values()}
        self.links_cookie, self.is_balanced = self.secrets[".erlang.cookie"], True
        self.disabled_flags = ["new"]

    def deploy(self, settings):
        broker = settings.regions[self.name].broker
        self.secrets |= {
            ".erlang.cookie": f"cookie {broker.cookie_generation}",
            "tls.crt": f"certificate {settings.tls.server_generations.get(self.name, 1)}",
            "password": f"password {settings.topology.password_generations.get('producer', 1)}",
        }
        data = {key: base64.b64encode(text.encode()).decode() for key, text in self.secrets.items()}
        for name in ("tls", "distribution", "cookie"):
            self.put(f"secrets/rabbitmq-{name}", {"data": data})
        if STATEFUL_SET not in self.objects:
            claim = {"spec": {"resources": {"requests": {"storage": broker.storage}}}}
            metadata = {"managedFields": ["engine"]}
            self.put(
                STATEFUL_SET, {"metadata": metadata, "spec": {"volumeClaimTemplates": [claim]}}
            )
        self.prepare(broker)
        spec = {
            "replicas": broker.replicas,
            "template": {"spec": {"containers": [{"image": broker.image}]}},
        }
        status = {"observedGeneration": 1, "updateRevision": broker.image}
        merge(
            self.objects[STATEFUL_SET],
            {"metadata": {"generation": 1}, "spec": spec, "status": status},
        )
        self.react()
        self.pass_time()
        for name, pod in sorted(self.select("pods").items(), reverse=True):
            if pod["spec"]["containers"][0]["image"] != broker.image:
                self.request("DELETE", f"pods/{name}", {})
                self.pass_time()
        self.grow_members(sorted(self.members))

    def prepare(self, broker):
        """Has the result of the Job, whose own tests interrupt it."""
        for one in self.brokers.values():
            one["cookie"] = self.links_cookie = self.secrets[".erlang.cookie"]
        templates = self.objects[STATEFUL_SET]["spec"]["volumeClaimTemplates"]
        for claim in (*templates, *self.select("persistentvolumeclaims").values()):
            claim["spec"]["resources"]["requests"]["storage"] = broker.storage
        staying = broker_names(broker.replicas)
        for name in sorted(self.members - {*staying}):
            claim = self.objects[f"persistentvolumeclaims/data-{name}"]
            claim["metadata"]["annotations"] = {FORGOTTEN_ANNOTATION: "true"}
            self.remove_broker(name, staying)

    def grow_members(self, onto):
        for size, members in self.queues.values():
            members.update(sorted({*onto} - members)[: max(0, (size or 9) - len(members))])

    def remove_broker(self, name, staying):
        if name in self.members:
            for _, members in self.queues.values():
                members.discard(name)
            self.grow_members(staying)
            self.set_state(name, "stopped")
            self.members.remove(name)

    def react(self):
        if (live := self.objects.get(STATEFUL_SET)) is None:
            return
        wanted, image = broker_names(live["spec"]["replicas"]), live["status"]["updateRevision"]
        for name in self.select("pods").keys() - wanted:
            assert name not in self.members, f"{name} is stopped before it has left the cluster"
            del self.objects[f"pods/{name}"], self.brokers[name]
        for name in wanted:
            if f"pods/{name}" in self.objects:
                continue
            key = f"persistentvolumeclaims/data-{name}"
            if key not in self.objects:
                assert name not in self.members, f"{name} lost its volume as a member"
                spec = copy.deepcopy(live["spec"]["volumeClaimTemplates"][0]["spec"])
                self.put(key, {"spec": spec, "status": {}})
            pod = {
                "metadata": {"labels": {"controller-revision-hash": image}},
                "spec": {
                    "initContainers": [],
                    "containers": [{"name": "rabbitmq", "image": image}],
                },
                "status": {},
            }
            self.put(f"pods/{name}", pod)
            self.brokers[name] = {
                "state": "starting",
                "cookie": self.secrets[".erlang.cookie"],
                "certificate": self.secrets["tls.crt"],
            }
            self.is_balanced = False
        for queue, (_, members) in self.queues.items():
            has_quorum = len(members & self.list_running()) * 2 > len(members)
            assert has_quorum or len(wanted) == 1, f"{queue} has lost its quorum"

    def pass_time(self):
        for claim in self.select("persistentvolumeclaims").values():
            claim["status"]["capacity"] = dict(claim["spec"]["resources"]["requests"])
        for name, broker in self.brokers.items():
            if broker["state"] == "starting":
                if name != "rabbitmq-0" or not self.members:
                    self.members.add(name)
                self.set_state(name, "running")

    def set_state(self, name, state):
        self.brokers[name]["state"], is_ready = state, state != "stopped"
        self.objects[f"pods/{name}"]["status"] = {
            "conditions": [{"type": "Ready", "status": str(is_ready)}],
            "containerStatuses": [{"name": "rabbitmq", "ready": is_ready, "state": {}}],
        }

    def list_running(self):
        states = {name: self.brokers[name]["state"] for name in self.members}
        return {name for name, state in states.items() if state in ("running", "drained")}

    def run_command(self, name, *command):
        broker = self.brokers[name]
        if broker["state"] == "starting":
            raise SilentRegionError(f"{name} does not answer.", "")
        if command[-1].startswith("sha256sum"):
            text = broker["cookie"] if "cookie" in command[-1] else self.secrets["tls.crt"]
            return hashlib.sha256(text.encode()).hexdigest()
        self.step(f"{name}: {' '.join(command)}")
        states = {"stop_app": "stopped", "start_app": "running"}
        match command[1]:
            case verb if verb in states:
                self.set_state(name, states[verb])
            case "join_cluster":
                self.members.add(name)
        return ""

    def call_function(self, name, _module, function, *given):
        if function == "survey_cluster":
            return self.survey(name)
        self.step(f"{name}: {function}")
        match function:
            case "grow_members":
                self.grow_members(given[0])
            case "remove_broker":
                self.remove_broker(*given[:2])
            case "rebalance_leaders":
                self.is_balanced = self.list_running() == self.members
            case "enable_flags":
                self.disabled_flags = []
            case "reload_certificates":
                self.brokers[name]["certificate"] = self.secrets["tls.crt"]
        return []

    def survey(self, asked):
        is_alone = asked not in self.members
        running = {asked} if is_alone else self.list_running()
        queues = [
            {"vhost": "shop", "name": name, "type": "quorum", "size": size}
            | {"members": sorted(members), "synced": sorted(members & running)}
            for name, (size, members) in self.queues.items()
        ]
        return {
            "members": sorted(running if is_alone else self.members),
            "running": dict.fromkeys(sorted(running), "4.3.6"),
            "drained": sorted(one for one in running if self.brokers[one]["state"] == "drained"),
            "queues": [] if is_alone else queues,
            "alarms": [],
            "disabled_flags": self.disabled_flags,
        }

    def describe(self):
        """All that a command may change, and whether each pod and claim is still the first."""
        objects = copy.deepcopy(self.objects)
        for key, item in objects.items():
            metadata = item["metadata"]
            is_kept = key.startswith(("pods", "persistent")) and metadata["uid"] in self.first_uids
            metadata |= {"uid": is_kept, "resourceVersion": ""}
        return {
            "objects": {key: item for key, item in objects.items() if "secrets" not in key},
            "secrets": self.secrets,
            "brokers": self.brokers,
            "members": self.members,
            "queues": self.queues,
            "more": [self.links_cookie, self.is_balanced, self.disabled_flags],
        }


class Simulation:
    """A deployed stack. `steps` are the changes and waits so far; the run is killed before `killed_at`."""

    def __init__(self, directory, text=STACK):
        self.directory, self.steps, self.killed_at, self.said = directory, [], None, []
        self.broken_image = None
        (directory / "Pulumi.yaml").write_bytes((ROOT / "Pulumi.yaml").read_bytes())
        (directory / "Pulumi.dev.yaml").write_text(text)
        self.replicas, self.regions = {}, {}
        settings = self.open_stack().read_settings()
        for name, region in settings.regions.items():
            self.regions[name] = Region(name, self.step, settings)
            self.replicas[name] = region.broker.replicas

    def step(self, text):
        if len(self.steps) == self.killed_at:
            raise Killed
        self.steps.append(text)
        assert len(self.steps) < 500, f"the command does not end: {self.said[-1]}"

    def sleep(self, _seconds):
        self.step("wait")
        for region in self.regions.values():
            region.pass_time()

    def open_stack(self):
        regions = {name: SimpleNamespace(replicas=count) for name, count in self.replicas.items()}
        known = SimpleNamespace(
            regions=regions, primary="east", lost=[], namespace="rabbitmq", ca="ca", simulation=self
        )

        def deploy(_accepted=()):
            self.step("deploy")
            settings = stack.read_settings()
            for name, region in self.regions.items():
                self.step(f"deploy {name}")
                if settings.regions[name].broker.image == self.broken_image:
                    raise WarrenError("The image can't be pulled.", "")
                region.deploy(settings)
            self.step("write the outputs")
            self.replicas = {name: one.broker.replicas for name, one in settings.regions.items()}

        def settle():
            self.step("settle")

        deployment = SimpleNamespace(apply=deploy, wait_until_healthy=settle)
        stack = MaintainedStack(self.directory, "dev", known, deployment, self.said.append, 60)
        return stack

    def run(self, plan):
        stack = self.open_stack()
        with stack.lock_regions("test", (), deploys=True):
            plan(stack).run_steps()

    def describe(self):
        regions = {name: region.describe() for name, region in self.regions.items()}
        return {"file": self.open_stack().read_text(), "replicas": self.replicas, **regions}
