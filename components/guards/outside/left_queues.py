"""Names the queues that an update leaves behind in brokers outside, where warren deletes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import timedelta
from urllib.parse import SplitResult, unquote, urlsplit

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.settings.models.links.outside import OutsideFederation, OutsideLink
from warren.components.settings.models.topology.parameters import UPSTREAM_KEY
from warren.components.settings.rabbitmq.arguments import APPLY_TO_EXCHANGES
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.rules.outside_links import has_upstream
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.names.external import LINK_PREFIX, OWN_PARAMETERS_KEY
from warren.components.shared.names.link_templates import is_template, name_running_component
from warren.components.shared.sdk_internals import get_run_values
from warren.components.state.deployed import DeployedState

_ANY_EXCHANGE = "EXCHANGE"
"""Stands for the exchanges of a policy that only applications declare."""


def claim_upstream_queues(links: Sequence[OutsideLink], cluster_names: Mapping[str, str]) -> None:
    """Records the queues that the program's federation still fetches from."""
    for link in links:
        if isinstance(link, OutsideFederation):
            for exchange in (*link.exchanges, _ANY_EXCHANGE):
                _get_claimed().add((cluster_names[link.region], *link.parameter, exchange))


def _get_claimed() -> set[tuple[str, str, str, str]]:
    return get_run_values().setdefault("upstream_queues", set())


def warn_of_left_queues(state: DeployedState) -> None:
    """Warns at the program's end of each deployed federation that the program no longer has."""
    if get_outage().is_failover:
        return
    for cluster, document in state.documents:
        for upstream in _list_outside_upstreams(document):
            for exchange in _list_exchanges(document, upstream):
                if (cluster, upstream["vhost"], upstream["name"], exchange) not in _get_claimed():
                    pulumi.log.warn(_describe_left_queue(cluster, upstream, exchange))


def _list_outside_upstreams(document: JsonMapping) -> Iterator[JsonMapping]:
    of_vhosts = {
        (entry["vhost"], entry["name"])
        for parameter in document.get("global_parameters", ())
        if parameter["name"] == OWN_PARAMETERS_KEY
        for entry in parameter["value"]["declared"]
    }
    for entry in document.get("parameters", ()):
        is_upstream = name_running_component(entry["component"]) == UPSTREAM_KEY
        is_of_vhost = (entry["vhost"], entry["name"]) in of_vhosts
        is_of_link_object = entry["name"].startswith(LINK_PREFIX)
        if is_upstream and (is_of_vhost or is_of_link_object) and _parse_uri(entry).hostname:
            yield entry


def _parse_uri(upstream: JsonMapping) -> SplitResult:
    uri: str | list[str] = upstream["value"]["uri"]
    return urlsplit(uri if isinstance(uri, str) else uri[0])


def _list_exchanges(document: JsonMapping, upstream: JsonMapping) -> list[str]:
    policies = [
        policy
        for policy in document.get("policies", ())
        if policy["vhost"] == upstream["vhost"] and policy["apply-to"] in APPLY_TO_EXCHANGES
    ]
    if upstream["name"].startswith(LINK_PREFIX):
        # A link object has the policy warren.federation.EXCHANGE for each.
        return [policy["name"].split(".", 2)[2] for policy in policies]
    if not any(has_upstream(policy["definition"], upstream["name"]) for policy in policies):
        return []
    definitions = {
        exchange["name"]: policy["definition"]
        for policy in sorted(policies, key=lambda policy: policy["priority"])
        for exchange in document.get("exchanges", ())
        if exchange["vhost"] == upstream["vhost"]
        and not exchange.get("internal")
        and matches_pattern(policy["pattern"], exchange["name"])
    }
    names = [name for name, keys in definitions.items() if has_upstream(keys, upstream["name"])]
    return names or [_ANY_EXCHANGE]


def _name_queue(cluster: str, upstream: JsonMapping, exchange: str) -> str:
    """As `upstream_queue_name` in `rabbit_federation_exchange_link.erl` does."""
    source = upstream["value"].get("exchange", exchange)
    name = f"federation: {source} -> {cluster}"
    if unquote(_parse_uri(upstream).path[1:]) != upstream["vhost"]:
        return f"{name}:{upstream['vhost']}:{exchange}"
    return name if source == exchange else f"{name}:{exchange}"


def _describe_left_queue(cluster: str, upstream: JsonMapping, exchange: str) -> str:
    """The broker's address is left out, since it may come from a secret."""
    value = upstream["value"]
    if "expires" in value:
        fate = f"That broker deletes the queue after {_format_duration(value['expires'])}"
    elif "message-ttl" in value:
        fate = f"The queue keeps each new message for {_format_duration(value['message-ttl'])}"
    else:
        fate = "The queue has no limit of its own, and FILLS THAT BROKER'S DISK"
    condition = ", if that cluster was ever primary" if is_template(upstream["component"]) else ""
    return (
        f"The federation '{upstream['name'].removeprefix(LINK_PREFIX)}' of vhost '{upstream['vhost']}' "
        f"leaves the queue '{_name_queue(cluster, upstream, exchange)}' in the broker outside{condition}. "
        f"{fate}. Delete the queue there, unless another link fetches from it"
    )


def _format_duration(milliseconds: int) -> str:
    return str(timedelta(milliseconds=milliseconds)).removesuffix(", 0:00:00")
