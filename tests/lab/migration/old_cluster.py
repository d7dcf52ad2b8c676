"""A RabbitMQ 3.10 of two nodes with mirrored queues, as a team has it before warren."""

import contextlib
import ssl

import pika

from tests.lab.messaging import EXCHANGE, QUEUE, VHOST, Estate
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.clients.kubernetes import Cluster
from warren.clients.objects import make_reference
from warren.clients.rabbitmq import Login, ManagementError, open_management_url
from warren.clients.streams import exec_in_pod
from warren.lab.pki import CertificateAuthority

PASSWORD = "p@ss:w/rd %41&?"
"""Of all its users; with what has a meaning in a URI."""
PARKED = "parked orders"
"""A classic queue without consumers."""
PARTNER = "partner"
"""A vhost that stands for another company's cluster."""

_FILES = {"cacertfile": "ca.crt", "certfile": "tls.crt", "keyfile": "tls.key"}
_FIRST = [
    "listeners.ssl.default = 5671",
    "management.ssl.port = 15671",
    "loopback_users = none",
    *(
        f"{x}.{key} = /old/{file}"
        for x in ("ssl_options", "management.ssl")
        for key, file in _FILES.items()
    ),
]
_SECOND = [
    "listeners.tcp.default = 5673",
    "cluster_formation.classic_config.nodes.1 = first@localhost",
    "cluster_formation.discovery_retry_limit = 1000",
]


def _node_container(name, port):
    variables = {
        "HOME": "/var/lib/rabbitmq",
        "RABBITMQ_NODENAME": f"{name}@localhost",
        "RABBITMQ_DIST_PORT": str(port),
        "RABBITMQ_ERLANG_COOKIE": "old",
        "RABBITMQ_CONFIG_FILE": f"/old/{name}.conf",
        "RABBITMQ_ENABLED_PLUGINS_FILE": "/old/plugins",
        "RABBITMQ_LOGS": "-",
    }
    after = "until (: </dev/tcp/127.0.0.1/5671) 2>/dev/null; do sleep 1; done; " * (name != "first")
    return {
        "name": name,
        "image": "lab.local/rabbitmq:3.10",
        "imagePullPolicy": "Never",
        "command": ["bash", "-c", f"ulimit -n 4096; {after}exec rabbitmq-server"],
        "env": [{"name": key, "value": value} for key, value in variables.items()],
        "volumeMounts": [{"name": "old", "mountPath": "/old"}],
    }


def _definitions():
    def each(vhost, *items):
        return [
            {"vhost": vhost, "durable": True, "auto_delete": False, "arguments": {}, **x}
            for x in items
        ]

    users = {"admin": "administrator,impersonator", "producer": "", "consumer": ""}
    everything = {"configure": ".*", "write": ".*", "read": ".*"}
    routes = {QUEUE: "a.#", PARKED: "parked.#"}
    mirrored = {"ha-mode": "all", "ha-sync-mode": "automatic"}
    return {
        "vhosts": [{"name": VHOST}],
        "users": [
            {"name": name, "password": PASSWORD, "tags": tags} for name, tags in users.items()
        ],
        "permissions": [{"user": name, "vhost": VHOST, **everything} for name in users],
        "policies": [
            {"vhost": VHOST, "name": "ha", "pattern": "^orders[.]", "definition": mirrored}
        ],
        "exchanges": each(VHOST, {"name": EXCHANGE, "type": "topic"}),
        "queues": each(VHOST, *({"name": name} for name in routes)),
        "bindings": each(
            VHOST,
            *(
                {
                    "source": EXCHANGE,
                    "destination": name,
                    "destination_type": "queue",
                    "routing_key": key,
                }
                for name, key in routes.items()
            ),
        ),
    }


class OldCluster(Estate):
    """Runs in a pod of the lab's cluster west, behind a load balancer, with a CA of its own."""

    def __init__(self, lab, directory):
        api = Cluster(str(lab.kubeconfig), "lab-west", directory)

        def apply(kind, **content):
            metadata = {"name": "old", "namespace": "default", "labels": {"app": "old"}}
            body = {"apiVersion": "v1", "kind": kind, "metadata": metadata, **content}
            return poll_until(lambda: api.apply(make_reference(body), body))

        ports = [{"name": f"port-{port}", "port": port} for port in (5671, 15671)]
        service = {"type": "LoadBalancer", "selector": {"app": "old"}, "ports": ports}
        ingress = poll_until(
            lambda: apply("Service", spec=service)["status"]["loadBalancer"].get("ingress")
        )
        self.host = ingress[0]["ip"]
        self.url = f"https://{self.host}:15671"
        authority = CertificateAuthority(directory / "old", "old")
        authority.issue("tls", "old", addresses=[self.host])
        self.ca = authority.certificate_file
        files = {name: (authority.directory / name).read_text() for name in _FILES.values()}
        files |= {"first.conf": "\n".join([*_FIRST, ""]), "second.conf": "\n".join([*_SECOND, ""])}
        apply("Secret", stringData={**files, "plugins": "[rabbitmq_management]."})
        volumes = [{"name": "old", "secret": {"secretName": "old"}}]
        apply(
            "Pod",
            spec={
                "containers": [_node_container("first", 25672), _node_container("second", 25673)],
                "volumes": volumes,
            },
        )
        poll_until(self._is_clustered)
        # A node is "running" while it still boots. RabbitMQ 3.10 starts no new vhost on such a node,
        # and then waits for the vhost there in vain.
        command = ["rabbitmqctl", "await_startup"]
        booted = exec_in_pod(api, "default", "old", command, container="second", seconds=PATIENCE)
        assert booted.code == 0, booted
        with self.management("guest", "guest") as management:
            management.post("/api/definitions", _definitions())
        poll_until(lambda: self.get(f"/api/queues/{VHOST}/{QUEUE}").get("synchronised_slave_nodes"))

    def _is_clustered(self):
        with contextlib.suppress(ManagementError), self.management("guest", "guest") as management:
            return sum(node["running"] for node in management.get("/api/nodes") or ()) == 2

    def management(self, user="admin", password=PASSWORD):
        return open_management_url(self.url, Login(user, password, self.ca.read_text(), ""))

    def get(self, path):
        with self.management() as management:
            return management.get(path)

    def parameters(self, region, user, password=None):
        """`region` is "old", or a vhost."""
        tls = pika.SSLOptions(ssl.create_default_context(cafile=self.ca), self.host)
        vhost = VHOST if region == "old" else region
        return pika.ConnectionParameters(
            self.host, 5671, vhost, pika.PlainCredentials(user, PASSWORD), ssl_options=tls
        )
