"""Names that are not UTF-8 stop neither the agents nor the commands."""

from dataclasses import replace
from pathlib import Path
from urllib.parse import urlencode

import pulumi
import pytest

from tests.brokers.deployed.voters import SETTINGS, run_voters
from tests.brokers.regions import now_ms
from tests.brokers.waiting import wait_for_value, wait_until
from tests.support.recorder import record
from warren.clients import agent, rabbitmq
from warren.clients.stack.outputs import parse_outputs
from warren.clients.stack.queues import list_readable_queues
from warren.clients.stack.region import LiveRegion
from warren.components.program import build
from warren.components.shared.utf8 import UTF8_PATTERN
from warren.observe.status.region_query import query_region
from warren.recover.promotion.failover import Failover

# Only a classic queue can have such a name. Its definition is replicated, and role messages name it.
_DECLARE = r"""
{ok, _} = rabbit_exchange:declare(rabbit_misc:r(<<"/">>, exchange, <<"th\xE9">>),
                                  fanout, true, false, false, [], <<"test">>),
[{_, _} = rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, Name), true, false,
                                  [{<<"x-queue-type">>, longstr, <<"classic">>}], none, <<"test">>)
 || Name <- [<<"caf\xE9">>, <<"l'\xE9t\xE9 \"$1\"">>]],
ok = rabbit_binding:add({binding, rabbit_misc:r(<<"/">>, exchange, <<"amq.fanout">>), <<>>,
                         rabbit_misc:r(<<"/">>, queue, <<"caf\xE9">>), []}, <<"test">>)
"""
_LIST_QUEUES = "[binary:encode_hex(Name) || {_, _, _, Name} <- rabbit_amqqueue:list_names()]"
_REPLICATED = b"caf\xe9".hex().upper()


@pytest.fixture(scope="module")
def voters(tmp_path_factory):
    with run_voters(tmp_path_factory.mktemp("voters")) as regions:
        for voter in regions.values():
            wait_until(lambda voter=voter: voter.fetch_state().get("automatic", {}).get("armed"))
        yield regions


@pytest.fixture
def outputs(voters, monkeypatch):
    """The stack's outputs, by which the commands reach the bare brokers without a port-forward."""

    def connect_https(cluster, _namespace, _pod, port, *_, **__):
        (voter,) = (item for item in voters.values() if item.kubernetes.url == cluster.server)
        return voter.connect_https("agent" if port == agent.PORT else "management")

    monkeypatch.setattr(agent, "connect_https", connect_https)
    monkeypatch.setattr(rabbitmq, "connect_https", connect_https)
    exported = {}
    record(lambda: pulumi.Output.from_input(build(SETTINGS).exports()).apply(exported.update))
    recorded = parse_outputs("dev", exported)
    regions = {
        name: replace(region, context="test", kubeconfig=voters[name].kubernetes.kubeconfig())
        for name, region in recorded.regions.items()
    }
    return replace(recorded, regions=regions, operators={}, users={})


@pytest.fixture
def roles(voters):
    """The primary and its standby, both of which have such names."""
    members = {voters["east"], voters["west"]}
    (primary,) = wait_until(lambda: [item for item in members if item.fetch_page("/primary")])
    (standby,) = members - {primary}
    wait_until(lambda: standby.fetch_state()["role"]["primary"] == primary.name)
    primary.evaluate(_DECLARE)
    wait_until(lambda: _REPLICATED in standby.evaluate(_LIST_QUEUES))
    wait_until(
        lambda: "xE9t" in str(standby.fetch_state().get("inventories", {}).get(primary.name))
    )
    return primary, standby


def publish_and_replicate(primary, standby):
    def has_caught_up():
        replica = standby.fetch_state()["replication"]["replicas"].get(primary.name, {})
        until = replica.get("complete_until")
        return isinstance(until, int) and until > published

    primary.publish("", [b"odd"], "amq.fanout")
    primary.publish("orders", [b"order"])
    published = now_ms()
    wait_until(has_caught_up, standby.fetch_state)


def test_the_pages_that_prometheus_scrapes_stay_utf8(roles):
    primary, _ = roles
    wait_until(lambda: r"\\xE9t\\xE9" in primary.fetch_page("/metrics"))
    assert "rabbitmq_queues" in primary.fetch_page("/metrics", "prometheus")
    query = urlencode({"family": "queue_coarse_metrics", "queue": UTF8_PATTERN})
    assert 'queue="orders"' in primary.fetch_page(f"/metrics/detailed?{query}", "prometheus")


def test_the_other_queues_are_listed(roles, outputs):
    primary, _ = roles
    primary.declare("café €🐇")
    with LiveRegion(outputs, primary.name, Path()).management() as management:
        with pytest.raises(rabbitmq.ManagementError, match="500"):
            management.get("/api/queues")
        assert {"orders", "café €🐇"} <= {item["name"] for item in list_readable_queues(management)}


def test_the_topology_job_applies_its_document(roles):
    _, standby = roles
    standby.evaluate('rabbit_auth_backend_internal:delete_user(<<"monitoring">>, <<"test">>)')
    standby.run_job()
    assert standby.get("users", "monitoring")


def test_a_failover_by_vote_delivers_the_messages(voters, roles):
    primary, standby = roles
    publish_and_replicate(primary, standby)
    networks = [item.networks[primary.name] for item in voters.values() if item is not primary]
    networks += primary.networks.values()
    for network in networks:
        network.cut()
    try:
        wait_until(lambda: standby.fetch_page("/primary"), standby.fetch_state)
        assert standby.consume("orders", 1) == [b"order"]
    finally:
        for network in networks:
            network.heal()


def test_a_failover_by_command_delivers_the_messages(roles, outputs):
    primary, standby = roles
    publish_and_replicate(primary, standby)
    failover = Failover(outputs, standby.name, primary.name, Path(), ())
    failover.plan(failover.run_preflight(None), 0, order=False).run(print, print)
    assert standby.consume("orders", 1) == [b"order"]


def test_the_commands_that_status_prints_delete_the_names(roles, outputs):
    def query_status(voter):
        return query_region(voter.name, outputs, Path()).region

    def list_commands(voter):
        problems = query_status(voter).problems
        return [text.partition(" -c rabbitmq -- ")[2] for text in problems if "UTF-8" in text]

    wait_for_value(lambda: len(list_commands(roles[0])), 3)
    assert query_status(roles[0]).version
    for voter in roles:
        for command in list_commands(voter):
            voter.broker.run_commands(command)
        wait_for_value(lambda voter=voter: list_commands(voter), [])
        assert query_status(voter).compared
