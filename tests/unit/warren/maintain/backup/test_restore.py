"""What a restore does with definitions, and what it refuses, through the command."""

import contextlib
import json
from types import SimpleNamespace
from unittest import mock

import pytest
from typer.testing import CliRunner

from warren.cli.app import app
from warren.errors import WarrenError
from warren.maintain.backup import definitions

NODE = {"name": "rabbit@rabbitmq-0.nodes", "disk_free": 10**6, "disk_free_limit": 1000}


@pytest.fixture
def east(backups, monkeypatch):
    """A region whose management API and channel only note what they are told."""
    found = mock.MagicMock(queues={"work": 0, "slow": 0}, node=NODE)
    found.name, found.declared.document = "east", {}
    found.api = found.management().__enter__()
    found.limits, found.consumers, found.after = {}, [], {"work": 3, "slow": 1}

    def get(path):
        held = found.after if found.channel.tx_commit.called else found.queues
        queues = [{"vhost": "shop", "name": name, "messages": n} for name, n in held.items()]
        others = {"/api/nodes": [found.node], "/api/consumers": found.consumers}
        return others.get(path, [queue | found.limits for queue in queues])

    found.api.get = get
    for name in ("_TICK_SECONDS", "_COUNT_SECONDS"):
        monkeypatch.setattr(f"warren.maintain.backup.restore.{name}", 0)
    known = SimpleNamespace(primary="east", regions={"east": None})
    for name, value in {
        "cli.restore.load_outputs": known,
        "cli.restore.LiveRegion": found,
        "maintain.backup.storage.open_storage": contextlib.nullcontext(backups),
        "maintain.backup.copies.delivery.open_channel": contextlib.nullcontext(found.channel),
    }.items():
        monkeypatch.setattr(f"warren.{name}", lambda *_, value=value: value)
    return found


def restore(*options):
    command = ["restore", "--at", "1970-01-01T00:00:51Z", "--no-definitions", *options]
    return CliRunner().invoke(app, command, catch_exceptions=False)


def test_replace_purges_publishes_and_removes_its_exchange(east):
    east.queues["work"] = 5
    done = restore("--queue", "work", "--replace", "--yes", "--json")
    (work,) = json.loads(done.stdout)["queues"]
    assert (work["restored"], work["besides"], work["held"]) == (3, 1, 3)
    assert "The 5 messages in queue work in vhost shop are deleted first" in done.stderr
    sent = [call.args for call in east.channel.basic_publish.mock_calls]
    assert [item[2] for item in sent] == [b"c", b"acknowledged", b"d"]
    deleted = [call.args[0] for call in east.api.delete.mock_calls]
    assert deleted == ["/api/queues/shop/work/contents", f"/api/exchanges/shop/{sent[0][0]}"]
    east.channel.tx_commit.assert_called_once()


def test_replace_purges_no_queue_that_its_preview_has_not_named(east):
    east.queues["work"] = 5
    restore("--replace", "--yes")
    deleted = [call.args[0] for call in east.api.delete.mock_calls]
    assert [path for path in deleted if "/queues/" in path] == ["/api/queues/shop/work/contents"]


@pytest.mark.parametrize(
    ("state", "options", "code", "said"),
    [
        ({}, ["--dry-run", "--replace"], 0, "3 messages; 2 were unacknowledged, 1 come besides"),
        ({}, [], 2, "Add --yes"),
        ({"queues": {"work": 5, "slow": 0}}, ["--yes"], 1, "holds 5 messages"),
        ({"queues": {"work": None, "slow": 0}}, ["--yes"], 1, "does not answer"),
        ({"queues": {"work": 0}}, ["--yes"], 1, "Queue slow in vhost shop is missing"),
        ({"node": NODE | {"mem_alarm": True}}, ["--yes"], 1, "rabbitmq-0 has an alarm"),
        ({"node": NODE | {"disk_free": 1001}}, ["--yes"], 1, "has no room"),
        (
            {"limits": {"effective_policy_definition": {"max-length": 2}}},
            ["--yes", "--replace"],
            1,
            "Queue work in vhost shop has a max-length of 2, and the restore needs 3",
        ),
        (
            {"limits": {"arguments": {"x-max-length-bytes": 9}}},
            ["--yes"],
            1,
            "max-length-bytes of 9",
        ),
        ({}, ["--yes", "--into", "beside"], 1, "Name it with --queue"),
        ({}, ["--yes", "--queue", "work", "--into", "warren.x"], 1, "Choose another"),
    ],
)
def test_dry_run_and_refused_restores_change_nothing(east, state, options, code, said):
    east.configure_mock(**state)
    done = restore(*options)
    assert (done.exit_code, east.api.method_calls, east.channel.method_calls) == (code, [], [])
    assert said in done.output


@pytest.mark.parametrize(
    ("consumers", "code", "said"),
    [
        ([], 1, "holds 2 of 3 restored messages"),
        ([{"queue": {"vhost": "shop", "name": "work"}}], 0, "could not be counted"),
    ],
)
def test_restore_fails_if_the_queue_lacks_messages_afterwards(east, consumers, code, said):
    east.after["work"], east.consumers = 2, consumers
    done = restore("--yes")
    assert (done.exit_code, "Restored in" in done.stdout) == (code, not code)
    assert said in done.stderr


