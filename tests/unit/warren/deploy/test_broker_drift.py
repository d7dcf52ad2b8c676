"""The pipeline fails for brokers that differ or were not compared, and repairs only whole regions."""

from types import SimpleNamespace
from unittest.mock import create_autospec

import pytest

from warren.deploy import repair
from warren.deploy.pipeline import drift
from warren.errors import WarrenError
from warren.observe.status.status_model import RegionStatus

SHORT = "shop/audit has 2 of 3 members"


def describe_region(ready=3, **found):
    return RegionStatus(True, "primary", ready, 3, "4.3.0", "", "", "", **found)


@pytest.fixture
def check_regions(monkeypatch):
    """Returns a function that returns the check's error for these regions, if there is one."""

    def check(unread=None, **regions):
        program = SimpleNamespace(stacks=[], unread=unread or {})
        monkeypatch.setattr(drift, "load_program", lambda *_: program)
        monkeypatch.setattr(
            drift, "fetch_program_status", lambda *_: SimpleNamespace(regions=regions)
        )
        try:
            drift.check_brokers("prod")
        except WarrenError as error:
            return str(error)
        return None

    return check


def test_drift_is_named_with_its_region_and_its_repair(check_regions):
    said = check_regions(east=describe_region(compared=True, short_queues=[SHORT]))
    assert f"east: {SHORT}" in said
    assert "--field refresh=true --field stack=prod" in said


def test_brokers_that_were_not_compared_do_not_pass(check_regions):
    assert "east were not compared: forbidden" in check_regions(
        east=describe_region(problems=["forbidden"])
    )
    assert "west were not compared: no context" in check_regions({"west": "no context"})


def test_a_lost_region_is_no_drift(check_regions):
    lost = describe_region(lost=True, short_queues=[SHORT])
    assert check_regions(east=lost, west=describe_region(compared=True)) is None


def test_queues_get_no_members_while_a_broker_of_their_region_is_away(monkeypatch, tmp_path):
    monkeypatch.setattr(repair, "Brokers", brokers := create_autospec(repair.Brokers))
    monkeypatch.setattr(repair, "open_cluster", lambda *_: None)
    monkeypatch.setattr(repair.reconcile, "repair_drift", lambda *_: [])
    regions = {
        "east": describe_region(short_queues=[SHORT]),
        "west": describe_region(ready=2, short_queues=[SHORT]),
        "north": describe_region(),
    }
    lines = repair.BrokerRepair(tmp_path, print).repair_stack(
        SimpleNamespace(regions=regions), SimpleNamespace(namespace="rabbitmq")
    )
    assert lines == [f"east: {SHORT}"]
    assert [call.args[0] for call in brokers.call_args_list] == ["east"]
    brokers.return_value.repeat_step.assert_called_once()
