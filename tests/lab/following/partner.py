"""A plain RabbitMQ of another company, in a pod of the lab's cluster west, behind a load balancer."""

import contextlib

import pika

from tests.lab.messaging import Lost
from tests.lab.waiting import poll_until
from tests.support.series import IMAGE
from warren.clients.kubernetes import Cluster
from warren.clients.objects import make_reference

LOGIN = "guest"
"""Its user, and the password."""


class Partner:
    def __init__(self, lab, directory):
        api = Cluster(str(lab.kubeconfig), "lab-west", directory)

        def apply(kind, **content):
            metadata = {"name": "partner", "namespace": "default", "labels": {"app": "partner"}}
            body = {"apiVersion": "v1", "kind": kind, "metadata": metadata, **content}
            return poll_until(lambda: api.apply(make_reference(body), body))

        service = {
            "type": "LoadBalancer",
            "selector": {"app": "partner"},
            "ports": [{"port": 5672}],
        }
        ingress = poll_until(
            lambda: apply("Service", spec=service)["status"]["loadBalancer"].get("ingress")
        )
        self.host = ingress[0]["ip"]
        variables = {
            "HOME": "/var/lib/rabbitmq",
            "RABBITMQ_NODENAME": "partner@localhost",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "-rabbit loopback_users []",
            "RABBITMQ_LOGS": "-",
        }
        container = {
            "name": "rabbitmq",
            "image": IMAGE,
            "imagePullPolicy": "Never",
            "command": ["bash", "-c", "ulimit -n 4096; exec rabbitmq-server"],
            "env": [{"name": key, "value": value} for key, value in variables.items()],
        }
        apply("Pod", spec={"containers": [container]})

    def connect(self) -> pika.BlockingConnection:
        credentials = pika.PlainCredentials(LOGIN, LOGIN)
        return pika.BlockingConnection(pika.ConnectionParameters(self.host, 5672, "/", credentials))

    def declare_queue(self, name: str) -> None:
        def declare() -> bool:
            with contextlib.suppress(*Lost), contextlib.closing(self.connect()) as connection:
                arguments = {"x-queue-type": "quorum", "x-delivery-limit": -1}
                connection.channel().queue_declare(name, durable=True, arguments=arguments)
                return True
            return False

        poll_until(declare)
