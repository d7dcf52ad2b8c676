"""What a migration makes of the answers of both management APIs."""

import contextlib
import json
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

from tests.support.management import Broker
from warren.cli.app import app
from warren.clients.rabbitmq import Login, open_management_url
from warren.errors import WarrenError
from warren.observe.status.parameters import explain_fault
from warren.setup.migration import steps
from warren.setup.migration.clusters import MigrationClusters, OldCluster
from warren.setup.migration.state import fetch_migration_state
from warren.setup.migration.text import advise_next_step, format_migration

OURS = {"vhost": "/", "name": "warren.migration"}
SETS = "/api/parameters/federation-upstream-set"
CLIENT = {"vhost": "/", "user": "till", "peer_host": "192.0.2.1"}
DELAYING = {"vhost": "/", "name": "later", "type": "x-delayed-message"}
LINK = {
    **CLIENT,
    "name": "in",
    "client_properties": {"connection_name": "Shovel warren.migration.in.1"},
}


def queue(name="work", **more):
    return {"vhost": "/", "name": name, "state": "running", "messages": 0, **more}


def consumer(name="work", tag="application"):
    return {"queue": queue(name), "consumer_tag": tag, "arguments": []}


@pytest.fixture(scope="module")
def brokers():
    with contextlib.closing(Broker()) as old, contextlib.closing(Broker()) as new:
        yield old, new


@pytest.fixture
def make_migration(brokers, monkeypatch):
    """Makes a started migration whose old cluster is empty and unused, but for what is given."""
    monkeypatch.setattr(steps, "POLL_SECONDS", 0)
    old, new = brokers

    def make(in_old=(), in_new=()):
        both = {"queues": [queue(), queue("keyed")], "consumers": [], "shovels": []}
        link = {"vhost": "/", "queue": "work", "upstream": OURS["name"], "status": "running"}
        there = {
            "whoami": {"tags": ["administrator"]},
            "vhosts": [{"name": "/"}],
            "connections": [LINK],
            "exchanges": [{"vhost": "/", "name": "orders", "type": "topic"}],
        }
        here = {"federation-links": [link], "global-parameters/warren_migrated": {}}
        for broker, answers in ((old, there | dict(in_old)), (new, here | dict(in_new))):
            broker.answers = {f"/api/{path}": value for path, value in (both | answers).items()}
            broker.asked.clear()
        new.answers[SETS] = [OURS]
        told = {"from": "old", "management": f"http://127.0.0.1:{old.port}", "ca": ""}
        federated = {"federation-upstream-set": OURS["name"]}
        document = {
            "global_parameters": [{"name": "warren_migration", "value": told}],
            "parameters": [{**OURS, "value": {"uri": "amqp://mover:secret@old/%2F"}}],
            "policies": [{"vhost": "/", "name": "warren.queue.work", "definition": federated}],
        }
        east = SimpleNamespace(
            name="east",
            declared=SimpleNamespace(document=document),
            management=lambda: open_management_url(
                f"http://127.0.0.1:{new.port}", Login("admin", "", "", "")
            ),
        )
        return MigrationClusters(OldCluster(document), east, {"east": east})

    return make


def list_deleted_paths(brokers):
    return [path for broker in brokers for method, path, *_ in broker.asked if method == "DELETE"]


@pytest.mark.parametrize(
    ("old", "new", "advice"),
    [
        ({}, {"federation-links": []}, "some links do not run"),
        ({"consumers": [consumer()], "connections": [CLIENT]}, {}, "point the consumers of /work"),
        (
            {"connections": [CLIENT]},
            {"consumers": [consumer("keyed")]},
            "get nothing from old: it drain",
        ),
        ({"connections": [CLIENT]}, {}, "point the publishers"),
        ({"queues": [queue(messages=3)]}, {}, "nobody consumes /work: it drain"),
        ({"queues": [queue(messages=3)]}, {"consumers": [consumer()]}, "wait"),
        ({"consumers": [consumer(tag=OURS["name"])]}, {}, "it finish"),
    ],
)
def test_the_advice_follows_from_the_state_of_both_clusters(make_migration, old, new, advice):
    assert advice in advise_next_step(fetch_migration_state(make_migration(old, new)), "it")


@pytest.mark.parametrize(
    "remedy", [{"delivery_limit": "unlimited"}, {"arguments": {"x-dead-letter-exchange": ""}}]
)
def test_no_shovel_drains_a_queue_that_would_drop_what_a_full_one_rejects(make_migration, remedy):
    source = queue(messages=3, type="quorum", delivery_limit=20)
    full = queue(effective_policy_definition={"max-length": 1, "overflow": "reject-publish"})

    def plan(**changes):
        clusters = make_migration({"queues": [source | changes]}, {"queues": [full]})
        return steps.plan_drain(clusters, fetch_migration_state(clusters), print)

    with pytest.raises(WarrenError, match="could lose messages of /work"):
        plan()
    assert plan(**remedy) is not None


