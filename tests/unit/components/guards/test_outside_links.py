"""Each rule, default and alert of the links between regions holds with a broker outside, or can't."""

import json
import re

import pytest
import yaml

from tests.releases import COMMITS
from tests.support.baseline import update_by_baseline
from tests.support.outside_links import (
    FORMS,
    VHOST,
    deploy_by_release,
    federate,
    fetch,
    read_rule_groups,
    send,
    write_program,
)
from tests.support.paths import ROOT
from tests.unit.components.guards.updates import Update, deploy
from warren.components.settings import SettingsError
from warren.components.settings.models.links import FederationLink, ShovelLink
from warren.components.settings.rules import validate
from warren.components.shared.document_compression import unpacked
from warren.components.state.deployed import DeployedState
from warren.values import reveal_secrets

in_both_forms = pytest.mark.parametrize("form", FORMS)

COPY = send(source_exchange="jobs", destination_queue="inbox")
MOVE = send(source_queue="work", destination_queue="inbox")
MIRROR = {"source_exchange": "orders", "destination_exchange": "orders"}
LOOP = {"out": send(**MIRROR), "in": fetch(**MIRROR)}
BOTH = {"out": COPY, "in": federate()}
DEFAULT_BACKLOG_BYTES = (20 * 2**30 - 2 * 10**9) // 8
"""An eighth of the default disk above its `disk_free_limit`."""
PAIR = {"primary": "east", "standby": ["west"]}


def with_exchange(name="x", **keys):
    return {"vhost": {"exchanges": VHOST["exchanges"] | {name: {"type": "topic", **keys}}}}


COPY_OF_X = {"out": send(source_exchange="x", destination_queue="inbox")}
READS_ALL = {"app": {"role": "application", "permissions": {"/": {"read": ".*"}}}}
REFUSALS = {
    "validate_link_routes": [
        ("an endless loop", LOOP, {}),
        ("an endless loop", {"out": send(**MIRROR), "in": federate()}, {}),
        ("delivered twice", {"a": fetch(**MIRROR), "b": federate()}, {}),
        ("both consume queue 'work'", {"a": MOVE, "b": MOVE}, {}),
    ],
    "validate_links": [
        ("direct exchange without bindings", COPY_OF_X, with_exchange(type="direct")),
        ("take messages away", COPY_OF_X, with_exchange(type="x-consistent-hash")),
        ("would copy nothing", {"in": fetch(source_exchange="jobs", destination_queue="work")}, {}),
        (
            "is internal",
            {"in": fetch(source_queue="theirs", destination_exchange="x")},
            with_exchange(internal=True),
        ),
    ],
    "validate_name_lengths": [
        ("AMQP allows 255", {"in": federate("^xx")}, with_exchange("x" * 230))
    ],
    "find_auto_delete_ends": [("may delete it", COPY_OF_X, with_exchange(auto_delete=True))],
    "find_ends_missing_in_region": [
        ("not in all regions", COPY_OF_X, with_exchange(regions=["east"]) | {"roles": PAIR})
    ],
    "find_patterns_matching_link_queues": [("also matches", {"out": COPY}, {"users": READS_ALL})],
    "validate_queue_limits": [
        ("that links need", {"out": COPY}, {"vhost": {"limits": {"max_queues": 1}}})
    ],
}
RULES_THAT_CANNOT_APPLY = {
    "validate_link_names": "the link has no certificate of ours, and its name is a key or a URN",
    "validate_link_generations": "the link has no certificate of ours",
    "find_unreachable_upstreams": "the broker outside never connects to ours",
    "validate_primary_links": "the far end can't become primary, and there is no delete_after",
    "find_overriding_policies": "a stack file federates by the user's own policy; for link objects see below",
}
DEFAULTS_THAT_CANNOT_APPLY = {
    "heartbeat": "is a setting of the broker outside, for all links with it",
    "delete_after": "the shovel never ends",
}
ALERTS_THAT_CANNOT_APPLY = {
    "RegionUnreachable": "needs the heartbeats of an agent there",
    "LinkSilent": "needs the heartbeats of an agent there",
    "ClocksDiffer": "needs the heartbeats of an agent there",
    "ReplicaFailing": "is about a standby",
    "RegionRewound": "is about a standby",
    "RestoreDroppedMessages": "is about a standby",
}


def list_objects(update, section, region="east"):
    documents = DeployedState(reveal_secrets(update.outputs)).documents
    own = [document for instance, document in documents if instance.endswith(region)]
    return [item for document in own for item in document.get(section, ())]


