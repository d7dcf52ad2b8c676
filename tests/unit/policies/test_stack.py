"""Rules that need the whole stack, each kept and broken; the repository's stacks keep them all."""

import json
from dataclasses import replace

import pytest

from tests.support import stack_files
from tests.support.changes import copy_with_value
from tests.support.registries import register_link_kind_temporarily
from tests.unit.components.link_definitions.made_up_kind import KIND
from tests.unit.policies.cases import workload
from tests.unit.policies.estate import (
    ESTATE,
    LINK,
    LINKED,
    ORDERS,
    OTHERS,
    QUORUM,
    RIGHTS,
    UPSTREAM,
    URI,
    broker,
    budget,
)
from warren import policies
from warren.components.settings.models.links.transports import SHOVEL
from warren.plan.comparison.consequences.limits import DefinitionsPair, describe_policy_change
from warren.policies import RegisteredResource


def definitions(document):
    inputs = {"stringData": {"definitions.json": json.dumps(document)}}
    kind = "kubernetes:core/v1:Secret"
    return RegisteredResource("urn:d", kind, "d", inputs=inputs, secret_paths={"stringData"})


def broken(*resources, production=True):
    return {item.rule for item in policies.find_violations(resources, production)}


WHOLE = (*OTHERS, definitions(ESTATE))
BARE = broker("use1", protect=False)
FIGURES = broker("prometheus", protect=False)
FIGURES.inputs["metadata"]["labels"] = {"app.kubernetes.io/component": "monitoring"}


def test_complete_stack_violates_no_rule() -> None:
    assert broken(*WHOLE) == set()


@pytest.mark.parametrize(
    ("rule", "resources", "production", "elsewhere"),
    [
        ("standby-in-production", [broker("use1"), budget()], True, False),
        (
            "standby-in-production",
            [*OTHERS, definitions({**ESTATE, "parameters": []})],
            True,
            False,
        ),
        ("disruption-budget", OTHERS[:2], True, True),
        ("disruption-budget", [broker("use1"), budget("other")], True, True),
        (
            "disruption-budget",
            [broker("a", copy_with_value(workload(), "spec.replicas", 1))],
            False,
            False,
        ),
        ("stateful-protected", [BARE, *WHOLE], True, False),
        ("stateful-protected", [FIGURES, *WHOLE], False, False),  # figures alone may be deleted
    ],
)
def test_stack_rules_apply_by_production_flag(rule, resources, production, elsewhere):
    assert (rule in broken(*resources)) is production
    assert (rule in broken(*resources, production=False)) is elsewhere


OUTBOUND_QUEUE = {**LINKED, "queues": [{"vhost": "v", "name": "warren.tee.weu.orders"}]}
OUTBOUND_PATTERN = r"^(warren\.tee\.weu\.(orders))$"
BOUND = {"vhost": "v", "pattern": "", "definition": {"max-length-bytes": 1000}}
WAITING = "^federation: x -> w( [AB])?$"
NINE = {"max-connections": 9, "max-channels": 9, "max-queues": 9}
LIMITED = {
    "vhosts": [{"name": "shop"}],
    "users": [{"name": "producer", "limits": NINE}],
    "parameters": [{"component": "vhost-limits", "vhost": "shop", "value": NINE}],
}
KEPT = {
    "links-only-carry": ORDERS,
    "upstream-safe": ESTATE,
    "queues-replicated": ESTATE,
    "limits": LIMITED,
    "outbound queues": {**OUTBOUND_QUEUE, "policies": [{**BOUND, "pattern": OUTBOUND_PATTERN}]},
    "backlogs": {
        "users": [LINK],
        "permissions": [{**RIGHTS, "configure": WAITING}],
        "policies": [{**BOUND, "pattern": "^federation: x -> w$"}],
    },
}
OF = dict.fromkeys(("outbound queues", "backlogs"), "backlog-bounded")


