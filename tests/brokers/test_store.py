"""A region's store has a member on each broker from its start."""

import contextlib

import pytest

from tests.brokers.broker import RELEASE, ErlangError
from tests.brokers.regions import Region, Regions
from tests.brokers.waiting import wait_until

_START_MEMBER = """
Members = [{warren_replicas, Node} || Node <- rabbit_nodes:list_members()],
warren_replication_members:start_member(Members, voter)
"""


@pytest.fixture
def region(tmp_path):
    """Three brokers whose plugin has no configuration, and so no store."""
    with contextlib.closing(Region("east", tmp_path, 3, release=RELEASE)) as found:
        found.start()
        found.wait_until_started()
        yield found


def has_majority(region) -> bool:
    try:
        return region.evaluate("warren_replication_store:query(is_upgraded, [])")
    except ErlangError:
        return False


def test_a_new_store_survives_the_broker_that_formed_it(region):
    Regions([region], {}).configure(region)
    wait_until(lambda: has_majority(region))
    region.brokers[0].kill()
    wait_until(lambda: has_majority(region))


def test_a_store_whose_forming_was_interrupted_is_formed_after_a_restart(region):
    for broker in region.brokers[:2]:
        broker.evaluate(_START_MEMBER)
    region.brokers[0].kill()
    region.start()
    region.wait_until_started()
    Regions([region], {}).configure(region)
    wait_until(lambda: has_majority(region))
    region.wait_for_voters()
