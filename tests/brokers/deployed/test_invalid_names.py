"""Names that are not UTF-8 stop neither the agents nor the commands."""

import base64
from pathlib import Path
from urllib.parse import urlencode

import pytest

from tests.brokers.deployed.voters import find_roles, wait_until_replicated
from tests.brokers.waiting import wait_for_value, wait_until
from warren.clients.erlang_terms import MEDIA_TYPE, decode_terms
from warren.clients.stack.region import LiveRegion, list_queues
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
                         rabbit_misc:r(<<"/">>, queue, <<"caf\xE9">>), []}, <<"test">>),
ok = rabbit_binding:add({binding, rabbit_misc:r(<<"/">>, exchange, <<"amq.direct">>), <<"cl\xE9">>,
                         rabbit_misc:r(<<"/">>, queue, <<"orders">>), []}, <<"test">>)
"""
_LIST_QUEUES = "[binary:encode_hex(Name) || {_, _, _, Name} <- rabbit_amqqueue:list_names()]"
_REPLICATED = b"caf\xe9".hex().upper()


@pytest.fixture
def roles(voters):
    """The primary and its standby, both of which have such names."""
    primary, standby = find_roles(voters)
    primary.evaluate(_DECLARE)
    wait_until(lambda: _REPLICATED in standby.evaluate(_LIST_QUEUES))
    wait_until(
        lambda: "xE9t" in str(standby.fetch_state().get("inventories", {}).get(primary.name))
    )
    return primary, standby


def publish_and_replicate(primary, standby):
    primary.publish("", [b"odd"], "amq.fanout")
    primary.publish("orders", [b"order"])
    wait_until_replicated(primary, standby)


def test_the_pages_that_prometheus_scrapes_stay_utf8(roles):
    primary, _ = roles
    wait_until(lambda: r"\\xE9t\\xE9" in primary.fetch_page("/metrics"))
    assert "rabbitmq_queues" in primary.fetch_page("/metrics", "prometheus")
    query = urlencode({"family": "queue_coarse_metrics", "queue": UTF8_PATTERN})
    assert 'queue="orders"' in primary.fetch_page(f"/metrics/detailed?{query}", "prometheus")


def test_the_commands_list_the_queues_on_which_rabbitmqs_json_fails(roles, outputs):
    primary, _ = roles
    primary.declare("café €🐇")
    assert primary.request("GET", "queues")[0] == 500
    with LiveRegion(outputs, primary.name, Path()).management() as management:
        names = {item["name"] for item in list_queues(management)}
    assert {"orders", "café €🐇", r"caf\xE9"} <= names


@pytest.mark.parametrize("kind", ["definitions", "bindings", "users", "parameters"])
def test_both_readers_of_terms_agree_with_rabbitmqs_json(voters, kind):
    witness = voters["north"]
    login = base64.b64encode(b"admin:admin").decode()
    with witness.connect_https("management") as pool:
        headers = {"Authorization": f"Basic {login}", "Accept": MEDIA_TYPE}
        body = pool.request("GET", f"/api/{kind}", headers=headers).data
    read = "Body = binary:decode_hex(Hex), "
    encode = "rabbit_json:encode(rabbit_mgmt_format:prepare_for_encoding(binary_to_term(Body)))"
    expected = witness.evaluate(f"{read} json:decode({encode})", Hex=body.hex())
    assert decode_terms(body) == expected
    assert (
        witness.evaluate(f"{read} warren_topology_terms:decode(Body)", Hex=body.hex()) == expected
    )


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
    failover.plan(failover.run_preflight(None), order=False).run(print)
    assert standby.consume("orders", 1) == [b"order"]


def test_the_commands_that_status_prints_delete_the_names(roles, outputs):
    def query_status(voter):
        return query_region(voter.name, outputs, Path()).region

    def list_commands(voter):
        problems = query_status(voter).problems
        return [text.partition(" -c rabbitmq -- ")[2] for text in problems if "UTF-8" in text]

    wait_for_value(lambda: len(list_commands(roles[0])), 4)
    assert query_status(roles[0]).compared
    for voter in roles:
        for command in list_commands(voter):
            voter.broker.run_commands(command)
        wait_for_value(lambda voter=voter: list_commands(voter), [])
        assert voter.get("definitions")
