"""Three regions with their agents, which the tests of this folder share."""

from dataclasses import replace

import pulumi
import pytest

from tests.brokers.deployed.voters import build_stack, run_voters
from tests.brokers.waiting import wait_until
from tests.support.recorder import record
from warren.clients import agent, rabbitmq
from warren.clients.stack.outputs import parse_outputs


@pytest.fixture(scope="package")
def voters(tmp_path_factory):
    with run_voters(tmp_path_factory.mktemp("voters")) as regions:
        for voter in regions.values():
            wait_until(lambda voter=voter: voter.fetch_state().get("automatic", {}).get("armed"))
        yield regions


@pytest.fixture(scope="package")
def recorded():
    exported = {}
    record(lambda: pulumi.Output.from_input(build_stack().exports()).apply(exported.update))
    return parse_outputs("dev", exported)


@pytest.fixture
def outputs(voters, recorded, monkeypatch):
    """The stack's outputs, by which the commands reach the bare brokers without a port-forward."""

    def connect_https(cluster, _namespace, _pod, port, *_, **__):
        (voter,) = (item for item in voters.values() if item.kubernetes.url == cluster.server)
        return voter.connect_https("agent" if port == agent.PORT else "management")

    monkeypatch.setattr(agent, "connect_https", connect_https)
    monkeypatch.setattr(rabbitmq, "connect_https", connect_https)
    regions = {
        name: replace(region, context="test", kubeconfig=voters[name].kubernetes.kubeconfig())
        for name, region in recorded.regions.items()
    }
    return replace(recorded, regions=regions, operators={}, users={})
