"""A unit test of `links.py`. It needs no cluster: run `pytest`."""

from pathlib import Path

from warren import testing


def test_west_federates_the_orders_of_east() -> None:
    west = testing.run_program(Path(__file__).parent / "links.py").read_definitions("west")
    assert "warren.federation.orders" in [policy["name"] for policy in west["policies"]]