def find_parameter(update, name):
    parameters = list_objects(update, "parameters")
    return next(item for item in parameters if item["name"] in (name, f"warren.external.{name}"))


def list_warnings(update, text):
    return [warning for warning in update.warnings if text in warning]


def test_no_rule_of_links_is_undecided():
    rules = [*validate._RULES, *validate._RULES_OF_ALL_LINKS]
    of_links = {rule.__name__ for rule in rules if "link" in rule.__module__ + rule.__name__}
    assert of_links <= {*REFUSALS, *RULES_THAT_CANNOT_APPLY}


@in_both_forms
@pytest.mark.parametrize(
    ("text", "links", "more"),
    [pytest.param(*case, id=case[0]) for cases in REFUSALS.values() for case in cases],
)
def test_a_new_link_that_breaks_a_rule_is_refused(form, text, links, more):
    with pytest.raises(SettingsError, match=text) as refusal:
        Update().run(write_program(form, links, **more), dry_run=True)
    assert "links[" not in str(refusal.value)


def test_a_policy_that_the_federation_would_override_is_refused():
    policy = {
        "pattern": "^orders$",
        "apply_to": "exchanges",
        "definition": {"alternate-exchange": "jobs"},
    }
    with pytest.raises(SettingsError, match="only one policy applies"):
        Update().run(write_program("components", BOTH, vhost={"policies": {"p": policy}}))


@pytest.mark.parametrize("order", [list, reversed])
def test_a_loop_through_two_clusters_and_a_broker_with_two_names_is_refused(order):
    start = f"""
east = cluster("east", on("east"))
asia = cluster("asia", on("asia"), authority=east.authority)
shop = mq.VirtualHost("shop", clusters=[east, asia], **{VHOST})
a, b = (mq.ExternalBroker(name, url="amqps://u:p@mq.hosted.example/v") for name in "ab")
"""
    lines = [
        f'mq.ShovelLink("out", source=asia, target=a, vhost=shop, mode="copy", **{MIRROR})',
        'mq.FederationLink("in", source=b, target=east, vhost=shop, exchanges="^orders$")',
        'mq.FederationLink("own", source=east, target=asia, vhost=shop, exchanges="^orders$")',
    ]
    with pytest.raises(SettingsError, match="by link 'in', link 'own'"):
        Update().run(start + "\n".join(order(lines)), dry_run=True)


def test_shovels_of_different_routing_keys_are_no_loop():
    links = {
        "out": send(source_routing_key="ours", **MIRROR),
        "in": fetch(source_routing_key="theirs", **MIRROR),
    }
    bindings = list_objects(deploy(write_program("stack file", links)), "bindings")
    assert [item["routing_key"] for item in bindings if ".tee." in item["destination"]] == ["ours"]


@in_both_forms
@pytest.mark.parametrize("shared", [False, True])
def test_a_queue_with_other_consumers_is_warned_of(form, shared):
    """It is not refused, since the example of 0.8.0 has such a shovel."""
    links = {"out": send(**MOVE[1], shared=shared)}
    update = deploy(write_program(form, links, users={"worker": {"role": "consumer"}}))
    assert len(list_warnings(update, "worker may also consume")) == (0 if shared else 1)


@in_both_forms
def test_the_defaults_are_those_of_links_between_regions(form):
    update = deploy(write_program(form, BOTH))
    upstream = find_parameter(update, "in")["value"]
    shovel = find_parameter(update, "out")["value"]
    policies = {item["name"]: item["definition"] for item in list_objects(update, "policies")}
    limits = policies[shovel["src-queue"]]
    found = {
        "prefetch": {upstream["prefetch-count"], shovel["src-prefetch-count"]},
        "ack_mode": {value["ack-mode"] for value in (upstream, shovel)},
        "reconnect_delay": {f"{value['reconnect-delay']}s" for value in (upstream, shovel)},
        "message_ttl": {value.get("message-ttl") for value in (upstream, limits)},
        "overflow": {limits["overflow"]},
        "max_hops": {upstream["max-hops"]},
    }
    fields = FederationLink.model_fields | ShovelLink.model_fields
    others = {
        "kind",
        "vhost",
        "shared",
        "max_backlog",
        "on_restart",
        "follow_primary",
        *DEFAULTS_THAT_CANNOT_APPLY,
    }
    optional = {key for key, field in fields.items() if not field.is_required()}
    assert found == {key: {fields[key].default} for key in optional - others}
    assert limits["max-length-bytes"] == DEFAULT_BACKLOG_BYTES
    assert (upstream["queue-type"], upstream["resource-cleanup-mode"]) == ("quorum", "never")


