"""Consequences of changes to the whole stack: its domain, primary region and links."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.components.settings.models.links.registry import find_link_kind
from warren.components.settings.rules.automatic import TCP_CHECK_WARNING
from warren.components.shared.link_monitoring import REPLICATION
from warren.plan.comparison.consequences.clouds import describe_cloud_stacks
from warren.plan.comparison.consequences.model import Consequence
from warren.plan.comparison.consequences.protection import compare_protection
from warren.plan.comparison.consequences.retained_disks import describe_retained_disks
from warren.project.suggestions import suggest_command

Spec = Mapping[str, Any]


def describe_stack_changes(before: Spec, after: Spec) -> Iterator[Consequence]:
    """Yields the consequences of stack-wide changes, given the descriptions of both versions."""
    if not before["facts"]:
        return  # a new stack
    pairs = _pair_clusters(before, after)
    yield from dict.fromkeys(item for pair in pairs for item in _describe_role_changes(*pair))
    yield from _describe_moves(before["regions"], after["regions"])
    yield from _describe_link_changes(before["links"], after)
    yield from dict.fromkeys(item for pair in pairs for item in _describe_queue_changes(*pair))
    yield from describe_cloud_stacks(before.get("resources", ()), after.get("resources", ()))
    yield from describe_retained_disks(before.get("resources", ()), after.get("resources", ()))
    if _has_tcp_check_warning(after) and not _has_tcp_check_warning(before):
        yield Consequence(
            "The global name does not follow an automatic failover, and its clients can't connect until the "
            "next `up`. Set naming.health_check.kind to https.",
            is_dangerous=True,
        )


def _pair_clusters(before: Spec, after: Spec) -> list[tuple[Spec, Spec]]:
    """Returns both versions of each cluster of a program of components; of a stack file, the whole."""
    if "clusters" not in before or "clusters" not in after:
        return [(before, after)]
    old = before["clusters"]
    return [(old[name], new) for name, new in after["clusters"].items() if name in old]


def _describe_role_changes(before: Spec, after: Spec) -> Iterator[Consequence]:
    if before["facts"].get("primary") and after["facts"].get("primary"):
        yield from _describe_promotion(before["facts"], after["facts"])
    yield from _describe_lost_regions(set(before.get("lost") or ()), set(after.get("lost") or ()))
    yield from _describe_domain_change(before["facts"], after["facts"])
    yield from _describe_lost_standbys(before["regions"], after["regions"])


def _describe_queue_changes(before: Spec, after: Spec) -> Iterator[Consequence]:
    yield from compare_protection(before.get("protection"), after.get("protection"))
    yield from _describe_order_changes(before.get("ordered") or (), after.get("ordered") or ())
    yield from _describe_synchronous_changes(
        before.get("synchronous") or {}, after.get("synchronous") or {}
    )
    yield from _describe_conversion_changes(before.get("converting") or {}, after)


def _has_tcp_check_warning(description: Spec) -> bool:
    return any(TCP_CHECK_WARNING in text for text in description.get("warnings", ()))


def _describe_promotion(before: Spec, after: Spec) -> Iterator[Consequence]:
    old, new = str(before.get("primary")), str(after.get("primary"))
    was, now = (int(side.get("epoch") or 0) for side in (before, after))
    if now < was:
        yield Consequence(
            f"dr.epoch is lowered, {was} -> {now}: regions that know the higher one stay closed to "
            "applications. Only ever raise it.",
            is_dangerous=True,
        )
    elif old != new and now == was:
        yield Consequence(
            f"The primary becomes {new}, but dr.epoch stays {now}: regions can't tell which "
            f"primary is current, and both may accept messages. Set dr.epoch to {now + 1}.",
            is_dangerous=True,
        )
    elif old != new:
        yield Consequence(
            f"Applications then connect to {new} instead of {old}. Messages that are not "
            "replicated yet are missing there: check the links' lag first "
            f"(`{suggest_command('warren status')}`)."
        )
    elif now > was:
        yield Consequence(f"dr.epoch is raised, {was} -> {now}, and {new} stays primary.")


def _describe_conversion_changes(before: Mapping[str, bool], after: Spec) -> Iterator[Consequence]:
    """Compares `convert_classic_queues` by vhost. A stack without the plugin lists no vhost."""
    if before and not _replicated_pairs(after["links"]):
        yield Consequence(
            "The brokers lose the plugin that converts queues, which then act as plain quorum queues: delay "
            "queues expire with their jobs. RabbitMQ refuses applications' declarations of converted queues "
            "(PRECONDITION_FAILED), unless the vhosts have default_queue_type: classic and the brokers have "
            "relaxed checks. Follow docs/stock-rabbitmq.md.",
            is_dangerous=True,
        )
    for name, is_converting in (after.get("converting") or {}).items():
        if is_converting and not before.get(name):
            yield Consequence(
                f"Vhost '{name}' converts classic queues: new durable queues that ask for classic become "
                "quorum queues, and are replicated. Existing ones stay classic until drained and deleted."
            )
        elif before.get(name) and not is_converting:
            yield Consequence(
                f"Vhost '{name}' gets convert_classic_queues: false: new queues that ask for classic are not "
                "replicated, and a failover loses their messages. Converted queues stay as they are.",
                is_dangerous=True,
            )


def _describe_order_changes(
    before: Sequence[Sequence[str]], after: Sequence[Sequence[str]]
) -> Iterator[Consequence]:
    for queues in _list_uncovered_queues(after, before):
        yield Consequence(
            f"dr.ordered now names {queues}: after a failover their publishers wait until the queue's old "
            "messages are restored."
        )
    for queues in _list_uncovered_queues(before, after):
        yield Consequence(
            f"dr.ordered no longer names {queues}: after a failover new messages may overtake old ones."
        )


def _describe_synchronous_changes(before: Spec, after: Spec) -> Iterator[Consequence]:
    old, new = (
        [(item["vhost"], item["queues"] or "") for item in side.get("queues", ())]
        for side in (before, after)
    )
    for queues in _list_uncovered_queues(new, old):
        yield Consequence(
            f"dr.synchronous now names {queues}: their confirms wait for a standby, at least a round trip."
        )
    for queues in _list_uncovered_queues(old, new):
        yield Consequence(
            f"dr.synchronous no longer names {queues}: their last confirmed messages can be lost with the "
            "primary.",
            is_dangerous=True,
        )
    if not after or all(before.get(key) == after[key] for key in ("without_standby", "timeout")):
        return
    if after["without_standby"] == "refuse":
        yield Consequence(
            "Without a standby, as after a failover between two regions, publishes to synchronous queues "
            f"are nacked after {after['timeout']}."
        )
    else:
        yield Consequence(
            f"If no standby answers for half of {after['timeout']}, the primary confirms messages of "
            "synchronous queues alone, and they can be lost with it.",
            is_dangerous=before.get("without_standby") == "refuse",
        )


def _list_uncovered_queues(
    entries: Sequence[Sequence[str | None]], others: Sequence[Sequence[str | None]]
) -> Iterator[str]:
    """Names the entries that the others do not cover.

    Each is a vhost, or None for all, with a pattern, or "" for all queues.
    """
    for vhost, pattern in entries:
        if not any(name in (None, vhost) and other in ("", pattern) for name, other in others):
            queues = f"quorum queues of vhost '{vhost}'" if vhost else "quorum queues of all vhosts"
            yield f"the {queues} that match '{pattern}'" if pattern else f"all {queues}"


def _describe_lost_regions(before: set[str], after: set[str]) -> Iterator[Consequence]:
    for name in sorted(after - before):
        yield Consequence(
            f"{name} is added to dr.lost: commands no longer connect to it, and its resources stay "
            "unchanged until you remove it from dr.lost."
        )
    for name in sorted(before - after):
        yield Consequence(
            f"{name} is removed from dr.lost: the next `up` connects to it and applies all changes "
            "that it missed."
        )


def _describe_domain_change(before: Spec, after: Spec) -> Iterator[Consequence]:
    old, new = before.get("domain"), after.get("domain")
    if old != new:
        yield Consequence(
            f"All host names change from {old} to {new}. Server certificates are replaced, and "
            "clients that use the old names can no longer connect.",
            is_dangerous=True,
        )


def _describe_moves(before: Spec, after: Spec) -> Iterator[Consequence]:
    """A moved region's Kubernetes objects keep their names, so they look unchanged."""
    for name in sorted(before.keys() & after.keys()):
        old, new = (side[name].get("cloud") for side in (before, after))
        if old != new:
            yield Consequence(
                f"{name} moves to another cluster, cloud {old} -> {new}: its messages are lost. "
                "Add a region with another name instead, and switch over.",
                is_dangerous=True,
            )