@pytest.mark.parametrize(
    ("kept", "path", "values"),
    [
        # RabbitMQ's permissions do not tell a queue from an exchange of its name.
        *(
            ("links-only-carry", f"permissions.0.{right}", ["^(x|orders)$", ".*", "order"])
            for right in ("configure", "write", "read")
        ),
        ("upstream-safe", "parameters.0.value.queue-type", ["classic"]),
        ("upstream-safe", "parameters.0.value.resource-cleanup-mode", ["default"]),
        ("upstream-safe", "parameters.0.value.ack-mode", ["no-ack"]),
        (
            "upstream-safe",
            "parameters.0.value.uri",
            [
                "amqp://198.51.100.1:5672/orders",
                "amqps://198.51.100.1:5671/orders?verify=verify_none",
                [f"amqps://user:word@{URI.removeprefix('amqps://')}"],
            ],
        ),
        ("queues-replicated", "queues.0.arguments.x-queue-type", ["classic"]),
        ("limits", "parameters", [[]]),
        ("limits", "users.0", [{"name": "producer"}, {"name": "p", "limits": {"max-channels": 9}}]),
        *((kept, "policies.0.vhost", ["other"]) for kept in OF),
        *((kept, "policies.0.pattern", ["^orders$"]) for kept in OF),
        *((kept, "policies.0.definition", [{"message-ttl": 1000}]) for kept in OF),
        *((kept, "policies", [[]]) for kept in OF),
    ],
)
def test_unsafe_definitions_violate_their_rule(kept, path, values):
    rule = OF.get(kept, kept)
    assert rule not in broken(*OTHERS, definitions(KEPT[kept]))
    everywhere = rule in ("links-only-carry", "upstream-safe")
    for value in values:
        document = definitions(copy_with_value(KEPT[kept], path, value))
        assert rule in broken(*OTHERS, document)
        assert (rule in broken(*OTHERS, document, production=False)) is everywhere


@pytest.mark.parametrize(
    ("document", "changes", "kept"),
    [
        (ORDERS, {"users.0.password_hash": "kI3GCqW5"}, True),  # an application's own user
        (ORDERS, {"users.0.name": "pump", "permissions.0.user": "pump"}, True),  # by a certificate
        (ORDERS, {"queues.0.vhost": "other"}, True),
        # A link's user reads what is kept for its own region.
        (OUTBOUND_QUEUE, {"permissions.0.read": OUTBOUND_PATTERN}, True),
        (OUTBOUND_QUEUE, {"permissions.0.write": OUTBOUND_PATTERN}, False),
        (OUTBOUND_QUEUE, {"permissions.0.configure": OUTBOUND_PATTERN}, False),
        *(
            (
                OUTBOUND_QUEUE,
                {
                    "users.0.name": name,
                    "permissions.0.user": name,
                    "permissions.0.read": OUTBOUND_PATTERN,
                },
                False,
            )
            for name in ("link:use1.ane1:1", "link")
        ),
    ],
)
def test_link_user_may_only_carry_messages(document, changes, kept):
    if document is ORDERS:
        changes = {"permissions.0.read": ".*", **changes}
    for path, value in changes.items():
        document = copy_with_value(document, path, value)
    assert ("links-only-carry" not in broken(definitions(document))) is kept


def test_stream_satisfies_the_replication_rule() -> None:
    stream = copy_with_value(ESTATE, "queues.0.arguments.x-queue-type", "stream")
    assert "queues-replicated" not in broken(*OTHERS, definitions(stream))


def test_queue_named_like_a_linked_exchange_violates_no_policy() -> None:
    """The settings refuse it, unless the queue has `exposed_to_links`."""
    named = [{"vhost": "v", "name": "orders"}]
    content = copy_with_value(LINKED, "permissions.0.read", "^(orders)$")
    found = policies.find_violations(
        [definitions({**content, "exchanges": named, "queues": named})], False
    )
    assert found == []


@pytest.mark.parametrize("name", stack_files.FILES)
def test_repository_stacks_violate_no_rule_with_known_values(name: str) -> None:
    """Before that, `tests/unit/rendered` looks at them."""
    recording = stack_files.registered(name, preview=False)
    resources = [
        RegisteredResource(x.urn, x.type, x.name, x.parent, x.inputs, x.protect, set(x.secrets))
        for x in recording.resources
    ]
    assert len(resources) > 50
    assert policies.find_violations(resources, stack_files.settings(name).production) == []


