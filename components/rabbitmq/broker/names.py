"""Names of a broker's Kubernetes objects, its ports, and the paths inside its pods, in one place.

The ports that RabbitMQ's nodes use among themselves, all of them open between brokers and nowhere else
(RabbitMQ, "Networking and RabbitMQ", Port Access; docs/security.md has the table):

- 4369, epmd: resolves a node's distribution port (Erlang, `epmd`). - 25672, distribution: clustering, Raft
(Khepri and quorum queues), classic queues, federation's and shovels' supervision; AMQP port + 20000
(`rabbit_env`, get_dist_port). - 35672 to 35682: rabbitmqctl and other CLI tools listen on one while they talk
to a node; distribution port + 10000 to + 10010 (`rabbitmq_ctl_dist_port_min`, `_max` in the command line
tools' wrapper). - 6000 to 6500: replication of streams. Each member listens on one, and the leader's node
connects to it (osiris 1.13: `port_range` of `osiris_replica`, which has this range as its default;
`osiris_replica_reader`).
"""

from __future__ import annotations

from dataclasses import dataclass

from warren.components.settings.models import region
from warren.components.shared.kubernetes import Workload
from warren.components.shared.names.cluster import DEFAULT_CLUSTER_DOMAIN

CONFIG_DIRECTORY = "/etc/rabbitmq"
TLS_DIRECTORY = "/etc/rabbitmq-tls"
OWN_TLS_DIRECTORY = "/etc/rabbitmq-applications-tls"
DIST_DIRECTORY = "/etc/rabbitmq-distribution"
LINKS_DIRECTORY = "/etc/rabbitmq-links"
DATA_DIRECTORY = "/var/lib/rabbitmq"
HOME_DIRECTORY = "/home/rabbitmq"

CONTAINER = "rabbitmq"
"""Name of the container with RabbitMQ."""

AMQPS_PORT = region.AMQPS_PORT
MANAGEMENT_PORT = 15671
METRICS_PORT = 15691
AGENT_PORT = 15681
"""Port of the agent's pages, with metrics and data for `warren status`."""
PRIMARY_PORT = region.PRIMARY_PORT
"""Port of the agent's page /primary, for connections by the load balancer of a fenced region."""
EPMD_PORT = 4369
DISTRIBUTION_PORT = 25672

USER_ID = 999
"""The rabbitmq user of the official image and of the lab's."""

BROKER = Workload("rabbitmq", "broker")

STORAGE_ANNOTATION = "warren.dev/storage"
"""The StatefulSet's annotation with the declared size and class of volumes, such as "20Gi, class fast". A
preview shows its change, although Pulumi ignores those of claim templates."""
COOKIE_ANNOTATION = "warren.dev/cookie-generation"
"""The StatefulSet's annotation with the generation of the cookie that the running brokers have. It is missing
in the state of brokers that failovers or a loss have held since 0.8.0, whose maintenance may be undone."""

MAX_NODES = 9
"""Certificates contain the names of this many nodes, so that a cluster can grow without new ones."""


@dataclass(frozen=True)
class BrokerNames:
    """Names of one broker cluster in its namespace.

    They do not contain stack or region, since each region has its own Kubernetes cluster.
    """

    namespace: str
    cluster_domain: str = DEFAULT_CLUSTER_DOMAIN
    name: str = "rabbitmq"

    @property
    def nodes_service(self) -> str:
        """Returns the headless service that gives each node its DNS name."""
        return f"{self.name}-nodes"

    @property
    def client_service(self) -> str:
        """Returns the in-cluster Service for clients, management and metrics."""
        return self.name

    @property
    def load_balancer_service(self) -> str:
        """Returns the Service for other regions and clients outside the cluster: AMQPS only."""
        return f"{self.name}-amqps"

    @property
    def nodes_domain(self) -> str:
        """Returns the DNS domain of the nodes."""
        return self.qualify_service(self.nodes_service)

    def qualify_service(self, service: str) -> str:
        """Returns the fully qualified DNS name of a Service in the namespace."""
        return f"{service}.{self.namespace}.svc.{self.cluster_domain}"

    def node_host(self, ordinal: int) -> str:
        """Returns the DNS name of the node with this ordinal."""
        return f"{self.name}-{ordinal}.{self.nodes_domain}"

    def certificate_names(self) -> list[str]:
        """Returns the in-cluster DNS names that the server certificate needs.

        Each node is listed, since Erlang does not match wildcards.
        """
        service = f"{self.client_service}.{self.namespace}.svc"
        nodes = [self.node_host(ordinal) for ordinal in range(MAX_NODES)]
        return [service, self.qualify_service(self.client_service), *nodes, "localhost"]


def external_ca_file(name: str) -> str:
    """Returns the file in `LINKS_DIRECTORY` with the CA of an external cluster."""
    return f"external.{name}.pem"


def external_client_file(name: str) -> str:
    """Returns the file in `LINKS_DIRECTORY` with the client certificate and key for an external cluster."""
    return f"external.{name}.client.pem"
