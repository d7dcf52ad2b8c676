"""The regions' roles, as their agents report them: primary, epoch, open or closed. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any, cast

from warren.project.listing import format_table


@dataclass(frozen=True)
class Role:
    """The role of a fenced region.

    Attributes:
        epoch: the highest that the region knows.
        primary: the primary of that epoch; "" in an active-active stack.
        open: whether the region is open to applications.
        reachable: whether applications may still publish there; true in a closing region until their
            connections are closed, for up to ten seconds.
        why: the reason for being open or closed.
        connections: the number of applications' connections.
        heard: the other regions, and whether this one receives their roles.
        boot: identifies the last restart of all its brokers; "" if unknown.
        settled: whether enough other regions have answered since then. Otherwise the region stays closed,
            unless a failover opens it.
        taken: in an active-active stack: regions whose traffic was taken over, and by whom; None otherwise.
        serving: the other regions, and whether they report that they are open to applications.
        told_earlier: the agent configuration has an earlier epoch. This has no effect.
    """

    epoch: int
    primary: str
    open: bool
    reachable: bool
    why: str
    connections: int
    heard: Mapping[str, bool]
    boot: str = ""
    settled: bool = True
    taken: Mapping[str, str] | None = None
    serving: Mapping[str, bool] = field(default_factory=dict[str, bool])
    told_earlier: bool = False


def parse_role(state: Mapping[str, Any] | None) -> Role | None:
    """Returns the role in an agent's report; None without fencing or a report."""
    told = (state or {}).get("role")
    if not isinstance(told, dict):
        return None
    found = cast("dict[str, Any]", told)
    try:
        epoch, taken = found["epoch"], found.get("taken")
        primary = found["primary"] if taken is None else ""
        if not isinstance(epoch, int) or not isinstance(primary, str):
            return None
        declared = found.get("declared_epoch")
        return Role(
            epoch=epoch,
            primary=primary,
            open=found["open"] is True,
            reachable=found["reachable"] is True,
            why=str(found["why"]),
            connections=int(found["connections"]),
            heard={peer: item["heard"] is True for peer, item in found["peers"].items()},
            boot=str(found.get("boot", "")),
            settled=found.get("settled") is not False,
            taken=None if taken is None else {str(lost): str(by) for lost, by in taken.items()},
            serving={
                peer: item["heard"] is True and item.get("open") is True
                for peer, item in found["peers"].items()
            },
            told_earlier=declared is not None and declared < epoch,
        )
    except KeyError, TypeError, ValueError, AttributeError:
        return None  # of another version


def roles_to_json(roles: Mapping[str, Role | None]) -> dict[str, Any]:
    """Returns the roles as JSON; null for a region without a report."""
    return {name: None if item is None else asdict(item) for name, item in roles.items()}


def find_current_primary(
    roles: Mapping[str, Role | None], primary: str, epoch: int
) -> tuple[str, int]:
    """Returns the current primary and epoch, as the regions that answer report them.

    In an active-active stack this is the region that serves the declared primary's traffic. The declared
    values are used if no region reports a role; and if their epoch is higher and the declared primary does
    not answer, since a region that was disconnected does not know of the failover yet.

    Args:
        roles: the roles of all regions; None for one without a report.
        primary: as the stack file declares it.
        epoch: as the stack file declares it.
    """
    known = [(item.epoch, item.primary) for item in roles.values() if item is not None]
    if not known:
        return primary, epoch
    found = max(known)
    if epoch > found[0] and roles.get(primary) is None:
        return primary, epoch
    return found[1] or (find_takeovers(roles) or {}).get(primary, primary), found[0]


def next_epoch(roles: Mapping[str, Role | None], epoch: int) -> int:
    """Returns the epoch of the next promotion: higher than those of all regions, and the declared one."""
    return max([epoch, *(item.epoch for item in roles.values() if item is not None)]) + 1


def find_takeovers(roles: Mapping[str, Role | None]) -> Mapping[str, str] | None:
    """Returns the regions whose traffic was taken over, and by whom, at the highest epoch; None unless the
    stack is active-active."""
    known = [item for item in roles.values() if item is not None]
    return max(known, key=lambda item: item.epoch).taken if known else None


def find_replaced_region(
    name: str, primary: str, taken: Mapping[str, str] | None, regions: Sequence[str]
) -> str:
    """Returns the region that another one would replace in a failover; "" for none.

    Args:
        name: the name of the region that would take over.
        primary: the current primary.
        taken: in an active-active stack: regions whose traffic was taken over, and by whom; None otherwise.
        regions: all of them.
    """
    if taken is None:
        return primary if name != primary else ""
    others = [other for other in (primary, *regions) if other != name and other not in taken]
    return others[0] if others and name not in taken else ""


def list_role_problems(name: str, roles: Mapping[str, Role | None]) -> Iterator[str]:
    """Yields the problems of a fenced region's role.

    Args:
        roles: the roles of all regions.
    """
    own = roles[name]
    if own is None:
        yield "its agents do not report whether it is open to applications"
        return
    own_traffic = own.taken is not None
    latest = max(item.epoch for item in roles.values() if item is not None)
    if not own.open and (own_traffic or own.primary == name):
        yield f"closed to applications: {own.why}"
    elif own.epoch < latest:
        state = "open" if own.open else "closed"
        yield f"{state}: {own.why}; it does not know of epoch {latest} yet"
    if own.connections and not own.open:
        yield f"closed to applications, but {own.connections} of their connections are still open"
    if own.open and not own_traffic:
        for other, item in roles.items():
            if other != name and item is not None and item.open:
                yield f"open to applications at epoch {own.epoch}, and so is {other} at epoch {item.epoch}"


def format_roles(roles: Mapping[str, Role | None], witnesses: Collection[str] = ()) -> list[str]:
    """Returns the regions' roles, one line each. A promotion neither opens nor closes a witness."""
    rows: list[tuple[object, ...]] = [("region", "epoch", "applications", "why")]
    for name, role in roles.items():
        if role is None:
            rows.append((name, "-", "-", "does not answer"))
        elif name in witnesses:
            rows.append((name, role.epoch, "-", "it votes, and is never primary"))
        else:
            rows.append((name, role.epoch, "open" if role.open else "closed", role.why))
    return format_table(rows)
