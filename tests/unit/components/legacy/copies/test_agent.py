"""What agents are told of the stack, to count the messages that a failover would not carry."""

from warren.components.legacy.copies.agent import find_entry_exchanges, list_uncopied_queues
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rules.protection import list_expiring_queues
from warren.components.shared.link_monitoring import CopiedExchange

SHOP = {
    "exchanges": {name: {"type": "fanout"} for name in ("front", "both", "orders", "audit")},
    "queues": {"work": {}, "trail": {}, "unbound": {}, "local": {"regions": ["east"]}},
    "bindings": [
        {"exchange": "front", "to_exchange": "orders"},
        {"exchange": "both", "to_exchange": "orders"},
        {"exchange": "both", "queue": "work"},
        {"exchange": "orders", "queue": "work"},
        {"exchange": "audit", "queue": "trail"},
    ],
}
TOPOLOGY = Topology.model_validate({"vhosts": {"shop": SHOP, "logs": {}}})
ORDERS = CopiedExchange("east", "west", "shop", "orders", "tee", "stream", "holes", 3600, ("work",))


def test_exchange_that_bypasses_the_copy_is_no_entry_exchange():
    assert find_entry_exchanges(TOPOLOGY, [ORDERS]) == {ORDERS: ["front"]}


def test_queues_with_x_expires_are_listed():
    queues = {"brief": {"arguments": {"x-expires": 60_000}}, "work": {}}
    topology = Topology.model_validate({"vhosts": {"shop": {"queues": queues}}})
    assert list_expiring_queues("east", topology) == [("shop", "brief")]


def test_left_out_list_has_only_what_dr_settings_exclude():
    queues = {"target": "west", "vhost": "shop", "queues": ["local", "trail"]}
    assert list_uncopied_queues("east", TOPOLOGY, Dr(primary="east"), [ORDERS]) == [queues]
    chosen = Dr.model_validate({"primary": "east", "copies": [{"vhost": "shop"}]})
    assert list_uncopied_queues("east", TOPOLOGY, chosen, [ORDERS]) == [
        {"target": "west", "vhost": "logs"},
        queues,
    ]
