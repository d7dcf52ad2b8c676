"""Clusters that a `Failover` names as lost although they are no members, such as the target of a link."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from warren.components.hold.outage import get_outage
from warren.components.hold.registrations import get_registrations
from warren.components.settings import Settings
from warren.components.settings.keywords.validation import build_argument_error, refuse_arguments
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.state.claims import get_claims
from warren.components.state.identity import get_identities
from warren.components.state.resources import CLUSTER


def check_lost_clusters(names: Sequence[str], members: Sequence[str]) -> None:
    """Refuses a cluster that the program has created as reachable, and at its end one that it lacks.

    Raises:
        ArgumentError: such a cluster comes before its `Failover`.
    """
    if not names:
        return
    early = [name for name in names if name in {*_list_clusters()} - get_outage().lost]
    text = "comes before this Failover in the program; create the Failover first"
    refuse_arguments(
        "Failover", "", [("lost", f"RabbitMQCluster({name!r}) {text}") for name in early]
    )

    def refuse_unknown() -> None:
        known = sorted({*members, *_list_clusters()})
        findings = [
            ("lost", describe_undeclared("cluster", name, known))
            for name in names
            if name not in known
        ]
        claims = get_claims()
        if findings and sys.exception() is None and claims.refusal is None:
            claims.refusal = build_argument_error("Failover", "", findings)

    get_claims().call_at_end(refuse_unknown)


def mark_if_lost(own: Settings) -> Settings:
    """Returns the settings of a cluster without a `Failover`, as lost if a `Failover` says so."""
    if own.dr.primary not in get_outage().lost:
        return own
    return own.model_copy(update={"dr": own.dr.model_copy(update={"lost": [own.dr.primary]})})


def list_earlier_clusters() -> list[str]:
    """Returns the names of the Kubernetes and RabbitMQ clusters that the program has registered so far."""
    names = [
        resource.pulumi_resource_name
        for resource, types in get_registrations().types.items()
        if types[-1] == CLUSTER
        or (types[-1].startswith("warren:") and types[-1].endswith(":Cluster"))
    ]
    return list(dict.fromkeys(names))


def _list_clusters() -> list[str]:
    identities = get_identities().latest.items()
    return [identity.name for (type_, _), identity in identities if type_ == CLUSTER]
