"""Programs of two regions that are internal or public, for the tests that update a running stack."""

from tests.support.cloud_regions import region
from tests.support.global_names import NAMING
from tests.unit.components.clouds.private_stacks import (
    APPLICATIONS,
    EAST,
    NETWORKS,
    PLACES,
    advertise,
    describe_service,
    describe_stack,
)
from tests.unit.components.guards.updates import deploy
from warren.plan.differences import diff
from warren.plan.offline import find_replacing_changes

AWS = "service.beta.kubernetes.io/aws-load-balancer-"


def write_program(form, cloud, roles, *, is_internal, annotations=None):
    """Returns a program that imports nothing of the tests, so that an earlier release can run it."""
    service = {"annotations": describe_service(cloud)["annotations"] if is_internal else {}}
    service["annotations"] |= annotations or {}
    zone = dict(NAMING[cloud])
    hosts = {name: advertise(cloud, name) if is_internal else None for name in NETWORKS}
    if form == "stack file":
        stack = describe_stack(cloud, roles, service=service) | {"naming": zone}
        # `parse` knows of no deployed series, and earlier releases deploy this one.
        stack["broker"]["version"] = "4.3"
        for name, spec in stack["regions"].items():
            spec["advertise"] = hosts[name]
        return f"""
from warren.components.program import build
from warren.components.settings import parse
build(parse({stack}))
"""
    del zone["cloud"]
    place = {key: value for key, value in region(cloud).items() if key != "cloud"}
    places = {x: place | PLACES[cloud][x] | {"network": {"cidr": NETWORKS[x]}} for x in NETWORKS}
    return f"""
from warren.components import {cloud}
dr, ca = mq.Failover(**{roles}), mq.CertificateAuthority("ca")
for name, place in {places}.items():
    mq.RabbitMQCluster(
        name, kubernetes={cloud}.Cluster(name, **place), failover=dr, authority=ca, domain="mq.example.com",
        allowed_sources=[{APPLICATIONS!r}], service={service}, advertise={hosts}[name],
    )
{cloud}.Dns("names", failover=dr, **{zone})
"""


def deploy_as(form, cloud, *, is_internal):
    return deploy(write_program(form, cloud, EAST, is_internal=is_internal))


def find_service(update, name):
    (service,) = (x for x in update.registered.values() if x.name == f"{name}-amqps")
    return service


def is_service_replaced(update, name):
    service = find_service(update, name)
    changes = diff(update.earlier[service.urn].inputs, service.inputs)
    return bool(find_replacing_changes(service, changes))
