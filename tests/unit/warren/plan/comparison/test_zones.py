"""A comparison cautions against a change that takes zones from the brokers."""

import pytest

from tests.support.comparisons import compare_change
from warren.components.settings.models.broker.placement import REQUIRED, ZONE


def require_zones(operator, *zones):
    term = {"matchExpressions": [{"key": ZONE, "operator": operator, "values": list(zones)}]}
    return {"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [term]}}}}


@pytest.mark.parametrize(
    ("before", "after", "caution"),
    [
        (
            {"zone": "required"},
            {"node_selector": {ZONE: "eu-central-1a"}},
            "only in eu-central-1a. A volume can't leave its zone, so a broker whose volume is in another "
            "zone does not start again. The loss of one zone can stop the region.",
        ),
        (
            require_zones("In", "a", "b", "c"),
            require_zones("In", "a", "b", "d"),
            "only in a, b, d.",
        ),
        (require_zones("In", "a", "b"), require_zones("In", "a", "b", "c"), None),
        ({}, require_zones("NotIn", "c"), "no longer run in c."),
        ({"zone": "required"}, {"zone": "preferred"}, "may share a zone"),
    ],
    ids=["pinned", "moved", "widened", "excluded", "loosened"],
)
def test_taking_a_zone_from_the_brokers_is_no_plain_restart(before, after, caution):
    change, base = ({"warren:broker": {"placement": item}} for item in (after, before))
    dangers = [item for item in compare_change("shop", change, base).differences if item.dangerous]
    assert bool(dangers) is bool(caution)
    assert all(caution in " ".join(item.consequences) for item in dangers)
