"""What each kind of link adds to the definitions of both regions, whole (`links.yaml`), and what is watched
of it."""

import json
import re
from pathlib import Path

import pytest
import yaml

from tests.unit.components.link_definitions.estate import estate, link
from warren.components.link_definitions import build_link_definitions, describe_link_monitoring
from warren.components.link_definitions.parameters import local_uri
from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs
from warren.components.topology.definitions import build_definitions
from warren.observe.status.drift import MEMORY, find_drift
from warren.observe.status.links import assess_link

SHOP = {
    "exchanges": {"orders": {}, "audit": {"type": "direct"}},
    "queues": {"work": {"max_length": 5}, "bills": {}, "log": {"type": "stream"}},
    "bindings": [
        {"exchange": "audit", "queue": queue, "routing_key": "a"} for queue in ("work", "bills")
    ],
}
ESTATE = estate(SHOP)
MOVED = {"mode": "move", "source": {"queue": "work"}, "destination": {"queue": "work"}}
COPIED = {"mode": "copy", "source": {"exchange": "orders"}, "destination": {"exchange": "orders"}}
STREAM = {
    "mode": "copy",
    "source": {"queue": "log", "offset": "2h"},
    "destination": MOVED["source"],
}
LINKS = {
    "federation": link(),
    "federation with a bound of its own": link(max_backlog="500M", message_ttl="7d"),
    "queue federation": link(kind="queues", queues="^work$"),
    "shovel that moves": link(kind="shovel", name="s", prefetch=7, delete_after=3, **MOVED),
    "shovel that copies": link(
        kind="shovel", name="s", message_ttl="1h", max_backlog="5M", overflow="drop-head", **COPIED
    ),
    "shovel from a stream": link(kind="shovel", name="s", **STREAM),
}
WANTED = yaml.safe_load(Path(__file__).with_name("links.yaml").read_text("utf-8"))
TLS = "/etc/rabbitmq-links"
HOW = {f"cacertfile={TLS}/ca.crt", f"certfile={TLS}/east.west.1.crt", "verify=verify_peer"}
HOW |= {f"keyfile={TLS}/east.west.1.key", "auth_mechanism=external"}
HOW |= {"server_name_indication=east.rabbit.lab"}
SHOVEL = WANTED["every shovel"]


def list_definitions(found):
    """Definitions by their names, without what all have in common."""
    for user in found.users:
        assert (user["password_hash"], user["tags"]) == ("", [])
        assert user["limits"]["max-channels"] == 4 * user["limits"]["max-connections"]
        yield f"connections of {user['name']}", user["limits"]["max-connections"]
    for item in found.permissions:
        yield f"rights of {item['user']}", [item[key] for key in ("configure", "write", "read")]
    for item in found.exchanges:
        assert (item["durable"], item["internal"]) == (True, False)
        yield f"exchange {item['name']}", item["type"]
    for item in found.queues:
        assert (item["durable"], item["auto_delete"]) == (True, False)
        yield f"queue {item['name']}", item["arguments"]
    for item in found.bindings:
        assert (item["destination_type"], item["arguments"]) == ("queue", {})
        yield f"{item['source']} to {item['destination']}", item["routing_key"]
    for item in found.parameters:
        value = item["value"]
        if isinstance(value, dict):
            value = {key: x for key, x in value.items() if key not in ("uri", "src-uri")}
        if item["component"] == "shovel":
            value = {key: x for key, x in value.items() if SHOVEL.get(key) != x}
            assert value.keys() | SHOVEL.keys() <= item["value"].keys()
        yield f"{item['component']} {item['name']}", value
    for item in found.policies:
        assert item["priority"] >= 100
        if item["name"] != UNFETCHED_POLICY:
            yield f"{item['name']} of {item['apply-to']} {item['pattern']}", item["definition"]
    for item in found.queue_policies:
        yield f"policy of queue {item.queue}", item.definition


