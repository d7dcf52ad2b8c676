"""One broker that is silent, frozen or evicted changes no role, closes no other, and loses nothing."""

from __future__ import annotations

import contextlib
import json

import pytest

from benchmarks.leases import list_log_lines
from tests.lab.agents import PODS, find_active_pod
from tests.lab.automatic.estate import WITNESS, Voters
from tests.lab.automatic.ledger import check_ledger, publishing_everywhere
from tests.lab.fenced import running_stack
from tests.lab.kube import delete_pod, region_cluster, wait_for_ready_brokers
from tests.lab.lost_broker.checks import check_service_without, expecting_no_event
from tests.lab.waiting import poll_until
from warren.clients.stack.region import LiveRegion, read_parameter

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


class ThreeBrokersEach(Voters):
    """With limits, for which each new connection and channel asks all brokers."""

    def adapt(self, config):
        super().adapt(config)
        config["warren:regions"]["west"]["broker"] = {"replicas": 3}
        config["warren:topology"]["users"]["producer"] = {"role": "producer"}
        config["warren:topology"]["limits"] = {
            "users": {"max_connections": 100, "max_channels": 100},
            "vhosts": {"max_connections": 100},
            "links": {},
        }


@pytest.fixture(scope="module")
def regions(tmp_path_factory):
    with running_stack(tmp_path_factory.mktemp("lost-broker"), ThreeBrokersEach) as estate:
        yield estate


@pytest.fixture
def voters(regions, refusals_are_expected):
    regions.settle()
    assert regions.sides()[0] == "east", "an earlier test has ended in a failover"
    return regions


def read_grant_of_west(voters):
    west = LiveRegion(voters.outputs, "west", voters.directory)
    west.fetch_agent_state()
    with west.management() as management:
        return json.loads(read_parameter(management, "warren_ballot"))["grant"]


@contextlib.contextmanager
def surviving_a_fault(voters, region, pod):
    """Keeps the block's fault until west has granted renewals for a whole lease, and then ends it."""

    def is_healthy():
        # After a failover the stack file is behind, and the verdict would never come.
        assert voters.sides()[0] == "east", (
            f"the fault has caused a failover: {voters.promotions()}"
        )
        return voters.status_now()["verdict"] == "healthy"

    with publishing_everywhere(voters) as ledger, expecting_no_event(voters, region, pod):
        ledger.wait_for_confirms("east")
        grant = read_grant_of_west(voters)
        yield
        poll_until(lambda: read_grant_of_west(voters)["clock"] > grant["clock"] + grant["ms"])
        ledger.wait_for_confirms("east")
        voters.settle()
        wait_for_ready_brokers(region_cluster(voters, region), voters)
        poll_until(is_healthy, voters.status_now)
    assert ledger.count("west") == 0
    check_ledger(voters, ledger)


@pytest.mark.parametrize("pod", PODS)
def test_a_silent_broker_of_the_primary_closes_alone(voters, pod):
    def list_ends():
        cluster = region_cluster(voters, "east")
        return list_log_lines(cluster, voters.outputs.namespace, [pod], "the lease has ended")

    before = list_ends()
    with surviving_a_fault(voters, "east", pod):
        voters.faults.cut_broker("east", pod)
        check_service_without(voters, "east", pod)
        poll_until(lambda: list_ends() - before)


def test_a_silent_broker_of_the_standby_stops_no_replication(voters):
    pod = find_active_pod(voters, "west")
    with surviving_a_fault(voters, "west", pod):
        voters.faults.cut_broker("west", pod)
        check_service_without(voters, "west", pod)


@pytest.mark.parametrize("region", ["east", "west"])
def test_a_frozen_broker_costs_no_lease(voters, region):
    pod = find_active_pod(voters, region)
    with surviving_a_fault(voters, region, pod):
        voters.faults.freeze_brokers(region, pod)
        check_service_without(voters, region, pod)


def test_an_evicted_broker_costs_no_lease(voters):
    pod = find_active_pod(voters, "east")
    with surviving_a_fault(voters, "east", pod):
        delete_pod(voters, "east", pod, grace=180)
    assert find_active_pod(voters, "east") != pod


@pytest.mark.parametrize("region", ["east", "west"])
def test_a_silent_broker_costs_no_lease_while_the_witness_is_away(voters, region):
    pod = find_active_pod(voters, region)
    with surviving_a_fault(voters, region, pod):
        voters.faults.cut(WITNESS)
        voters.faults.cut_broker(region, pod)
        poll_until(lambda: voters.report(region).get("brokers", {}).get("absent"))


def test_a_gateway_that_forgets_all_connections_costs_no_lease(voters):
    with surviving_a_fault(voters, "west", PODS[1]):
        voters.faults.forget_connections("east")
