"""Published clients use a stack with a witness, and a queue with a name in Latin-1 stops no failover."""

import contextlib
import logging

import pytest
import yaml

from tests.lab.kube import run_in_broker
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import EVERYTHING, USER
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.small_team import UP, SmallTeam
from tests.pulumi.team import STACK
from tests.support.tutorials import sessions
from tests.support.tutorials.programs import GREETING, run_tutorial
from warren.components.shared.client_settings import build_client_document
from warren.lab.api import Lab
from warren.recover.detection.voters import parse_voter

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

VOTERS = ("east", "west", "north")


class Developers(SmallTeam):
    @property
    def ca_file(self):
        return self.directory.parent / "ca.crt"

    def write_stack_file(self):
        config = yaml.safe_load(self.file.read_text())["config"]
        del config["warren:naming"]
        del config["warren:broker"]["configuration"]["heartbeat"]
        config["warren:broker"] |= {"replicas": 1, "plugins": ["rabbitmq_mqtt"]}
        application = {"role": "application", "permissions": {VHOST: EVERYTHING}}
        config["warren:topology"]["users"][USER] = application
        regions = config["warren:regions"]
        regions["north"] = regions["east"] | {"context": "lab-north"}
        config["warren:dr"]["automatic"] = {"witness": "north"}
        self.file.write_text(yaml.safe_dump({"config": config}))

    def describe_client(self, region=None):
        outputs = self.outputs
        password = outputs.users[USER]
        return build_client_document(outputs.client, USER, password, outputs.ca, region=region)

    def find_mqtt_uri(self, region):
        return self.describe_client(region)["protocols"]["mqtts"]["uri"]

    def greet(self, client, queue):
        """Runs a client with the URI of the global name, which points to east."""
        settings = self.describe_client()
        hosts = self.ca_file.with_name("hosts")
        hosts.write_text(f"{self.outputs.regions['east'].host} {settings['host']}\n")
        return run_tutorial(client, settings["uri"], self.ca_file, queue, hosts)

    def wait_for_voters(self):
        def is_ready(region):
            voter = parse_voter(self.report(region))
            return voter and voter.armed and all(voter.hears.values())

        poll_until(lambda: all(map(is_ready, VOTERS)), self.status_now)

    @contextlib.contextmanager
    def losing(self, primary, standby, way):
        """Cuts the primary off. After the block, the standby has to serve the primary's messages."""
        self.wait_for_voters()
        poll_until(lambda: self.takes(primary), self.status_now)
        self.publish_to(primary, 10, way)
        sessions.leave_session_with_a_message(self.find_mqtt_uri(primary), self.ca_file, way)
        self.wait_until_replicated(standby, primary)
        self.lab.cut(primary)
        poll_until(lambda: not self.hears(standby, primary))
        yield
        poll_until(lambda: self.takes(standby), self.status_now)
        self.consume(standby, {f"{way}-{number}" for number in range(10)})
        sessions.assert_session_resumes(self.find_mqtt_uri(standby), self.ca_file, way)
        self.lab.heal(primary)
        poll_until(lambda: self.fence(primary).get("primary") == standby)


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    team = Developers(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("voters")))
    team.write_stack_file()
    team.run(f"pulumi stack init {STACK}")
    try:
        team.lab.up(VOTERS)
        team.run(UP)
        team.read_outputs()
        team.ca_file.write_text(team.outputs.ca)
        team.wait_for_voters()
        poll_until(lambda: team.takes("east"), team.status_now)
        yield team
    finally:
        team.lab.down()


@pytest.mark.parametrize(
    "client",
    ["php-amqplib", "py-amqp", "proton", "rabbitmq-amqp-python-client", "amqp-tools", "node-amqp"],
)
def test_a_client_works_with_the_stacks_uri(team, client):
    assert team.greet(client, client) == GREETING


@pytest.mark.parametrize("version", sessions.VERSIONS)
def test_a_clean_mqtt_session_subscribes_with_qos_1(team, version):
    sessions.assert_clean_session_receives(team.find_mqtt_uri("east"), team.ca_file, version)


def test_a_name_in_latin_1_stops_no_failover_and_no_update(team):
    team.greet("latin-1", "café")
    poll_until(lambda: all(team.report(name).get("invalid_names") for name in ("east", "west")))

    with team.losing("east", "west", "vote"):
        poll_until(lambda: team.fence("west")["open"], team.status_now)
    assert [(one["to"], one["votes"]) for one in team.promotions()] == [("west", ["north", "west"])]

    # The stack file is behind, and a new user makes the Jobs import its roles again.
    team.set_config({"topology.users.late.role": "consumer"})
    team.run(UP)
    team.read_outputs()
    team.connect("west", "late").close()
    assert (team.takes("east"), team.takes("west")) == (False, True)

    epoch = team.fence("west")["epoch"]
    team.set_config({"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": epoch})
    team.run(UP)
    assert [one["to"] for one in team.promotions()] == ["west"]

    team.wait_for_voters()
    team.run(f".venv/bin/warren pause --stack {STACK}")
    with team.losing("west", "east", "command"):
        assert not team.takes("east")
        team.run(f".venv/bin/warren failover --to east --lost west --yes --stack {STACK}")

    with team.losing("east", "west", "update"):
        assert not team.takes("west")
        epoch = team.fence("west")["epoch"] + 1
        team.set_config(
            {"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": epoch, "dr.lost[0]": "east"}
        )
        team.run(UP)

    team.run("pulumi config rm --path warren:dr.lost")
    team.run("pulumi config rm --path warren:topology.users.leaver")
    team.run(UP)
    for region in ("east", "west"):
        users = run_in_broker(team, region, "rabbitmqctl", "list_users").split()
        assert {"producer", "leaver"}.intersection(users) == {"producer"}
    assert "xE9" in team.run(f".venv/bin/warren status --stack {STACK}", code=None)