@pytest.mark.parametrize("region", ["east", "west"])
@pytest.mark.parametrize("kind", LINKS)
def test_each_kind_adds_exactly_its_definitions(kind: str, region: str) -> None:
    found = build_link_definitions(region, [LINKS[kind]], ESTATE)
    assert dict(list_definitions(found)) == WANTED[kind].get(region, {})
    for value in (item["value"] for item in found.parameters if isinstance(item["value"], dict)):
        host, _, options = value.get("uri", value.get("src-uri")).partition("?")
        assert host == "amqps://10.0.0.1:5671/shop"
        assert set(options.split("&")) > HOW


def test_federations_share_policies_and_heartbeats_take_one_hop() -> None:
    links = [link(), link("north", "west"), link("west", "east", max_hops=3)]
    for region, sources in (("west", ["east", "north"]), ("east", ["west"]), ("north", [])):
        found = dict(list_definitions(build_link_definitions(region, links, ESTATE)))
        members = found.get("federation-upstream-set warren.heartbeat", [])
        assert [member["upstream"] for member in members] == sources
        # The link's own max_hops would bring the beats of others by it, and its lag would be theirs.
        assert all(member["max-hops"] == 1 for member in members)


def test_watch_matches_the_declared_heartbeat_exchange_and_queue() -> None:
    (beat,) = describe_link_monitoring(link(), ESTATE).beats
    assert (beat.source, beat.target, beat.vhost, beat.stream) == ("east", "west", "shop", False)
    assert f"exchange {beat.exchange}" in WANTED["federation"]["east"]
    assert f"{beat.exchange} to {beat.queue}" in WANTED["federation"]["west"]


def test_a_federated_queue_keeps_its_one_policy_which_names_its_upstreams() -> None:
    links = [LINKS["queue federation"], link("north", "west", "queues", queues="^(work|bills)$")]
    found = build_link_definitions("west", links, ESTATE)
    policies = build_definitions(ESTATE.topology, {}, {}, found)["policies"]
    (work,) = (
        item for item in policies if re.search(item["pattern"], "work") and item["priority"] >= 0
    )
    both = "east.queues+north.queues"
    assert work["definition"].items() >= {"max-length": 5, "federation-upstream-set": both}.items()
    sets = dict(list_definitions(found))
    names = [{"upstream": "east.queues"}, {"upstream": "north.queues"}]
    assert sets[f"federation-upstream-set {both}"] == names
    assert sets["federation-upstream-set north.queues"] == names[1:]


def test_a_copied_direct_exchange_is_bound_by_each_key_once() -> None:
    given = {"mode": "copy", "source": {"exchange": "audit"}, "destination": {"queue": "work"}}
    bindings = build_link_definitions(
        "east", [link(kind="shovel", name="s", **given)], ESTATE
    ).bindings
    assert [item["routing_key"] for item in bindings] == ["a"]


def test_shovels_between_one_pair_get_distinct_names() -> None:
    other = {**COPIED, "source": {"exchange": "audit"}}
    links = [LINKS["shovel that copies"], link(kind="shovel", name="other", **other)]
    assert len({link.name for link in links}) == 2
    east = build_link_definitions("east", links, ESTATE)
    assert (len(east.queues), len(east.permissions)) == (2, 1)


def in_force(links, queue):
    """The policy that RabbitMQ would take: the highest priority wins, and a tie is chance."""
    policies = build_link_definitions("east", links, ESTATE).policies
    matching = [item for item in policies if re.search(item["pattern"], queue)]
    top = max(item["priority"] for item in matching)
    (policy,) = (item for item in matching if item["priority"] == top)
    return policy["name"]


@pytest.mark.parametrize(
    ("kind", "queue", "policy"),
    [
        ("federation", "federation: orders -> warren-dev-west", "warren.backlog.west"),
        ("federation", "federation: warren.heartbeat -> warren-dev-west", "warren.heartbeat.west"),
        ("shovel that copies", "warren.tee.west.shovel:s", "warren.tee.west.shovel:s"),
    ],
)
def test_upstream_queue_of_a_removed_link_drops_nothing(kind, queue, policy):
    assert in_force([LINKS[kind]], queue) == policy
    assert in_force([], queue) == UNFETCHED_POLICY
    (left,) = build_link_definitions("east", [], ESTATE).policies
    assert left["definition"] == {"delivery-limit": -1}
    for name in ("orders.work", "federation: orders -> their-cluster", "warren.tee.west.orders"):
        assert not re.search(left["pattern"], name), "a queue of somebody else"


