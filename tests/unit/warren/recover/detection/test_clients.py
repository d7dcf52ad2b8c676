"""What clients may lose is named with its count, and blocks nothing."""

import pytest

from warren.recover.detection.clients import list_client_losses

MISMATCHED = {"count": 9, "mismatches": [{"stream": "shop/log", "offset": 1509}], "mismatched": 3}


def build_states(east, west):
    reports = {"east": east, "west": west}
    return {
        name: {"replication": {"replicas": {"other": {}}} | ({"streams": one} if one else {})}
        for name, one in reports.items()
    }


def test_streams_with_equal_offsets_are_not_named():
    assert list_client_losses("east", "west", build_states({"count": 9}, {"count": 9})) == []


@pytest.mark.parametrize(
    ("west", "is_active_active", "said"),
    [
        (MISMATCHED, False, "in west: shop/log up to 1509, and 2 more streams"),
        ({"count": 9}, True, "in 9 streams, since each region of an active-active stack"),
    ],
    ids=["mismatch", "active-active"],
)
def test_streams_whose_readers_could_lose_their_place_are_named(west, is_active_active, said):
    states = build_states({"count": 9}, west)
    [loss] = list_client_losses("east", "west", states, is_active_active=is_active_active)
    assert said in loss
