"""Both regions are lost in turn, and the first has not heard of the promotion in between."""

import contextlib
from dataclasses import replace
from pathlib import Path

from tests.brokers.deployed.voters import find_roles, wait_until_replicated
from tests.brokers.waiting import wait_for_value, wait_until
from warren.recover.promotion.failover import Failover


def list_networks(voters, region):
    others = [item.networks[region.name] for item in voters.values() if item is not region]
    return [*others, *region.networks.values()]


def read_epoch(region):
    return region.fetch_state()["role"]["epoch"]


@contextlib.contextmanager
def lose_in_turn(voters, stream):
    """Yields both regions, cut off. Afterwards the first must stay primary, and get the second's message."""
    first, second = find_roles(voters)
    first.declare(stream, queue_type="stream")
    first.publish(stream, [b"before"])
    wait_until_replicated(first, second)
    wait_for_value(lambda: second.count(stream), 1)
    try:
        for network in list_networks(voters, first):
            network.cut()
        wait_until(lambda: second.fetch_page("/primary"), second.fetch_state)
        second.publish(stream, [b"in second"])
        for network in list_networks(voters, second):
            network.cut()
        yield first, second
    finally:
        for voter in voters.values():
            for network in voter.networks.values():
                network.heal()
    wait_until(lambda: second.fetch_state()["role"]["primary"] == first.name)
    wait_until(lambda: first.fetch_page("/primary"), first.fetch_state)
    wait_until(lambda: b"in second" in first.read_stream(stream))


def test_failover_back_ends_and_gives_out_offsets_beyond_the_missed_epoch(voters, outputs):
    with lose_in_turn(voters, "readings") as (first, second):
        # The stack file has the roles of the first failover.
        declared = replace(outputs, primary=second.name, epoch=read_epoch(second))
        failover = Failover(declared, first.name, second.name, Path(), ["north"])
        failover.plan(failover.run_preflight(None), order=False).run(print)
        assert first.count("readings") > second.count("readings")


def test_update_alone_gives_out_offsets_beyond_the_missed_epoch(voters):
    with lose_in_turn(voters, "updated") as (first, second):
        fence, epoch = (
            first.get("global-parameters", "warren_fence")["value"],
            read_epoch(second) + 1,
        )
        # As in warren_topology_promotion:declare_roles/3.
        roles = {"primary": first.name, "epoch": epoch, "lost": [second.name]}
        first.put("global-parameters", "warren_fence", value=fence | roles)
        wait_for_value(lambda: read_epoch(first), epoch)
        first.networks["north"].heal()
        voters["north"].networks[first.name].heal()
        wait_until(lambda: first.fetch_page("/primary"), first.fetch_state)
        assert first.count("updated") > second.count("updated")
        assert all(item["epoch"] != epoch for item in first.fetch_state()["promotions"])
    first.put("global-parameters", "warren_fence", value=fence)


def test_primary_that_reopens_at_the_epoch_of_a_missed_vote_jumps_if_its_role_counts(
    voters, outputs
):
    west = voters["west"]
    primary, standby = find_roles(voters)
    if standby is west:
        role = {"epoch": read_epoch(primary) + 1, "primary": "west"}
        west.put("global-parameters", "warren_role", value=role)
        wait_until(lambda: west.fetch_page("/primary"), west.fetch_state)
    with lose_in_turn(voters, "tied") as (_, east):
        failover = Failover(outputs, "west", "east", Path(), ["north"])
        failover.plan_reopening(failover.run_preflight(None)).run(print)
        assert read_epoch(west) == read_epoch(east)
        assert west.count("tied") > east.count("tied")
