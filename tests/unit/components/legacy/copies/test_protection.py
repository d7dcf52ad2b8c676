"""Each declared queue that standby copies miss is named with its cause, and the remedy protects it."""

import pytest

from tests.support.dev_values import dev, stack_with_shape
from warren.components.legacy.copies.settings import list_caveats
from warren.components.settings import parse
from warren.components.settings.rules.protection import judge_protection
from warren.components.settings.rules.warnings import list_warnings


def stack(queues=(), exchanges=(), bindings=(), copies=None, **sections):
    """The stack `dev`, with the protected queue `orders.work` behind `orders`, and more objects."""
    values = stack_with_shape()
    shop = values["topology"]["vhosts"]["shop"]
    shop["queues"].update(queues)
    shop["exchanges"].update(exchanges)
    shop["bindings"] += [
        {"exchange": source, "queue": queue, "routing_key": "1"} for source, queue in bindings
    ]
    shop.update(sections)
    if copies:
        values["dr"]["copies"] = [{"vhost": "shop", "exchanges": copies}]
    return values


def judge(values):
    settings = parse(values)
    return judge_protection(settings.dr, settings.links, settings.topology)


BOUND = [("orders", "q")]
EXPIRY = {"idle": {"pattern": "^q$", "definition": {"expires": 1000}}}
DEAD = {
    "queues": {"q": {}, "orders.work": {"dead_letter_exchange": "x"}},
    "exchanges": {"x": {}},
    "bindings": [("x", "q")],
}
ALTERNATE = {
    "queues": {"q": {}},
    "exchanges": {"orders": {"alternate_exchange": "x"}, "x": {"internal": True}},
    "bindings": [("x", "q")],
}
OTHER = {"queues": {"q": {}}, "exchanges": {"x": {}}, "bindings": [("x", "q")]}


@pytest.mark.parametrize(
    ("cause", "objects"),
    [
        ("classic", {"queues": {"q": {"type": "classic"}}, "bindings": BOUND}),
        ("stream", {"queues": {"q": {"type": "stream"}}, "bindings": BOUND}),
        ("expires", {"queues": {"q": {"arguments": {"x-expires": 1000}}}, "bindings": BOUND}),
        ("expires", {"queues": {"q": {}}, "bindings": BOUND, "policies": EXPIRY}),
        ("expires", {"queues": {"q": {}}, "bindings": BOUND, "operator_policies": EXPIRY}),
        ("regional", {"queues": {"q": {"regions": ["east"]}}}),
        ("unbound", {"queues": {"q": {}}}),
        ("unbound", {"queues": {"q": {}}, "copies": "^orders$"}),
        ("dead-letter-exchange", DEAD),
        ("alternate-exchange", ALTERNATE),
        ("left-out", {**OTHER, "copies": "^orders$"}),
        (
            "exchange-type",
            {**OTHER, "exchanges": {"x": {"auto_delete": True}}},
        ),
        (
            "dead-letter-key",
            {
                "queues": {
                    "q": {},
                    "orders.work": {"dead_letter_exchange": "", "dead_letter_routing_key": "q"},
                }
            },
        ),
    ],
)
def test_an_unprotected_queue_is_named_with_its_cause(cause, objects):
    judged = judge(stack(**objects))
    (gap,) = judged.gaps
    assert (gap.cause, gap.queues, gap.partial) == (cause, ("q",), False)
    assert judged.protected == {"shop": ["orders.work"]}
    (warning,) = list_warnings(parse(stack(**objects)))
    assert f"the messages of queue 'q' in vhost 'shop': {gap.reason}. {gap.remedy}" in warning


@pytest.mark.parametrize("objects", [DEAD, ALTERNATE, OTHER])
def test_listing_the_exchange_in_dr_copies_protects_its_queue(objects):
    judged = judge(stack(**objects, copies="^(orders|x)$"))
    assert (judged.protected, judged.gaps) == ({"shop": ["orders.work", "q"]}, [])


def test_a_queue_with_one_uncopied_route_is_not_called_protected():
    values = stack(exchanges={"x": {}}, bindings=[("x", "orders.work")], copies="^orders$")
    assert judge(values).protected == {}
    (warning,) = list_warnings(parse(values))
    assert "all messages of queue 'orders.work'" in warning
    assert "dr.copies leaves out exchange 'x'" in warning


def test_a_vhost_that_dr_copies_leaves_out_is_named():
    values = stack(copies="^orders$")
    values["topology"]["vhosts"]["other"] = values["topology"]["vhosts"]["shop"]
    assert [(gap.vhost, gap.cause) for gap in judge(values).gaps] == [("other", "left-out")]


def test_many_queues_share_one_warning():
    (warning,) = list_warnings(parse(stack({f"q{number:02}": {} for number in range(45)})))
    assert "'q39' and 5 more in vhost 'shop'" in warning


def test_only_a_stack_with_copies_is_warned_of_the_default_exchange():
    copied, federated = parse(stack_with_shape()), parse(dev())
    (caveat,) = list_caveats(copied.dr, copied.links)
    assert "deprecated for RabbitMQ 4.3 and later" in caveat
    assert "default exchange" in caveat
    assert "only applications declare" in caveat
    assert [*list_caveats(federated.dr, federated.links), *list_warnings(federated)] == []
