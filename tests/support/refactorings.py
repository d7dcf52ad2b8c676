"""Programs before and after a refactoring. Their Kubernetes providers write YAML, and need no cluster."""

PRELUDE = """
import pulumi
import pulumi_kubernetes as kubernetes
from pulumi import Alias, ResourceOptions

import warren.components as mq
from warren.components.shared.internals import get_internals

SOURCES = ["10.0.0.0/8"]


def provider(name):
    return kubernetes.Provider(name, kubeconfig="", render_yaml_to_directory=f"rendered/{name}")


def on(name, **more):
    return ResourceOptions(providers=[provider(name)], **more)


def cluster(name, opts, **more):
    address = {"host": {"west": "192.0.2.2", "asia": "192.0.2.3"}.get(name, "192.0.2.1")}
    return mq.RabbitMQCluster(
        name, domain="mq.example.com", allowed_sources=SOURCES, advertise=address, opts=opts, **more
    )


def estate(name, opts=None, **more):
    hosts = {"east": "192.0.2.1", "west": "192.0.2.2"}
    return mq.Estate(
        name,
        domain="mq.example.com",
        providers={key: provider(key) for key in hosts},
        regions={key: {"cloud": "existing", "advertise": {"host": host}} for key, host in hosts.items()},
        broker={"service": {"allowed_sources": SOURCES}},
        dr={"primary": "east", "standby": ["west"], "shape": "active-passive", "replicate": "queues"},
        opts=opts,
        **more,
    )


def mine(name, opts=None):
    return pulumi.ComponentResource("acme:mq:Messaging", name, None, opts)


"""

EAST = 'east = cluster("east", on("east"))\n'
WEST = 'cluster("west", on("west"), authority=east.authority)\n'
ESTATE = 'estate("shop")\n'
SHARED_CA = 'cluster("east", on("east"), authority=mq.CertificateAuthority("ca"))\n'
RENAMED = 'cluster("main", on("east", aliases=[Alias(name="east")]))\n'
_MOVED = 'cluster("east", ResourceOptions(parent=mine("mq", on("east")), aliases={}))'
_OTHER_CA = 'cluster("east", on("east"), authority=mq.CertificateAuthority({}))'
_EAST_GOES = r"RabbitMQCluster\('east'\): the brokers of east in the namespace rabbitmq"
_CA_CHANGES = r"east: the brokers would get another CA.*authority=east\.authority"

FOREIGN_CHILDREN = """
import pulumi_random
import pulumi_tls

below = ResourceOptions(parent=east)
kubernetes.core.v1.Namespace("east-applications", opts=below)
kubernetes.core.v1.Secret("east-secret", opts=ResourceOptions(parent=east, protect=True))
kubernetes.core.v1.PersistentVolumeClaim("east-cache", opts=ResourceOptions(parent=mine("app", below)))
pulumi_random.RandomPassword("east-token", length=20, opts=below)
pulumi_tls.PrivateKey("east-client", algorithm="ECDSA", opts=ResourceOptions(parent=east.authority))
"""
TRANSFORM_BETWEEN_MEMBERS = """
dr = mq.Failover(primary="east", standby=["west"])
east = cluster("east", on("east"), failover=dr)
pulumi.runtime.register_resource_transform(lambda _: None)
cluster("west", on("west"), failover=dr, authority=east.authority)
"""

LINKED = """
east = cluster({east})
west = cluster("west", on("west"), authority={authority})
shop = mq.VirtualHost({shop}, clusters=[east, west], users={{"app": {{"role": "consumer"}}}},
                      exchanges={{"orders": {{"type": "topic"}}}}, queues={{"invoices": {{}}}})
mq.FederationLink({orders}, source=east, target=west, vhost=shop, exchanges="^orders$")
mq.ShovelLink({billing}, source=west, target=east, vhost=shop, mode="copy", source_exchange="orders",
              destination_queue="invoices")
"""
NAMES = {
    "east": '"east", on("east")',
    "authority": "east.authority",
    **{name: f'"{name}"' for name in ("shop", "orders", "billing")},
}
"""What `LINKED` is first formatted with."""

REFUSED = {
    "a cluster rewritten as an estate": (EAST, 'estate("estate")', _EAST_GOES),
    "an estate in another namespace": (EAST, 'estate("estate", namespace="other")', _EAST_GOES),
    "a cluster moved without an alias": (EAST, _MOVED.format(None), _EAST_GOES),
    "a cluster renamed without an alias": (EAST, 'cluster("main", on("east"))', _EAST_GOES),
    "a running cluster given a shared CA": (EAST, SHARED_CA, _CA_CHANGES),
    "one of two clusters dropped": (EAST + WEST, EAST, r'accept_loss=\["region/west"\]'),
    "an estate renamed without an alias": (ESTATE, 'estate("store")', "the brokers of shop-west"),
    "a shared CA dropped": (SHARED_CA, EAST, _CA_CHANGES),
    "a CA renamed without an alias": (SHARED_CA, _OTHER_CA.format('"root"'), _CA_CHANGES),
    "a CA with another validity": (SHARED_CA, _OTHER_CA.format('"ca", validity="9d"'), _CA_CHANGES),
}
"""The deployed program, the next one, and a pattern of its refusal."""

HARMLESS = {
    "a cluster renamed with an alias": (EAST, RENAMED),
    "a cluster moved with an alias": (
        EAST,
        _MOVED.format("[Alias(parent=pulumi.ROOT_STACK_RESOURCE)]"),
    ),
    "a cluster moved and renamed to the start of its name": (
        EAST,
        'cluster("e", ResourceOptions(parent=mine("mq", on("east")), aliases=[Alias(name="east")]))',
    ),
    "a cluster named after a parent that is renamed with an alias": (
        'cluster("a-east", ResourceOptions(parent=mine("a", on("east"))))',
        'cluster("b-east", ResourceOptions(parent=mine("b", on("east", aliases=[Alias(name="a")]))))',
    ),
    "an estate renamed with an alias": (
        ESTATE,
        'estate("store", ResourceOptions(aliases=[Alias(name="shop")]))',
    ),
    "a CA renamed with an alias": (
        SHARED_CA,
        _OTHER_CA.format('"root", opts=ResourceOptions(aliases=[Alias(name="ca")])'),
    ),
}
"""The deployed program, and the next one, which changes no resource of a provider."""
