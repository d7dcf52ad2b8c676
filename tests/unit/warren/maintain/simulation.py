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

from warren.brokers import volumes
from warren.brokers.cluster_state import broker_names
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


def to_broker(node):
    return node.partition("@")[2].partition(".")[0]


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
        spec = {"replicas": broker.replicas, "updateStrategy": {"type": broker.update_strategy}}
        status = {"observedGeneration": 1, "updateRevision": broker.image}
        merge(
            self.objects[STATEFUL_SET],
            {"metadata": {"generation": 1}, "spec": spec, "status": status},
        )
        if broker.update_strategy != "OnDelete":
            assert self.list_images() <= {broker.image}, "Kubernetes rolls the brokers unchecked"
        self.react()

    def list_images(self):
        return {pod["spec"]["containers"][0]["image"] for pod in self.select("pods").values()}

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

    def run_command(self, name, *command, stdin=""):
        broker = self.brokers[name]
        if broker["state"] == "starting":
            raise SilentRegionError(f"{name} does not answer.", "")
        if command[-1].startswith("sha256sum"):
            text = broker["cookie"] if "cookie" in command[-1] else self.secrets["tls.crt"]
            return hashlib.sha256(text.encode()).hexdigest()
        self.step(f"{name}: {' '.join(command)}")
        states = {"drain": "drained", "stop_app": "stopped", "start_app": "running"}
        match command[1]:
            case verb if verb in states:
                self.set_state(name, states[verb])
            case "-c":
                broker["next cookie"] = stdin
            case "join_cluster":
                self.members.add(name)
            case "forget_cluster_node":
                self.members.remove(to_broker(command[2]))
            case "rebalance":
                self.is_balanced = self.list_running() == self.members
            case "enable_feature_flag":
                self.disabled_flags = []
        return ""

    def evaluate_script(self, name, script, given=None):
        if script == "survey":
            return self.survey(name)
        self.step(f"{name}: {script}")
        broker = self.brokers[name]
        if script == "members":
            for action, _, _, queue, node in given:
                members = self.queues[queue][1]
                (members.add if action == "add" else members.remove)(to_broker(node))
            return []
        if script == "cookie":
            broker["cookie"] = broker.pop("next cookie")
        elif script == "links":
            self.links_cookie = broker["cookie"]
        elif script == "certificates":
            broker["certificate"] = self.secrets["tls.crt"]
        return True

    def survey(self, asked):
        def to_nodes(names):
            return [f"rabbit@{name}." for name in names]

        is_alone = asked not in self.members
        running = {asked} if is_alone else self.list_running()
        queues = [
            {"vhost": "shop", "name": name, "type": "quorum", "size": size}
            | {"members": to_nodes(members), "synced": to_nodes(members & running)}
            for name, (size, members) in self.queues.items()
        ]
        return {
            "members": to_nodes(running if is_alone else self.members),
            "running": dict.fromkeys(to_nodes(running), "4.3.6"),
            "drained": to_nodes(one for one in running if self.brokers[one]["state"] == "drained"),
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

        def deploy():
            self.step("deploy")
            settings = stack.read_settings()
            volumes.reconcile_volumes(self, known, settings, self.said.append, 60)
            for name, region in self.regions.items():
                self.step(f"deploy {name}")
                region.deploy(settings)
                if settings.regions[name].broker.image == self.broken_image:
                    raise WarrenError("The image can't be pulled.", "")
            self.step("write the outputs")
            self.replicas = {name: one.broker.replicas for name, one in settings.regions.items()}

        def settle():
            self.step("settle")

        deployment = SimpleNamespace(
            apply=deploy, list_changed_types=list, wait_until_healthy=settle
        )
        stack = MaintainedStack(self.directory, "dev", known, deployment, self.said.append, 60)
        return stack

    def run(self, plan):
        stack = self.open_stack()
        with stack.lock_regions("test", (), deploys=True):
            plan(stack).run_steps()

    def describe(self):
        regions = {name: region.describe() for name, region in self.regions.items()}
        return {"file": self.open_stack().read_text(), "replicas": self.replicas, **regions}