def test_a_policy_on_the_new_queue_stops_the_restore_before_it_publishes(east):
    east.limits = {"effective_policy_definition": {"max-length": 2}}
    east.api.put.side_effect = lambda *_: east.queues.update(beside=0)
    with pytest.raises(WarrenError, match="Queue beside in vhost shop has a max-length of 2"):
        restore("--yes", "--queue", "work", "--into", "beside")
    assert east.channel.method_calls == []


def test_restore_with_a_gap_requires_the_partial_flag(east, backups):
    del backups.files[31]
    assert (restore("--yes").exit_code, east.channel.method_calls) == (1, [])
    assert "Restored in east" in restore("--yes", "--partial").stdout


def test_a_closed_region_is_refused(east):
    east.declared.document = {"global_parameters": [{"name": "warren_fence"}]}
    role = {"epoch": 2, "primary": "west", "why": "west is primary", "connections": 0, "peers": {}}
    east.require_agent_state.return_value = {"role": role | {"open": False, "reachable": False}}
    assert "east is closed to applications (west is primary)" in restore("--yes").stdout


def users(**hashes):
    return {"users": [{"name": name, "password_hash": value} for name, value in hashes.items()]}


@pytest.mark.parametrize("replace", [False, True])
def test_restore_skips_definitions_owned_by_the_stack_or_the_cluster(replace):
    vhosts = {"vhosts": [{"name": "v"}]}
    gone = {"vhost": "v", "source": "amq.topic", "destination_type": "queue", "routing_key": ""}
    saved = vhosts | {
        **users(rotated="old", removed="old", lost="old", changed="old", **{"warren.backup.1": ""}),
        "permissions": [{"vhost": "v", "user": name} for name in ("removed", "lost")],
        "global_parameters": [{"name": "warren_role"}, {"name": "internal_cluster_id"}],
        "queues": [{"vhost": "v", "name": "replies", "auto_delete": True}],
        "bindings": [gone | {"destination": "replies"}],
    }
    found = definitions.plan_changes(
        saved,
        vhosts | users(rotated="new", changed="new"),
        then=users(rotated="old", removed="old"),
        now=users(rotated="new"),
        replace=replace,
    )
    changed = ["user changed"] * replace
    assert found.restored == ["user lost", *changed, "permission of user lost in vhost v"]
    assert found.left[0] == "user removed: the stack file no longer declares it here"


def test_definitions_of_a_later_series_are_refused():
    definitions.refuse_newer_series({"rabbitmq_version": "4.3.9"}, {"rabbitmq_version": "4.3.1"})
    with pytest.raises(WarrenError, match="too new"):
        definitions.refuse_newer_series(
            {"rabbitmq_version": "4.10.0"}, {"rabbitmq_version": "4.3.1"}
        )


def test_a_removed_link_to_the_primary_is_not_restored_by_its_running_copy():
    shovel = {"vhost": "shop", "name": "parcels", "value": {}}
    template, copy = ({**shovel, "component": x} for x in ("warren-primary-shovel", "shovel"))
    live = {"vhosts": [{"name": "shop"}]}
    saved, then = live | {"parameters": [template, copy]}, {"parameters": [template]}
    assert definitions.plan_changes(saved, live, then=then, now={}, replace=False).objects == []


def test_a_teams_queue_policy_and_record_are_restored():
    def record(owner, section):
        return {"name": f"warren_owner.{owner}", "value": {"claimed": {section: ["/api/x"]}}}

    def plan(live):
        stack = {"policies": saved["policies"][:1]}
        found = definitions.plan_changes(saved, live, then=stack, now=stack, replace=True)
        return [item["name"] for _, item in found.objects]

    names = ("warren.queue.stacks", "warren.queue.teams", "warren.federation.orders")
    saved = {
        "vhosts": [{"name": "v"}],
        "policies": [{"vhost": "v", "name": name} for name in names],
        "global_parameters": [record("team", "vhosts"), record("link", "parameters")],
    }
    assert plan({}) == ["v", "warren_owner.team", "warren.queue.teams"]
    assert "warren_owner.team" not in plan({"global_parameters": [record("team", "queues")]})


def test_a_restore_starts_links_and_admits_users_only_after_the_bindings():
    def parameter(component):
        return "parameters", {"component": component, "name": component}

    objects = [
        ("permissions", {"name": "permission"}),
        ("policies", {"name": "federating", "definition": {"federation-upstream-set": "all"}}),
        *map(parameter, ("shovel", "federation-upstream-set", "federation-upstream")),
        ("queues", {"name": "queue"}),
        ("bindings", {"name": "binding"}),
    ]
    imports = []
    management = SimpleNamespace(
        post=lambda _, document: imports.append(
            [item["name"] for items in document.values() for item in items]
        )
    )
    definitions.import_objects(management, objects)
    assert imports == [
        ["queue", "binding"],
        ["federation-upstream"],
        ["federation-upstream-set"],
        ["federating", "shovel"],
        ["permission"],
    ]