def _describe_lost_standbys(before: Spec, after: Spec) -> Iterator[Consequence]:
    gone = _standby_names(before) - _standby_names(after)
    lost = sorted(name for name in gone if (after.get(name) or {}).get("role") != "primary")
    if not lost:
        return
    remaining = sorted(_standby_names(after))
    text = f"No longer standby: {', '.join(lost)}. "
    if remaining:
        yield Consequence(f"{text}Remaining standbys: {', '.join(remaining)}.")
    else:
        yield Consequence(
            f"{text}No standby is left to take over if the primary is lost.", is_dangerous=True
        )


def _standby_names(regions: Spec) -> set[str]:
    return {name for name, spec in regions.items() if spec.get("role") == "standby"}


def _replicated_pairs(links: Sequence[Spec]) -> set[tuple[str, str]]:
    return {(link["from"], link["to"]) for link in links if link["kind"] == REPLICATION}


def _describe_link_changes(before: Sequence[Spec], after: Spec) -> Iterator[Consequence]:
    remaining = {link["name"] for link in after["links"]}
    replicated, earlier = _replicated_pairs(after["links"]), _replicated_pairs(before)
    for source, target in sorted(replicated - earlier):
        yield Consequence(
            f"{target} gets the messages of all quorum queues and streams of {source}, in every vhost, and "
            "the users and definitions that were made there, except what dr.exclude names."
        )
    for link in before:
        target = after["regions"].get(link["to"])
        if link["name"] in remaining or target is None or link["from"] not in after["regions"]:
            continue  # reported with its region
        if link["kind"] == "copy":
            continue  # the replica takes its place, or the update is refused
        consequence = find_link_kind(str(link["kind"])).removal_consequence
        text = (
            f"Link {link['from']} -> {link['to']} (vhost {link['vhost']}) is removed: "
            f"{consequence.format(source=link['from'], to=link['to'])}"
        )
        if target.get("role") == "standby":
            text += (
                f" {link['to']} is a standby: after a failover it lacks all messages from then on."
            )
        yield Consequence(text, is_dangerous=True)
