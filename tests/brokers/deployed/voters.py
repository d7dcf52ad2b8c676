"""The regions of `voters.yaml` on bare brokers, with their real agents and topology Jobs."""

import base64
import contextlib
import itertools
import json
import shutil
import socket
import ssl
import subprocess
from pathlib import Path

import pulumi
import yaml
from urllib3.exceptions import HTTPError

from tests.brokers.broker import HOST, find_free_port
from tests.brokers.cluster import Cluster
from tests.brokers.deployed.configuration import deploy_configuration, relocate_paths
from tests.brokers.image import build_command, compile_application
from tests.brokers.link import Link
from tests.brokers.links.certificates import Authority
from tests.brokers.links.linked import CONTEXT
from tests.brokers.regions import now_ms
from tests.brokers.waiting import SECONDS, wait_until
from tests.support.api_server import ApiServer
from tests.support.recorder import record
from warren.clients.pools import wrap_socket
from warren.components.link_definitions import Upstream, build_link_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.program import build
from warren.components.roles.fence import build_declared_fence
from warren.components.settings import parse
from warren.components.settings.models.links import certificate_file_stem, link_user_name
from warren.components.topology import build_definitions
from warren.components.topology.users import add_builtin_users

SETTINGS = parse(yaml.safe_load(Path(__file__).with_name("voters.yaml").read_text("utf-8")))

_RUN_JOB = """
Client = warren_topology_http:connect(binary_to_list(Url), "admin", <<"admin">>, "/mnt/tls/ca.crt"),
warren_topology_reconcile:run(Client, Document, 1000)
"""
_ADD_ADMINISTRATOR = """
rabbit_auth_backend_internal:add_user(<<"admin">>, <<"admin">>, <<"test">>),
rabbit_auth_backend_internal:set_tags(<<"admin">>, [administrator], <<"test">>)
"""


def build_stack():
    secrets = {"warren:backup-password": "the password of the tests' backups"}
    pulumi.runtime.set_all_config(secrets, list(secrets))
    try:
        return build(SETTINGS)
    finally:
        pulumi.runtime.set_all_config({}, [])


class JournalApi(ApiServer):
    """Also stores the ConfigMap in which commands journal their steps."""

    def handle(self, method, path, body):
        if method not in ("POST", "PUT"):
            return super().handle(method, path, body)
        # Kubernetes refuses these in an apply only. An update sends back what it has read.
        body["metadata"].pop("managedFields", None)
        name = body["metadata"]["name"]
        return super().handle("PATCH", f"{path}/{name}" if method == "POST" else path, body)


