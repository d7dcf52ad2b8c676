"""Finds declared settings that are not in effect, although the broker has the declared policies.

RabbitMQ applies one policy and one operator policy to an object. So a policy that nobody has declared can
take a declared one's place. The topology job fails for the same (`warren_topology_effects.erl`).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from warren.components.settings.rabbitmq.document_policies import VhostPolicies

_Document = Mapping[str, Any]


def find_overridden(declared: _Document, live: _Document) -> Iterator[tuple[str, str, str]]:
    """Yields the section and the name of each such queue or exchange, and what is not in effect on it."""
    vhosts = _list_vhosts_with_users_policies(live)
    if not vhosts:
        return
    # Imported late: loading the settings takes half a second.
    import regex

    from warren.components.settings.rabbitmq.document_policies import (
        index_policies,
        read_queue_type,
    )
    from warren.components.settings.rabbitmq.policy_selection import EXCHANGE

    wanted, found = index_policies([declared]), index_policies([live])
    # A policy that is missing or changed is drift by itself.
    vhosts = {vhost for vhost in vhosts if wanted[vhost].is_part_of(found[vhost])}
    for section in ("exchanges", "queues"):
        for item in declared.get(section) or ():
            if (vhost := item["vhost"]) not in vhosts:
                continue
            kind = read_queue_type(item) if section == "queues" else EXCHANGE
            try:
                text = _describe_difference(wanted[vhost], found[vhost], kind, item["name"])
            except ValueError, regex.error:
                continue  # only the broker can match somebody's pattern, and the job asks the broker
            if text:
                yield section, f"{section.removesuffix('s')} {item['name']} in vhost {vhost}", text


def _list_vhosts_with_users_policies(live: _Document) -> set[str]:
    operators = [
        one for one in live.get("parameters") or () if one["component"] == "operator_policy"
    ]
    own = ("warren.", "warren-default", "nsb.warren-default.")
    policies = [one for one in live.get("policies") or () if not one["name"].startswith(own)]
    return {one["vhost"] for one in (*policies, *operators)}


def _describe_difference(wanted: VhostPolicies, found: VhostPolicies, kind: str, name: str) -> str:
    from warren.components.settings.rabbitmq.policy_selection import is_read_by, select_policy

    promised, actual = wanted.compute_promise(kind, name), found.compute_definition(kind, name)
    policy = select_policy(found.list_candidates(kind, name), kind, name)
    operator = select_policy(found.list_operator_candidates(kind, name), kind, name)
    declared = wanted.list_operator_candidates(kind, name)
    # A declared operator policy sets a bound, and anybody's policy may stay below it.
    bounds = declared[operator].definition if operator and operator in declared else {}
    missing = [
        f"{key} {value}"
        for key, value in promised.items()
        if is_read_by(key, kind) and actual.get(key) != value and bounds.get(key) != value
    ]
    if not missing:
        return ""
    applied = f"the policy '{policy}'" if policy else "no policy"
    capped = f" and the operator policy '{operator}'" if operator else ""
    return f"{', '.join(missing)} is declared and not in effect, since RabbitMQ applies {applied}{capped}"
