"""A restore from another stack's backup leaves that stack's links, owners and passwords out."""

from types import SimpleNamespace

import pytest

from warren.clients.stack.owners import Owner
from warren.maintain.backup import definitions, other_stack
from warren.maintain.backup.contents import BackupContents, QueueCount
from warren.maintain.backup.history import SavedQueue

SHOP = {"vhosts": [{"name": "shop"}]}


def define(name, **fields):
    return {"vhost": "shop", "name": name, **fields}


def plan(saved, owned=SHOP):
    contents = BackupContents(definitions=SHOP | saved)
    other_stack.leave_out_links(contents, ())
    now = other_stack.merge_declarations({}, [Owner("shop/drill/vhost/shop", owned, {}, [])])
    changes = definitions.plan_changes(contents.definitions, owned, then={}, now=now, replace=True)
    return [item for _, item in changes.objects], contents.notes


@pytest.mark.parametrize("component", ["shovel", "federation-upstream", "warren-primary-shovel"])
def test_a_link_is_named_and_not_started(component):
    limits = define("limits", component="vhost-limits", value={"max-queues": 9})
    imported, notes = plan({"parameters": [define("out", component=component, value={}), limits]})
    assert imported == [limits]
    assert notes == [f"Not restored: the other stack's {component} out in vhost shop."]


def test_a_policy_keeps_its_limits_and_federates_nothing():
    federating = {"federation-upstream-set": "all"}
    policies = [
        define("only", definition=federating),
        define("both", definition={**federating, "max-length": 5}),
    ]
    assert plan({"policies": policies})[0] == [define("both", definition={"max-length": 5})]


def test_this_stack_keeps_its_passwords_and_the_ownership_of_its_vhosts():
    record = {"name": "warren_owner.shop/prod/vhost/shop", "value": {"claimed": {"vhosts": []}}}
    users = [{"name": name, "password_hash": "of prod"} for name in ("app", "link:asia", "ann")]
    owned = SHOP | {"users": [{"name": "app", "password_hash": "of drill"}]}
    assert plan({"users": users, "global_parameters": [record]}, owned)[0] == [users[2]]


@pytest.mark.parametrize("named", [[], ["warren.tee.audit"]])
def test_a_links_backlog_is_restored_only_by_its_name(named):
    contents = BackupContents()
    for name in ("work", "warren.tee.audit"):
        contents.queues.append(SavedQueue("shop", name, {}))
        contents.counts["shop", (name,)] = QueueCount("shop", (name,), 1)
    other_stack.leave_out_links(contents, named)
    assert [queue.name for queue in contents.queues] == ["work", *named]
    assert len(contents.counts) == len(contents.queues)


def test_a_shovel_that_would_pass_restored_messages_on_is_named():
    shovels = [define(name, component="shovel", value={"src-queue": name}) for name in ("a", "b")]
    management = SimpleNamespace(get=lambda _: shovels)
    (warning,) = other_stack.list_forwarding_shovels(management, [("shop", "b")])
    assert "shovel b " in warning
