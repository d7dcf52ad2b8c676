"""`dr.automatic`: its voters, and what a witness gets."""

from __future__ import annotations

import pytest

from tests.support.dev import config_without_monitoring
from warren.components.settings import SettingsError
from warren.components.settings.load import parse
from warren.components.settings.models.fence import build_fence, has_watchdog
from warren.components.settings.rules.warnings import list_warnings


def make_values(automatic, **dr):
    values = {
        key.removeprefix("warren:"): item for key, item in config_without_monitoring().items()
    }
    values["regions"]["north"] = {**values["regions"]["west"], "context": "lab-north"}
    values["dr"] |= {"automatic": automatic, **dr}
    return values


@pytest.mark.parametrize(
    ("automatic", "dr", "message"),
    [
        ({}, {}, "warren:dr.automatic: needs three voters, and has east and west"),
        ({"witness": "west"}, {}, "witness: 'west' can become primary, and so votes already"),
        ({"witness": "nroth"}, {}, "warren:dr.automatic.witness: .*north"),
        ({"witness": "north"}, {"shape": "active-active"}, "without dr.shape"),
        ({"witness": "north"}, {"fence": False}, "always fenced"),
        ({"witness": "north", "lease": "2s"}, {}, "automatic.lease: 2s is out of range"),
    ],
)
def test_a_stack_that_could_not_fail_over_safely_is_refused(automatic, dr, message):
    with pytest.raises(SettingsError, match=message):
        parse(make_values(automatic, **dr))


def test_three_regions_need_no_witness():
    assert parse(make_values({}, standby=["west", "north"])).dr.voters == ("east", "west", "north")


def test_a_witness_is_small_hears_all_roles_and_gets_no_topology():
    settings = parse(make_values({"witness": "north"}))
    assert [region.broker.replicas for region in settings.regions.values()] == [3, 3, 1]
    assert set(build_fence(settings.dr, settings.links).inbound_links("north")) == {"east", "west"}
    assert not any("north" in (link.from_, link.to) for link in settings.message_links)
    topology = settings.narrow_to_region("north").topology
    assert (topology.vhosts, topology.users) == ({}, {})


def test_only_stacks_that_need_the_watchdog_get_it():
    def list_guarded(values):
        settings = parse(values)
        return [
            name
            for name, region in settings.regions.items()
            if has_watchdog(settings.dr, name, region.broker)
        ]

    plain = make_values(None)
    assert list_guarded(plain) == []
    assert list_guarded(make_values({"witness": "north"})) == ["east", "west"]
    plain["broker"]["plugins"] = ["rabbitmq_stomp"]
    assert list_guarded(plain) == ["east", "west"]


def test_a_region_of_one_broker_is_warned_of():
    values = make_values({"witness": "north"})
    values["regions"]["west"]["broker"] = {"replicas": 1}
    warnings = [text for text in list_warnings(parse(values)) if text.startswith("dr.automatic")]
    assert len(warnings) == 1
    assert "'west' has fewer than 3 brokers" in warnings[0]


def test_a_lease_that_one_lost_broker_can_end_is_warned_of():
    warnings = list_warnings(parse(make_values({"witness": "north", "lease": "10s"})))
    (warning,) = (text for text in warnings if text.startswith("dr.automatic.lease: 10s"))
    assert warning.endswith("write 15s or more")