class Voter(Cluster):
    """A region of one broker. `kubernetes` has what the commands read. A password is its user's name."""

    def __init__(self, name, directory):
        super().__init__(name, directory)
        self.kubernetes = JournalApi()
        self.networks = {}
        self.broker.ports["agent"] = find_free_port()
        self._agent = None

    def configure(self, authority, agent_configuration):
        directory = self.broker.directory
        settings = SETTINGS.regions[self.name].broker
        plugins = [] if self.name == SETTINGS.dr.witness else ["warren_replication"]
        self.broker.has_watchdog = bool(plugins)
        host = CONTEXT.host(self.name)
        deploy_configuration(self, settings, authority, host, fenced=True, own_plugins=plugins)
        (directory / "links").mkdir()
        (directory / "links/ca.crt").write_bytes(authority.pem)
        for pair in {link.pair for link in SETTINGS.links if link.to == self.name}:
            stem = directory / "links" / certificate_file_stem(pair, 1)
            authority.write_certificate(stem, link_user_name(pair, 1))
        for name in ("warren_backup", "warren_topology"):
            shutil.copytree(compile_application(name), directory, dirs_exist_ok=True)
        configuration = json.loads(relocate_paths(agent_configuration))
        configuration["fence"]["port"] = find_free_port()
        (directory / "agent.json").write_text(json.dumps(configuration))

    def start_agent(self):
        broker = self.broker
        epmd = self.evaluate('list_to_binary(os:getenv("ERL_EPMD_PORT"))')
        arguments = (
            f"ERL_EPMD_PORT={epmd} erl +S 1 -noinput -sname warden@localhost -hidden -dist_listen false "
            f"-start_epmd false -pa /mnt -s warden -extra {broker.node} /mnt /mnt/agent.json /mnt/tls "
            f"{broker.ports['agent']}"
        )
        with (broker.directory / "agent.log").open("w") as log:
            command = build_command(broker.directory, *arguments.split())
            self._agent = subprocess.Popen(command, stdout=log, stderr=log)

    @property
    def management_url(self):
        return f"http://{HOST}:{self.broker.ports['http']}"

    def run_job(self, more_queues=()):
        document = json.loads(self._render_definitions())
        document["queues"] += more_queues
        self.evaluate(_RUN_JOB, Url=self.management_url, Document=json.dumps(document))

    def _render_definitions(self):
        upstreams = {
            source: Upstream((HOST,), network.port, CONTEXT.host(source))
            for source, network in self.networks.items()
        }
        context = build_link_context(CONTEXT, SETTINGS, upstreams)
        links = build_link_definitions(self.name, SETTINGS.links, context)
        users = add_builtin_users(SETTINGS.topology.users)
        passwords = {name: name for name in users}
        fence = build_declared_fence(self.name, SETTINGS)
        document = build_definitions(SETTINGS.topology, users, passwords, links, fence)
        return relocate_paths(json.dumps(document))

    def add_kubernetes_objects(self):
        objects = self.kubernetes.objects
        secrets = [
            ("definitions", "definitions.json", self._render_definitions()),
            ("user-admin", "password", "admin"),
            ("user-monitoring", "password", "monitoring"),
        ]
        for name, key, value in secrets:
            objects[f"/api/v1/namespaces/rabbitmq/secrets/rabbitmq-{name}"] = {
                "metadata": {"name": f"rabbitmq-{name}"},
                "data": {key: base64.b64encode(value.encode()).decode()},
            }
        brokers = "/apis/apps/v1/namespaces/rabbitmq/statefulsets/rabbitmq"
        objects[brokers] = {"status": {"readyReplicas": 1}}
        ready = {"conditions": [{"type": "Ready", "status": "True"}]}
        self.kubernetes.pods = [{"metadata": {"name": "rabbitmq-0"}, "status": ready}]
        self.kubernetes.listed = 0

    def connect_https(self, listener):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.broker.directory / "tls/ca.crt")
        address = (HOST, self.broker.ports[listener])
        secured = context.wrap_socket(
            socket.create_connection(address, SECONDS), server_hostname=CONTEXT.host(self.name)
        )
        return wrap_socket(secured, *address, SECONDS)

    def fetch_page(self, path, listener="agent"):
        """Returns the text of a page, which has to be UTF-8; "" if there is no such page now."""
        with contextlib.suppress(OSError, HTTPError), self.connect_https(listener) as pool:
            answer = pool.request("GET", path)
            return answer.data.decode() if answer.status == 200 else ""
        return ""

    def fetch_state(self):
        return json.loads(self.fetch_page("/state") or "{}")

    def close(self):
        if self._agent is not None:
            self._agent.kill()
            self._agent.wait()
        for network in self.networks.values():
            network.close()
        self.kubernetes.close()
        super().close()


@contextlib.contextmanager
def run_voters(directory):
    """Yields the regions by their names."""
    program = record(build_stack)
    authority = Authority()
    with contextlib.ExitStack() as stack:
        voters = {
            name: stack.enter_context(contextlib.closing(Voter(name, directory)))
            for name in SETTINGS.regions
        }
        for source, target in itertools.permutations(voters.values(), 2):
            target.networks[source.name] = Link(lambda source=source: source.broker.ports["amqps"])
        for name, voter in voters.items():
            agent = program.find_one("kubernetes:core/v1:ConfigMap", f"{name}-warden-orders")
            voter.configure(authority, agent.inputs["data"]["orders.json"])
            voter.add_kubernetes_objects()
            voter.start()
        for voter in voters.values():
            voter.wait_until_started()
            voter.evaluate(_ADD_ADMINISTRATOR)
            voter.start_agent()
            voter.run_job()
        yield voters


def find_roles(voters):
    """Returns the open primary and its standby."""
    members = {voters["east"], voters["west"]}
    (primary,) = wait_until(lambda: [item for item in members if item.fetch_page("/primary")])
    (standby,) = members - {primary}
    wait_until(lambda: standby.fetch_state()["role"]["primary"] == primary.name)
    return primary, standby


def wait_until_replicated(primary, standby):
    def has_caught_up():
        replica = standby.fetch_state()["replication"]["replicas"].get(primary.name, {})
        until = replica.get("complete_until")
        return isinstance(until, int) and until > since

    since = now_ms()
    wait_until(has_caught_up, standby.fetch_state)
