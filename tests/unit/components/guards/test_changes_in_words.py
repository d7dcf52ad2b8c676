"""An update says which queues and users it adds, whose password it changes, and which queue it may keep."""

import pulumi
import pytest

from tests.support.vhost_programs import FORMS, write_program
from tests.unit.components.guards.updates import deploy
from warren.components.settings.models.topology.topology import Topology
from warren.components.topology.summary import describe_changes

SHOP = {
    "exchanges": {"orders": {}},
    "queues": {"work": {}, "it's old": {}},
    "shovels": {"copy": {"source": {"exchange": "orders"}, "destination": {"queue": "work"}}},
}


@pytest.fixture
def say(monkeypatch):
    def update(before, after):
        following, said = deploy(before).prepare_next(), []
        monkeypatch.setattr(pulumi.log, "info", lambda text, *_: said.append(text))
        following.run(after)
        return said

    return update


@pytest.mark.parametrize("form", FORMS)
def test_added_and_removed_queues_are_named_but_no_backlog(say, form):
    changed = SHOP | {"queues": {"work": {}, "invoices": {}}}
    added, removed = say(write_program(form, SHOP), write_program(form, changed))
    assert added == "Adds the queue 'invoices' to the vhost 'shop'."
    assert removed.startswith("No longer declares the queue \"it's old\" of the vhost 'shop'.")
    assert "is kept: `warren status`" in removed


def test_a_new_user_and_a_new_password_are_named_once(say):
    users = {"worker": {"role": "consumer"}}
    more = {"users": users | {"pump": {"role": "consumer"}}, "password_generations": {"worker": 2}}
    before, after = (write_program("components", SHOP | one) for one in ({"users": users}, more))
    assert say(before, after) == [
        "Adds the user 'pump'.",
        "Gives the user 'worker' a new password, which closes any connection that it has.",
    ]
    assert say(after, after) == []


def test_a_queue_that_leaves_one_region_is_named():
    topology = Topology(vhosts={"shop": {"queues": {"work": {"regions": ["east"]}}}}, users={})
    document = {"queues": [{"vhost": "shop", "name": "work"}]}
    (text,) = describe_changes(topology, {"east": document, "west": document})
    assert text.startswith("No longer declares the queue 'work' of the vhost 'shop' in west.")
    added, _ = describe_changes(topology, {"east": {"vhosts": []}, "west": document})
    assert added == "Adds the queue 'work' to the vhost 'shop' in east."


def test_a_first_deployment_lists_nothing_and_a_large_change_only_its_first_names():
    queues = {f"q{number:02}": {} for number in range(25)}
    topology = Topology(vhosts={"shop": {"queues": queues}}, users={})
    assert list(describe_changes(topology, {"east": {}})) == []
    (text,) = describe_changes(topology, {"east": {"vhosts": [{"name": "shop"}]}})
    assert text.endswith("'q09' and 15 more to the vhost 'shop'.")