def test_watch_round_trips_through_outputs_of_any_version() -> None:
    """What is watched of a link goes through the stack's outputs, which are JSON."""
    for each in LINKS.values():
        whole = describe_link_monitoring(each, ESTATE)
        written = json.loads(json.dumps(whole.to_data()))
        assert LinkMonitoring.from_data(written) == whole
        # An earlier version wrote no more than this.
        for key in ("feeds", "beats"):
            del written[key]
        for state in written["states"]:
            del state["also_good"]
        old = LinkMonitoring.from_data(written)
        assert (old.things, old.backlog, old.feeds) == (whole.things, whole.backlog, ())
        assert [state.also_good for state in old.states] == [()] * len(whole.states)
    assert describe_link_monitoring(LINKS["shovel from a stream"], ESTATE).backlog == ()


SHOVELS, FEDERATIONS = "/api/shovels", "/api/federation-links"
ENDING = link(kind="shovel", name="s", **MOVED)
RUNS = {"vhost": "shop", "queue": "work", "upstream": "east.queues", "status": "running"}
RUNNING = {"vhost": "shop", "name": "warren.shovel.east.s", "state": "running"}


@pytest.mark.parametrize(
    ("each", "path", "reports", "state", "problems"),
    [
        (LINKS["queue federation"], FEDERATIONS, [RUNS], "running", 0),
        (LINKS["queue federation"], FEDERATIONS, [{**RUNS, "upstream": "east"}], "missing", 1),
        (LINKS["queue federation"], FEDERATIONS, [{**RUNS, "status": "error"}], "error", 1),
        (ENDING, SHOVELS, [RUNNING], "running", 0),
        (ENDING, SHOVELS, [{**RUNNING, "state": "flow"}], "running", 0),
        (ENDING, SHOVELS, [{**RUNNING, "state": "blocked"}], "blocked", 1),
        (ENDING, SHOVELS, [{**RUNNING, "state": "terminated"}], "terminated", 1),
        (ENDING, SHOVELS, [], "missing", 1),
        (LINKS["shovel that moves"], SHOVELS, [], "ended", 0),
    ],
)
def test_link_state_follows_the_regions_report(each, path, reports, state, problems):
    place = (each.name, each.kind, each.from_, each.to, each.vhost)
    spec = LinkOutputs(*place, describe_link_monitoring(each, ESTATE))
    found = assess_link(spec, {("west", path): reports}, {})
    assert (found.state, len(found.problems)) == (state, problems)
    if reports and problems and state != "missing":
        assert found.problems[0].endswith(f": it is {state}")


@pytest.mark.parametrize(("after", "count"), [("never", 1), (3, 0), ("queue-length", 0)])
def test_a_shovel_that_has_ended_is_no_drift(after, count):
    ended = link(kind="shovel", name="s", delete_after=after, **MOVED)
    known = {"vhosts": [{"name": "shop"}]}
    document = {
        **known,
        "parameters": [*build_link_definitions("west", [ended], ESTATE).parameters],
    }
    assert len(find_drift(document, {**known, "global_parameters": [{"name": MEMORY}]})) == count


def test_the_local_uri_escapes_its_vhost() -> None:
    assert (local_uri("/"), local_uri("a.b")) == ("amqp:///%2F", "amqp:///a.b")


def test_a_shovel_keeps_an_empty_routing_key_and_its_ack_mode() -> None:
    keys = MOVED | {
        "destination": {"exchange": "orders", "routing_key": ""},
        "ack_mode": "on-publish",
    }
    shovel = link(kind="shovel", name="s", **keys)
    (parameter,) = build_link_definitions("west", [shovel], ESTATE).parameters
    assert (parameter["value"]["dest-exchange-key"], parameter["value"]["ack-mode"]) == (
        "",
        "on-publish",
    )
