"""A standby has the messages of an application's classic queue, with no key that asks for it."""

import json

import pytest

from tests.brokers.changes.deployment import configure_job, run_job
from tests.brokers.links.certificates import Authority
from tests.brokers.regions import run_regions
from tests.brokers.waiting import wait_for_value
from tests.unit.components.guards.updates import deploy

PROGRAM = """
ca, dr = mq.CertificateAuthority("ca"), mq.Failover(primary="east", standby=["west"], epoch=1)
east, west = (cluster(name, on(name), authority=ca, failover=dr) for name in ("east", "west"))
mq.VirtualHost("shop", clusters=[east, west])
"""
STACK_FILE = """
mq.Estate(
    "estate",
    domain="mq.example.com",
    providers={name: provider(name) for name in ("east", "west")},
    regions={name: dict(cloud="existing", egress=["192.0.2.0/24"]) for name in ("east", "west")},
    dr=dict(primary="east", standby=["west"], shape="active-passive", replicate="queues"),
    broker=dict(service=dict(allowed_sources=SOURCES)),
    topology=dict(vhosts=dict(store={}), users={}),
)
"""
VHOSTS = ("shop", "store")


@pytest.fixture
def regions(tmp_path):
    def prepare(region):
        configure_job(region, Authority())

    with run_regions(tmp_path, prepare=prepare, east=1, west=1) as running:
        yield running


def read_converting(document):
    (text,) = (
        x["value"] for x in document["global_parameters"] if x["name"] == "warren_replication"
    )
    return json.loads(text)["converting"]


def test_a_failover_delivers_the_messages_of_a_queue_that_was_declared_as_classic(regions):
    program, stack_file = deploy(PROGRAM), deploy(STACK_FILE)
    for region in regions.all:
        for user in ("admin", "monitoring"):
            region.put("users", user, password=user, tags="administrator")
        run_job(region, program.read_document(f"shop-{region.name}"))
        converting = read_converting(stack_file.read_document(f"{region.name}-definitions"))
        regions.configure(region, converting=converting)
    east, west = regions.all
    east.put("vhosts", "store", default_queue_type="quorum")
    for vhost in VHOSTS:
        east.put("permissions", vhost, "guest", configure=".*", write=".*", read=".*")
        with east.channel(vhost) as channel:
            channel.confirm_delivery()
            channel.queue_declare("jobs", durable=True, arguments={"x-queue-type": "classic"})
            for _ in range(100):
                channel.basic_publish("", "jobs", b"")
    regions.wait_for_definitions()
    regions.fail_over()
    wait_for_value(lambda: [west.count("jobs", vhost) for vhost in VHOSTS], [100, 100])