PIGEON = replace(
    KIND,
    transports=(replace(SHOVEL, component="pigeon"),),
    policy_keys=("pigeon-set",),
    declared_prefixes=("warren.loft.",),
    readable_prefixes=("warren.loft.",),
)
"""A kind that nobody has. Rules and comparison learn of it from its entry."""
LOFT = "warren.loft.b.x"


def flown(**value):
    limits = {"component": "vhost-limits", "vhost": "v", "value": NINE}
    return {
        "parameters": [{"component": "pigeon", "name": "p", "value": value}, limits],
        "vhosts": [{"name": "v"}],
        "users": [{"name": "link:a.b:1", "limits": NINE}],
        "permissions": [{**RIGHTS, "user": "link:a.b:1", "read": f"^{LOFT}$"}],
        "policies": [{**BOUND, "pattern": f"^{LOFT}$"}],
        "queues": [{"name": LOFT, "vhost": "v", "arguments": QUORUM}],
    }


def test_link_rules_apply_to_a_registered_kind() -> None:
    def found(document):
        return broken(*OTHERS, definitions(document))

    safe, unsafe = flown(**{"src-uri": URI}), flown(**{"src-uri": "amqp://a", "ack-mode": "no-ack"})
    assert found(safe) == {"standby-in-production", "links-only-carry"}
    with register_link_kind_temporarily(PIGEON):
        assert found(safe) == set()
        assert found(unsafe) == {"upstream-safe"}
        assert found({**safe, "policies": []}) == {"backlog-bounded"}


def test_removed_policy_of_a_registered_link_kind_is_a_danger() -> None:
    def gone():
        carried = {
            "vhost": "v",
            "name": "p",
            "apply-to": "all",
            "pattern": "x",
            "definition": {"pigeon-set": "all"},
        }
        return [
            item.text
            for item in describe_policy_change("v/p", carried, {}, DefinitionsPair({}, {}))
            if item.is_dangerous
        ]

    assert gone() == []
    with register_link_kind_temporarily(PIGEON):
        (told,) = gone()
    assert "linked what matches 'x'" in told


DIALLED = "amqps://a/v?certfile=/etc/rabbitmq-links/a.b.1.crt&verify=verify_peer"
QUEUES = {"uri": [DIALLED], "consumer-tag": "warren.b"}


def taking(vhost="v", uri=DIALLED, queue="work"):
    value = {"src-uri": uri, "src-queue": queue}
    return {"parameters": [{"component": "shovel", "name": "s", "vhost": vhost, "value": value}]}


def federating(pattern, to):
    upstream = {"component": "federation-upstream", "name": "a.queues", "vhost": "v"}
    members = {"component": "federation-upstream-set", "name": "s", "vhost": "v"}
    policy = {"vhost": "v", "pattern": pattern, "apply-to": to}
    return {
        "parameters": [
            {**upstream, "value": QUEUES},
            {**members, "value": [{"upstream": "a.queues"}]},
        ],
        "policies": [{**policy, "definition": {"federation-upstream-set": "s"}}],
    }


@pytest.mark.parametrize(
    ("downstream", "intended"),
    [
        ({}, False),
        (taking(), True),
        (taking(queue="wor"), False),
        (taking(uri=URI), False),
        (taking("other"), False),
        (federating("^work$", "queues"), True),
        (federating("^other$", "queues"), False),
        (federating("^work$", "exchanges"), False),
    ],
)
def test_a_links_user_may_read_a_queue_that_its_region_is_declared_to_consume(downstream, intended):
    """In region a, where the user of b's links may read the application's queue."""
    queue = {"name": "work", "vhost": "v", "arguments": QUORUM}
    upstream = {**flown(**{"src-uri": URI}), "queues": [queue], "policies": []}
    upstream = copy_with_value(upstream, "permissions.0.read", "^work$")
    found = broken(*OTHERS, definitions(upstream), definitions(downstream))
    assert ("links-only-carry" in found) is not intended


@pytest.mark.parametrize(
    ("more", "safe"), [({}, True), ({"ack-mode": "no-ack"}, False), ({"uri": "amqp://a"}, False)]
)
def test_queue_upstream_needs_no_backlog_bound(more, safe):
    parameter = {**UPSTREAM, "vhost": "v", "name": "a.queues", "value": {**QUEUES, **more}}
    assert ("upstream-safe" not in broken(definitions({"parameters": [parameter]}))) is safe
