"""A stack of the last release fails over with today's code, is upgraded, and loses no confirmed message.

East and west replicate, and a link leads from the primary to asia, which is down at first. Each region has
one broker. The tests build on one another, in their order.
"""

from __future__ import annotations

from collections.abc import Iterator

import pika
import pytest

from tests.lab.automatic.ledger import publishing_everywhere
from tests.lab.kube import messages_in
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST
from tests.lab.replication.estate import USER
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.released_team import STATUS, UP, WARREN, ReleasedTeam, consume_names
from tests.pulumi.team import STACK, Team
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

REGIONS = ("east", "west", "asia")
BACKLOG = f"federation: {EXCHANGE} -> warren-{STACK}-asia"

WAITING = 100
"""Messages in each queue. Padded, those of the link are three times its bound after the upgrade."""

PADDED = pika.BasicProperties(delivery_mode=2, headers={"padding": "x" * 2**15})
QUEUES = {
    "bounded": {"max_length": 1000},
    "retried": {},
    "dying": {"dead_letter_exchange": "work", "dead_letter_routing_key": "dead"},
    "dead": {},
}
CLASSIC = {"x-queue-type": "classic"}


class Upgraded(ReleasedTeam):
    """`confirmed` has the messages of the exchange that the link carries."""

    backed_up_at: str

    def __init__(self, base, lab) -> None:
        super().__init__(base, lab)
        with self.edit_config() as config:
            regions = config["warren:regions"]
            regions["asia"] = {**regions["east"], "context": "lab-asia"}
            link = {"kind": "federation", "from": "primary", "to": "asia", "vhost": VHOST}
            config["warren:links"] = [link | {"exchanges": f"^{EXCHANGE}$"}]
            shop = config["warren:topology"]["vhosts"][VHOST]
            shop["exchanges"]["work"] = {"type": "direct"}
            shop["queues"] |= {name: dict(queue) for name, queue in QUEUES.items()}
            shop["bindings"] += [
                {"exchange": "work", "queue": name, "routing_key": name} for name in QUEUES
            ]
            own = dict.fromkeys(("configure", "write", "read"), "^(jobs|amq[.]default)$")
            framework = {"role": "application", "permissions": {VHOST: own}}
            config["warren:topology"]["users"]["framework"] = framework


def name_messages(queue: str) -> set[str]:
    return {f"{queue}-{number}" for number in range(WAITING)}


def publish_backlog(channel, exchange: str, queue: str) -> None:
    for name in name_messages(queue):
        channel.basic_publish(exchange, queue, name.encode(), PADDED, mandatory=True)


def wait_for_backlog(team: Team, queue: str) -> None:
    def count() -> int:
        return messages_in(team, "west", queue)

    poll_until(lambda: count() == WAITING, lambda: f"{count()} messages in {queue}")


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Upgraded]:
    """A stack of the release with backlogs in east, in a clone that has today's code again."""
    team = Upgraded(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("regions")))
    try:
        team.deploy_release(REGIONS)
        team.lab.cut("asia")
        with team.open_channel("east", USER) as channel:
            publish_backlog(channel, EXCHANGE, QUEUE)
            for name in ("bounded", "retried", "dying"):
                publish_backlog(channel, "work", name)
        team.confirmed |= name_messages(QUEUE)
        team.backed_up_at = team.back_up("east", "west")
        team.switch_code()
        yield team
    finally:
        team.lab.down()


def test_failover_before_the_upgrade_restores_every_backlog_and_restarts_no_broker(team):
    team.wait_until_replicated("west", "east")
    broker = team.read_broker_uid("west")
    team.lab.cut("east")
    with team.edit_config() as config:
        roles = {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east", "asia"]}
        config["warren:dr"] |= roles
    assert "west has opened to applications" in team.run(UP)
    team.read_outputs()
    for name in (QUEUE, BACKLOG, "bounded", "retried", "dying"):
        wait_for_backlog(team, name)
    assert team.read_broker_uid("west") == broker
    assert team.read_json(f"{STATUS} --json")["primary"] == "west"


def test_upgrade_keeps_backlogs_beyond_the_new_limits_and_all_logins(team):
    with team.open_channel("west", "framework") as channel:
        channel.queue_declare("jobs", durable=True, arguments=CLASSIC)
        publish_backlog(channel, "", "jobs")
    team.lab.heal("east")
    with team.edit_config() as config:
        config["warren:dr"]["lost"] = ["asia"]
        config["warren:links"][0]["max_backlog"] = "1Mi"
        config["warren:topology"]["vhosts"][VHOST]["queues"]["bounded"]["max_length"] = 10
        config["warren:backup"]["definitions_only"] = ["asia"]
    assert team.list_deletions() == []

    before = team.outputs
    with publishing_everywhere(team) as ledger:
        ledger.wait_for_confirms("west")
        team.run(UP)
        ledger.wait_for_confirms("west")
    team.confirmed |= {name for _, name in ledger.confirmed}
    team.read_outputs()
    assert (team.outputs.users, team.outputs.ca) == (before.users, before.ca)
    assert ledger.count("east") == 0

    team.consume("west", team.confirmed)
    with team.open_channel("west", USER) as channel, pytest.raises(pika.exceptions.NackError):
        channel.basic_publish("work", "bounded", b"one too many")
    with team.open_channel("west", "consumer") as channel:
        assert consume_names(channel, "bounded") == name_messages("bounded")
    with team.open_channel("west", "framework") as channel:
        channel.queue_declare("jobs", durable=True, arguments=CLASSIC)
        assert consume_names(channel, "jobs") == name_messages("jobs")


def test_rejected_messages_from_before_the_upgrade_are_not_dropped(team):
    def reject(channel, queue: str, count: int, *, requeue: bool) -> None:
        for _ in range(count):
            method = poll_until(lambda: channel.basic_get(queue)[0])
            channel.basic_reject(method.delivery_tag, requeue)

    with team.open_channel("west", "consumer") as channel:
        others = {channel.basic_get("retried", auto_ack=True)[2] for _ in range(WAITING - 1)}
        reject(channel, "retried", 22, requeue=True)  # RabbitMQ's own limit is 20 deliveries
        reject(channel, "dying", WAITING, requeue=False)
        wait_for_backlog(team, "dead")
        assert consume_names(channel, "dead") == name_messages("dying")
        last = name_messages("retried") - {body.decode() for body in others}
        assert consume_names(channel, "retried") == last


def test_link_delivers_its_whole_backlog_when_its_region_is_back(team):
    team.lab.heal("asia")
    with team.edit_config() as config:
        del config["warren:dr"]["lost"]
    team.run(UP)
    team.consume("asia", team.confirmed)
    team.run(f"{STATUS} --wait")
    print(f"{len(team.confirmed)} confirmed, and all delivered")


def test_backup_of_the_release_restores_after_the_upgrade(team):
    source = f"--at {team.backed_up_at} --of east --region west"
    team.run(WARREN.format(f"restore {source} --queue retried --yes"))
    with team.open_channel("west", "consumer") as channel:
        assert consume_names(channel, "retried") == name_messages("retried")