@in_both_forms
def test_each_alert_of_links_watches_a_link_outside(form):
    update = deploy(write_program(form, BOTH))
    rules = [rule for group in read_rule_groups(update) for rule in group["rules"]]
    source = yaml.safe_load((ROOT / "components/prometheus/alerts/links.yaml").read_text())
    alerts = set(re.findall(r'"alert": "(\w+)"', json.dumps(source)))
    assert alerts - {rule.get("alert") for rule in rules} == set(ALERTS_THAT_CANNOT_APPLY)
    measured = [
        link
        for outputs in reveal_secrets(update.outputs).values()
        if outputs.get("metadata", {}).get("name") == "rabbitmq-warden-orders"
        for file, text in outputs["data"].items()
        if file.endswith(".json")
        for link in json.loads(unpacked(text))["links"]
        if link["backlog"] and link["feeds"]
    ]
    (vanished,) = (rule for rule in rules if rule.get("alert") == "LinkVanished")
    assert re.findall('link="(.+?)"', vanished["expr"]) == [link["name"] for link in measured]


@in_both_forms
def test_a_copy_of_a_direct_exchange_has_its_keys_and_a_replicated_backlog(form):
    update = deploy(write_program(form, BOTH, roles=PAIR))
    shovel = find_parameter(update, "out")
    queue = shovel["value"]["src-queue"]
    assert shovel["component"] == "warren-primary-shovel"
    for region in ("east", "west"):
        bindings = list_objects(update, "bindings", region)
        assert [item["routing_key"] for item in bindings if item["destination"] == queue] == ["new"]
        values = {x["name"]: x["value"] for x in list_objects(update, "global_parameters", region)}
        patterns = json.loads(values["warren_replication"]).get("linked", {}).get("/", [])
        patterns += [json.loads(entry)[1] for entry in values.get("warren_linked", ())]
        assert [bool(re.search(pattern, queue)) for pattern in patterns] == [True]


@in_both_forms
def test_a_deployed_federation_keeps_the_arguments_of_its_queue(form):
    first = write_program(form, {"in": federate(message_ttl=None, expires="7d")}, remote="tenant")
    second = write_program(
        form, {"in": federate(message_ttl="1h", expires="168h")}, remote="tenant"
    )
    upstream = find_parameter(deploy(first, second), "in")["value"]
    assert (upstream.get("message-ttl"), upstream["expires"]) == (None, 604_800_000)
    (warning,) = list_warnings(deploy(first, second), "broker outside")
    assert re.search("Write message_ttl(: null|=None)", warning)
    assert list_warnings(deploy(first, second, first), "broker outside") == []
    (left,) = list_warnings(deploy(first, write_program(form, {})), "leaves the queue")
    assert re.search("'federation: orders -> warren-dev-.*east:/:orders'.* after 7 days", left)


@in_both_forms
def test_a_released_loop_blocks_no_update_and_keeps_its_parameters(form):
    links = LOOP | {"jobs": federate("^jobs$")}
    released = links | {"in": ("fetch", MIRROR)}  # without `on_restart`
    before = deploy_by_release(COMMITS["0.8.0"], write_program(form, released, roles=PAIR))
    stepped = update_by_baseline(before, write_program(form, released, roles=PAIR))
    after = stepped.prepare_next().run(write_program(form, links, roles=PAIR))
    assert list_warnings(after, "an endless loop")
    assert list_warnings(after, "add the same shovel under another name")
    for name in links:
        assert find_parameter(after, name) == find_parameter(before, name)
    with pytest.raises(SettingsError, match="both consume"):
        after.prepare_next().run(write_program(form, links | {"a": MOVE, "b": MOVE}, roles=PAIR))

    beside = {"out": LOOP["out"], "queued": LOOP["out"]}
    last = after.prepare_next().run(write_program(form, beside, roles=PAIR))
    assert "src-queue" in find_parameter(last, "queued")["value"]
    assert len(list_warnings(last, "FILLS THAT BROKER'S DISK")) == 2


@in_both_forms
def test_an_undeployed_loop_does_not_stop_a_failover(form):
    roles = {"primary": "west", "standby": ["east"], "lost": ["east"], "epoch": 2}
    links = {"a": send(**MIRROR), "b": fetch(**MIRROR)}
    update = deploy(write_program(form, BOTH, roles=PAIR), write_program(form, links, roles=roles))
    assert list_warnings(update, "an endless loop")
    assert list_warnings(update, "leaves the queue") == []
