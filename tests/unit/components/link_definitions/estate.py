"""Links of a vhost `shop`, and the estate that they run in."""

from warren.components.link_definitions import LinkContext, Upstream
from warren.components.settings.models.links import FederationLink, QueueFederationLink, ShovelLink
from warren.components.settings.models.topology.topology import Topology

REGIONS = ("east", "west", "north")
KINDS = {"queues": QueueFederationLink, "shovel": ShovelLink}


def estate(shop=None, **more):
    """Three regions whose clusters are `warren-dev-east` and so on."""
    vhost = shop or {"exchanges": {"orders": {}}}
    return LinkContext(
        Topology.model_validate({"vhosts": {"shop": vhost}, "limits": {"links": {}}}),
        {name: Upstream(("10.0.0.1",), 5671, f"{name}.rabbit.lab") for name in REGIONS},
        {name: f"warren-dev-{name}" for name in REGIONS},
        dict.fromkeys(REGIONS, 1000),
        max_stream_bytes=dict.fromkeys(REGIONS, 40_000_000),
        **more,
    )


def link(from_="east", to="west", kind="", **values):
    """A link; of exchanges called `orders` by federation, where nothing else is said."""
    given = {"from": from_, "to": to, "vhost": "shop"}
    given |= {"exchanges": "^orders$"} if not kind else {}
    return KINDS.get(kind, FederationLink).model_validate(given | values)
