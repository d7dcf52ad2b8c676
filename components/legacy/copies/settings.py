"""The rules of `dr.copies`, and the links of kind `copy` that `dr.shape` makes (`CopiesSettingsHooks`)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import permutations

from warren.components.legacy.copies.link_kind import CopyLink, find_copy_obstacle
from warren.components.legacy.copies.protection import list_sources
from warren.components.settings.models.backup import Backup
from warren.components.settings.models.copies import CopyTerms, DrCopies
from warren.components.settings.models.dr import Dr, list_application_exchanges
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.exchanges import (
    BUILT_IN_EXCHANGES,
    build_exact_pattern,
    match_exchanges,
)
from warren.components.settings.models.topology.topology import topology_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.names import MAX_PATTERN_BYTES
from warren.components.settings.rabbitmq.patterns import validate_match_time
from warren.components.settings.rules.protection import UNDECLARED
from warren.components.settings.rules.regions import validate_shape
from warren.components.settings.validation.model import Finding, InvalidValueError, Loc
from warren.components.settings.validation.suggestions import describe_undeclared

_DEPRECATED = "Standby copies are deprecated for RabbitMQ 4.3 and later"

_HOW_TO_MOVE = "docs/replay.md#move-to-the-replication"

_BOTH = (
    "other regions get the messages of all quorum queues and streams, and the definitions that applications "
    "make, except what dr.exclude names. They also get standby copies, which slow publishers down: write "
    "dr.replicate: queues in a new stack, or once `warren status` shows the links of kind replication "
    f"running ({_HOW_TO_MOVE})"
)


@dataclass(frozen=True)
class _Copy:
    """What is copied of a vhost from one region to another, and the key that says so."""

    loc: Loc
    terms: DrCopies
    source: str
    target: str
    vhost: Vhost
    exchanges: list[str]


def validate_copies(settings: Settings) -> Iterator[Finding]:
    """Reports `dr.copies` that select nothing."""
    dr, vhosts = settings.dr, settings.topology.vhosts
    if dr.shape == "none" and dr.copies:
        yield (
            ("dr", "copies"),
            "has no effect with dr.shape: none; write another shape, or declare links of kind copy",
        )
    for number, copies in enumerate(dr.copies):
        loc, name = ("dr", "copies", number), copies.vhost
        if name not in vhosts:
            yield (*loc, "vhost"), describe_undeclared("vhost", name, vhosts)
            continue
        first = next(at for at, other in enumerate(dr.copies) if other.vhost == name)
        if first != number:
            yield (
                (*loc, "vhost"),
                f"'{name}' is already in dr.copies[{first}]; combine the two patterns: one|other",
            )
        exchanges = vhosts[name].exchanges
        yield from validate_match_time(
            (*loc, "exchanges"), copies.exchanges or "", (*exchanges, *BUILT_IN_EXCHANGES)
        )
        if not _select_exchanges(copies, vhosts[name]):
            yield (
                (*loc, "exchanges"),
                f"no exchange of vhost '{name}' is selected (declared: "
                f"{', '.join(sorted(exchanges)) or 'none'})",
            )


def find_uncopyable_exchanges(settings: Settings) -> Iterator[Finding]:
    """Reports exchanges of the shape that can't be copied."""
    for copy in _plan_copies(settings):
        for text in filter(None, (find_copy_obstacle(copy.vhost, name) for name in copy.exchanges)):
            if settings.dr.copies:
                yield (*copy.loc, "exchanges"), text
            else:
                yield copy.loc, f"{text}; or list the exchanges to copy in dr.copies"
        if len(build_exact_pattern(copy.exchanges).encode()) > MAX_PATTERN_BYTES:
            yield (
                copy.loc,
                f"the pattern for {len(copy.exchanges)} exchanges of vhost '{copy.terms.vhost}' "
                f"exceeds RabbitMQ's limit of {MAX_PATTERN_BYTES} bytes; give their names a common "
                "prefix, or move some to another vhost",
            )


def make_links(settings: Settings) -> list[CopyLink]:
    """Returns the links of the shape. A declared one with the same name takes the place of one of them.

    Raises:
        InvalidValueError: they depend on a value with an error.
    """
    if any(find_uncopyable_exchanges(settings)):
        raise InvalidValueError("dr.shape")
    declared = {link.name for link in settings.links}
    links = [
        CopyLink.model_validate(
            {
                **{key: getattr(copy.terms, key) for key in CopyTerms.model_fields},
                **{"from": copy.source, "to": copy.target, "vhost": copy.terms.vhost},
                "exchanges": build_exact_pattern(copy.exchanges),
            }
        ).with_origin(copy.loc)
        for copy in _plan_copies(settings)
        if copy.exchanges
    ]
    return [link for link in links if link.name not in declared]


def _plan_copies(settings: Settings) -> Iterator[_Copy]:
    dr, topology = settings.dr, settings.topology
    if dr.shape == "none" or dr.replicate == "queues":
        return
    ends = dr.candidates if dr.shape == "active-passive" else tuple(settings.regions)
    if (
        any(validate_shape(settings))
        or any(validate_copies(settings))
        or not set(ends) <= set(settings.regions)
    ):
        raise InvalidValueError("dr")
    for number, terms in enumerate(dr.copies or [DrCopies(vhost=name) for name in topology.vhosts]):
        loc = ("dr", "copies", number) if dr.copies else ("dr", "shape")
        for source, target in permutations(ends, 2):
            vhost = topology_in_region(topology, source).vhosts[terms.vhost]
            yield _Copy(loc, terms, source, target, vhost, _select_exchanges(terms, vhost))


def _select_exchanges(copies: DrCopies, vhost: Vhost) -> list[str]:
    if copies.exchanges is None:
        return list_application_exchanges(vhost)
    return match_exchanges(vhost, copies.exchanges)


def list_caveats(dr: Dr, links: Sequence[LinkBase], *, is_default: bool = False) -> Iterator[str]:
    """Yields the one warning of a stack with copies; `is_default` says that it lacks `dr.replicate`."""
    if not dr.replicates_queues and (dr.shape != "none" or list_sources(links)):
        key = "dr"
        text = f"{UNDECLARED}. {_DEPRECATED}; in a running stack, write both first ({_HOW_TO_MOVE})"
    elif dr.replicate == "both" and (is_default or list_sources(links)):
        key, text = "dr.replicate", f"{_BOTH}. {_DEPRECATED}"
    else:
        return
    if is_default and dr.shape != "none":
        value = dr.replicate or "exchanges"
        yield (
            f"dr.replicate: is not set, which means '{value}': {text}. To keep the copies, write "
            f"dr.replicate: {value}"
        )
    else:
        yield f"{key}: {text}"


def has_backed_up_messages(settings: Settings, backup: Backup) -> bool:
    """Returns whether an exchange with a copy is backed up."""
    copied = (
        exchange
        for link in settings.links
        if isinstance(link, CopyLink)
        for exchange in link.copied_exchanges(settings.topology.vhosts[link.vhost])
    )
    return any(map(backup.includes_exchange, copied))


RULES = (validate_copies, find_uncopyable_exchanges)