def test_queues_that_cannot_migrate_are_listed(make_migration):
    queues = [
        queue("log", type="stream"),
        queue("reply", exclusive=True),
        queue("new"),
        queue(vhost="x"),
    ]
    lines = format_migration(
        fetch_migration_state(make_migration({"queues": queues}))
    ).splitlines()[-4:]
    found = [(line.split()[0], line.split()[-1]) for line in lines]
    assert found == [("Streams", "/log"), ("Temporary", "/reply"), ("Not", "/new"), ("Vhosts", "x")]


@pytest.mark.parametrize(
    ("old", "said"),
    [
        ({"queues": [queue("undeclared", messages=1)]}, "/undeclared holds 1 messages"),
        ({"queues": [queue(state="down")]}, "an unknown number"),
        ({"queues": [queue(messages=None)]}, "an unknown number"),
        ({"exchanges": [DELAYING | {"messages_delayed": 2}]}, "/later delays at least 2 messages"),
        ({"queues": None}, "no list of queues"),
        ({"connections": [CLIENT]}, "till from 192.0.2.1 has 1 connection"),
        ({"vhosts": [{"name": "/", "message_stats": {"publish": 1}}]}, "messages are published"),
        ({"whoami": {"tags": ["management"]}}, "Cannot see all of old"),
    ],
)
def test_finish_is_refused_unless_the_old_cluster_is_provably_unused(
    make_migration, brokers, old, said
):
    step = steps.plan_finish(
        make_migration(), fetch_migration_state(make_migration()), quiet_seconds=600, progress=print
    )
    make_migration(old)
    with pytest.raises(WarrenError, match=said):
        step.action()
    assert not list_deleted_paths(brokers)


def test_a_delayed_exchange_that_seems_empty_is_named_before_finishing(make_migration):
    found = fetch_migration_state(
        make_migration({"exchanges": [DELAYING | {"messages_delayed": 0}]})
    )
    for said in (
        format_migration(found),
        steps.plan_finish(make_migration(), found, quiet_seconds=0, progress=print).description,
    ):
        assert said.endswith("the longest delay has passed since the last publish to: /later")


def test_hostname_check_failure_names_the_required_release(make_migration):
    link = {"vhost": "/", "queue": "work", "upstream": OURS["name"], "status": "error"}
    links = [link | {"error": "{bad_cert,hostname_check_failed}"}]
    assert "4.3.6 or later" in format_migration(
        fetch_migration_state(make_migration(in_new={"federation-links": links}))
    )


def test_an_empty_and_unused_cluster_is_disconnected(make_migration, brokers):
    steps.plan_finish(
        make_migration(), fetch_migration_state(make_migration()), quiet_seconds=0, progress=print
    ).action()
    assert set(list_deleted_paths(brokers)) == {
        f"{SETS}/%2F/warren.migration",
        "/api/connections/in",
    }


def test_going_back_closes_what_a_drain_has_left_but_not_its_own_shovels(
    make_migration, brokers, monkeypatch
):
    monkeypatch.setattr(steps, "START_SECONDS", 0)
    back = LINK | {
        "name": "back",
        "client_properties": {"connection_name": "Shovel warren.migration.back.1"},
    }
    old = {
        "connections": [LINK, back, CLIENT],
        "whoami": {"tags": ["administrator", "impersonator"]},
    }
    clusters = make_migration(old | {"queues": []})
    steps.plan_move_back(clusters, fetch_migration_state(clusters), print).action()
    assert set(list_deleted_paths(brokers[:1])) == {"/api/connections/in"}


def test_stop_succeeds_while_the_old_cluster_does_not_answer(make_migration, brokers, monkeypatch):
    gone = make_migration({"whoami": b"<html>"})
    monkeypatch.setattr("warren.cli.migrate.load_outputs", lambda *_: None)
    monkeypatch.setattr("warren.setup.migration.clusters.connect_clusters", lambda *_: gone)
    assert CliRunner().invoke(app, ["migrate"]).exit_code == 1
    done = CliRunner().invoke(app, ["migrate", "stop", "--yes", "--json"])
    assert done.exit_code == 0, done.output
    assert "Cannot access old" in json.loads(done.stdout)["unreachable"]
    assert list_deleted_paths(brokers) == [f"{SETS}/%2F/warren.migration"]


def test_going_back_requires_the_impersonator_tag(make_migration):
    with pytest.raises(WarrenError, match="set_user_tags mover administrator impersonator"):
        steps.plan_move_back(make_migration(), fetch_migration_state(make_migration()), print)


def test_a_link_error_is_shown_without_its_password():
    assert (
        explain_fault({"status": "error", "error": "no\n amqp://u:secret@old"})
        == "error: no amqp://old"
    )
