"""Both regions are lost in turn, and the first has not heard of the promotion in between."""

from dataclasses import replace
from pathlib import Path

from tests.brokers.deployed.voters import find_roles, wait_until_replicated
from tests.brokers.waiting import wait_for_value, wait_until
from warren.recover.promotion.failover import Failover


def list_networks(voters, region):
    others = [item.networks[region.name] for item in voters.values() if item is not region]
    return [*others, *region.networks.values()]


def test_failover_back_ends_and_gives_out_offsets_beyond_the_missed_epoch(voters, outputs):
    first, second = find_roles(voters)
    first.declare("readings", queue_type="stream")
    first.publish("readings", [b"before"])
    wait_until_replicated(first, second)
    wait_for_value(lambda: second.count("readings"), 1)
    try:
        for network in list_networks(voters, first):
            network.cut()
        wait_until(lambda: second.fetch_page("/primary"), second.fetch_state)
        second.publish("readings", [b"in second"])
        given_out = second.count("readings")
        for network in list_networks(voters, second):
            network.cut()
        # The stack file has the roles of the first failover.
        declared = replace(
            outputs, primary=second.name, epoch=second.fetch_state()["role"]["epoch"]
        )
        failover = Failover(declared, first.name, second.name, Path(), ["north"])
        failover.plan(failover.run_preflight(None), 0, order=False).run(print, print)
        assert first.count("readings") > given_out
    finally:
        for voter in voters.values():
            for network in voter.networks.values():
                network.heal()
    wait_until(lambda: second.fetch_state()["role"]["primary"] == first.name)
    wait_until(lambda: b"in second" in first.read_stream("readings"))
