"""In a stack with a linked witness, applications have their own rights alone.

The tests build on one another, in their order.
"""

import contextlib
import json
import logging

import pika
import pytest
import yaml

from benchmarks.leases import watching_leases
from tests.lab.automatic.ledger import publishing_everywhere
from tests.lab.kube import region_cluster, run_in_broker
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import USER
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.small_team import UP, SmallTeam
from tests.pulumi.team import STACK
from tests.support.tutorials import sessions
from warren.components.settings.models.topology.permissions import ALL_BUT_LINK_OBJECTS
from warren.components.shared.client_settings import build_client_document
from warren.lab.api import Lab
from warren.recover.detection.voters import parse_voter

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

VOTERS = ("east", "west", "north")
FROM_WITNESS = "warren.role.from.north"
SESSION = "meter"


def add_linked_witness(config):
    del config["warren:naming"]
    config["warren:broker"]["plugins"] = ["rabbitmq_mqtt"]
    regions = config["warren:regions"]
    regions["north"] = regions["west"] | {"context": "lab-north"}
    config["warren:dr"]["automatic"] = {"witness": "north"}
    topology = config["warren:topology"]
    topology["vhosts"][VHOST]["exchanges"] |= {
        "news": {"type": "topic"},
        "audit": {"type": "topic"},
    }
    topology["vhosts"][VHOST]["queues"]["prices"] = {"type": "quorum"}
    config["warren:links"] = [
        {"from": "primary", "to": "north", "vhost": VHOST, "exchanges": "^audit$"},
        {"from": "north", "to": "primary", "vhost": VHOST, "exchanges": "^news$"},
    ]
    rights = dict.fromkeys(("configure", "write", "read"), ALL_BUT_LINK_OBJECTS)
    for user in (USER, "leaver"):
        topology["users"][user] = {"role": "application", "permissions": {VHOST: rights}}


def wait_for_voters(team):
    def is_ready(region):
        voter = parse_voter(team.report(region))
        return voter and voter.armed and all(voter.hears.values())

    poll_until(lambda: all(map(is_ready, VOTERS)) and team.takes("east"), team.status_now)


def describe_session(team, region):
    outputs = team.outputs
    ca_file = team.directory.parent / "ca.crt"
    ca_file.write_text(outputs.ca)
    client = build_client_document(
        outputs.client, USER, outputs.users[USER], outputs.ca, region=region
    )
    return client["protocols"]["mqtts"]["uri"], ca_file, SESSION


def count_role_consumers(team, region):
    """Returns the number of consumers of each queue for roles in the applications' vhost."""
    command = ("list_queues", "--silent", "--vhost", VHOST, "name", "consumers")
    rows = [
        line.split("\t")
        for line in run_in_broker(team, region, "rabbitmqctl", *command).splitlines()
    ]
    return {row[0]: row[1] for row in rows if row[0].startswith(("warren.role.", "warren.primary"))}


def update_under_ledger(team):
    with (
        publishing_everywhere(team) as ledger,
        watching_leases(region_cluster(team, "east"), team.outputs.namespace) as ended,
    ):
        ledger.wait_for_confirms("east")
        printed = team.run(UP)
        wait_for_voters(team)
        ledger.wait_for_confirms("east")
    assert ended == set()
    assert [team.fence(region)["epoch"] for region in VOTERS] == [1, 1, 1]
    assert ledger.count("west") == 0
    team.consume("east", {name for _, name in ledger.confirmed})
    print(f"{len(ledger.confirmed)} confirmed, and all delivered")
    return printed


@contextlib.contextmanager
def consume_prices(team, user):
    """Yields a consumer's connection, and the bodies that it gets."""
    parameters = team.parameters("east", user)
    parameters.heartbeat = 0  # nobody serves the connection during an update
    bodies = []
    with pika.BlockingConnection(parameters) as connection:
        channel = connection.channel()
        channel.basic_consume(
            "prices", lambda *delivery: bodies.append(delivery[-1]), auto_ack=True
        )
        yield connection, bodies


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    team = SmallTeam(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("voters")))
    document = yaml.safe_load(team.file.read_text())
    add_linked_witness(document["config"])
    without_aliases = json.loads(json.dumps(document))
    team.file.write_text(yaml.safe_dump(without_aliases))
    team.run(f"pulumi stack init {STACK}")
    try:
        team.lab.up(VOTERS)
        team.run(UP)
        team.read_outputs()
        wait_for_voters(team)
        sessions.leave_session_with_a_message(*describe_session(team, "east"))
        yield team
    finally:
        team.lab.down()


def test_an_update_disconnects_only_the_consumer_that_loses_its_right(team):
    team.set_config({f"topology.users.leaver.permissions.{VHOST}.read": "^$"})
    with consume_prices(team, "leaver") as (refused, leaked):
        with consume_prices(team, USER) as (allowed, delivered):
            update_under_ledger(team)
            channel = allowed.channel()
            for _ in range(10):
                channel.basic_publish("", "prices", b"price")
            poll_until(lambda: allowed.process_data_events() or len(delivered) == 10)
        # Last, since Python's `ssl` reports a failed write again at the thread's next read of any socket.
        with pytest.raises(pika.exceptions.AMQPConnectionError):
            refused.channel()
    assert leaked == []


def test_no_role_queue_is_left_for_the_default_exchange(team):
    assert [count_role_consumers(team, region) for region in VOTERS] == [{}, {}, {}]
    with team.connect("east", USER) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        with pytest.raises(pika.exceptions.UnroutableError):
            channel.basic_publish("", FROM_WITNESS, b"{}", mandatory=True)
    team.run("pulumi preview --diff --expect-no-changes")


def test_a_vote_carries_an_mqtt_session(team):
    team.wait_until_replicated("west", "east")
    team.lab.cut("east")
    poll_until(lambda: team.takes("west"), team.status_now)
    sessions.assert_session_resumes(*describe_session(team, "west"))
    assert [promotion["votes"] for promotion in team.promotions()] == [["north", "west"]]
