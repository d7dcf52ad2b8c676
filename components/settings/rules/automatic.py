"""Rules of `dr.automatic`: its voters, the links of a witness, and what it can't work with."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.automatic import DEFAULT_LEASE
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.witness import WitnessLink
from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.settings.values import duration_ms
from warren.components.shared.argument_names import name_key

MIN_VOTERS = 3
MIN_BROKERS = 3
"""Brokers with which a region goes on while one of them restarts."""

TCP_CHECK_WARNING = (
    "naming.health_check.kind: tcp is dangerous with dr.automatic: a replaced primary is closed but still "
    "passes the check, so the global name points to a region that refuses all clients; write https"
)


def make_witness_links(dr: Dr) -> list[WitnessLink]:
    """Returns a link each way between the witness and each region that can become primary."""
    if dr.witness is None:
        return []
    return [
        WitnessLink.from_regions(*ends)
        for region in dr.candidates
        for ends in ((region, dr.witness), (dr.witness, region))
    ]


def validate_witness(settings: Settings) -> Iterator[Finding]:
    """Reports a witness that is undeclared, or that only votes and would hold applications' data."""
    witness, key = settings.dr.witness, ("dr", "automatic", "witness")
    if witness is None:
        return
    if witness not in settings.regions:
        yield key, describe_undeclared("region", witness, settings.regions)
    elif witness in settings.dr.candidates:
        yield key, f"'{witness}' can become primary, and so votes already; name another region"
    elif settings.bare_witness is not None:
        holds_nothing = f"'{witness}' is a witness without links, which holds no messages"
        for name, vhost in settings.topology.vhosts.items():
            for loc, item in vhost.list_objects():
                if witness in (item.regions or ()):
                    yield (
                        ("topology", "vhosts", name, *loc, "regions"),
                        f"{holds_nothing}; remove it",
                    )


def validate_automatic_failover(settings: Settings) -> Iterator[Finding]:
    """Reports what the automatic failover needs, and the stack lacks."""
    dr, key = settings.dr, ("dr", "automatic")
    if dr.automatic is None:
        return
    if dr.shape != "active-passive":
        yield (
            key,
            "replaces the one primary by a standby; write dr.standby without dr.shape, or remove it",
        )
    elif len(dr.voters) < MIN_VOTERS:
        yield (
            key,
            f"needs three voters, and has {' and '.join(dr.voters)}: of two regions that can't reach each "
            "other, neither can know whether the other is lost. Declare a third region, and name it as "
            f"{name_key('dr.automatic.witness')} or in {name_key('dr.standby')}",
        )


def list_automatic_failover_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings of a global name that ignores elections, and of regions that one broker takes down."""
    if settings.dr.automatic is None:
        return
    if settings.naming is not None and settings.naming.health_check.kind == "tcp":
        yield TCP_CHECK_WARNING
    lease = settings.dr.automatic.lease
    if duration_ms(lease) < duration_ms(DEFAULT_LEASE):
        yield (
            f"{name_key('dr.automatic.lease')}: {lease} may end while a region gets over the loss of one "
            f"broker, and so cause a failover; write {DEFAULT_LEASE} or more"
        )
    for name in sorted(settings.dr.candidates):
        if settings.regions[name].broker.replicas < MIN_BROKERS:
            yield (
                f"{name_key('dr.automatic')}: '{name}' has fewer than {MIN_BROKERS} brokers, so a restart "
                "of one is the loss of the region, and may cause a failover; write "
                f"{name_key('broker.replicas')}: {MIN_BROKERS}"
            )
