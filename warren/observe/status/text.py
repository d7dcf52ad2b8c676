"""The output of `warren status`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from warren.observe.status.links import LinkStatus
from warren.observe.status.owned_drift import advise_repair
from warren.observe.status.status_model import StackStatus
from warren.observe.status.synchronous import format_synchronous_queues
from warren.project.listing import format_table
from warren.project.suggestions import suggest_command
from warren.recover.decision.readiness import Readiness
from warren.recover.detection import roles
from warren.recover.detection.agent_reports import format_clock_time
from warren.recover.detection.voters import summarize_voters


def _format_lag(link: LinkStatus) -> str:
    """Returns the lag in seconds. `lag unknown` if no agent reports it, `-` if the link has none."""
    if link.lag_seconds is None:
        return "lag unknown" if link.timed else "-"
    return f"{'at least ' if link.lag_at_least else ''}{link.lag_seconds:.1f} s"


def _format_backlog(link: LinkStatus) -> str:
    if link.lag_messages is None:
        return "?" if link.waits else "-"
    return str(link.lag_messages)


def _format_links(links: Sequence[LinkStatus]) -> list[str]:
    rows = [(x.name, x.kind, x.state, _format_backlog(x), _format_lag(x)) for x in links]
    return format_table([("link", "kind", "state", "lag (messages)", "lag"), *rows])


def _describe_span(seconds: float | None) -> str:
    return "unknown" if seconds is None else f"last {seconds:.1f} s"


def _describe_loss(ready: Readiness) -> str:
    """Returns a standby's lag, and the unprotected messages."""
    span = _describe_span(ready.lost_seconds)
    if ready.unprotected is None:
        return span if ready.lost_seconds is None else f"{span} + unknown"
    messages = sum(item.messages for item in ready.unprotected)
    unknown = any(item.unexamined != 0 for item in ready.unprotected)
    return (
        span + (f" + {messages} messages" if messages else "") + (" + unknown" if unknown else "")
    )


def _describe_standbys(status: StackStatus) -> list[str]:
    """Returns the readiness of each standby, and what a failover would lose or deliver again."""
    if not status.failover:
        return []
    rows = [("failover to", "ready", "would lose", "would repeat", "why not")]
    for name, ready in sorted(status.failover.items()):
        lost, twice = _describe_loss(ready), _describe_span(ready.twice_seconds)
        first, *others = ready.reasons or [""]
        rows.append((name, "yes" if ready.ready else "no", lost, twice, first))
        rows += [("", "", "", "", text) for text in others]
    return ["", *format_table(rows), *_describe_silent_primary(status), *_suggest_failover(status)]


def _suggest_failover(status: StackStatus) -> Iterator[str]:
    """Yields the failover command, if the primary is lost and a standby is ready."""
    region = status.regions.get(status.primary)
    if region is None or region.trouble is None or region.trouble.kind != "lost":
        return
    for name, ready in sorted(status.failover.items()):
        if ready.ready or ready.copies_ready:
            over = suggest_command(f"warren failover --to {name} --lost {status.primary}")
            which = ", the synchronous standby" if ready.synchronous else ""
            yield f"To fail over to {name}{which}: {over}"


def _describe_silent_primary(status: StackStatus) -> Iterator[str]:
    """Yields until when each standby has the messages of a silent primary."""
    for name, ready in sorted(status.failover.items()):
        if ready.silent_seconds and ready.copied_until is not None:
            yield (
                f"The replica in {name} has {ready.replica.messages} messages: all that {status.primary} "
                f"confirmed until {format_clock_time(ready.copied_until)}, and that were not acknowledged."
            )


def _describe_unfinished_promotion(status: StackStatus) -> list[str]:
    """Returns an unfinished promotion, with the command that finishes it."""
    left = status.unfinished
    if left is None:
        return []
    waits = (
        f" Unacknowledged messages of {left.lost} may not be delivered yet."
        if left.has_undelivered_messages
        else ""
    )
    return [
        f"UNFINISHED: '{left.command}', started by {left.by} at {left.began}.{waits} If it is not "
        f"running any more, finish it: {suggest_command(left.command)}",
        "",
    ]


def format_status(status: StackStatus) -> str:
    """Returns the status as text: verdict, regions, links, problems."""
    name = status.stack or status.domain
    if not status.parts:
        return _format_stack(status, name)
    own = [text for text in status.general if not any(text in one.general for one in status.parts)]
    head = "\n".join([f"{name}: {status.verdict.upper()}", *(f"  {text}" for text in own)])
    return "\n\n".join(
        [head, *(_format_stack(one, ", ".join(one.regions)) for one in status.parts)]
    )


def _suggest_own_repair(status: StackStatus) -> list[str]:
    """An update by pulumi compares nothing in the brokers, so a Job has to run again."""
    if not any(region.drift for region in status.regions.values()):
        return []
    return ["", f"Definitions in the brokers differ from the declared ones. {advise_repair()}"]


def _format_stack(status: StackStatus, title: str) -> str:
    rows = [("region", "role", "nodes", "version", "AMQPS", "certificate")]
    for name, region in sorted(status.regions.items()):
        is_known = region.reachable and not (region.trouble and region.trouble.kind == "access")
        nodes = f"{region.nodes_ready}/{region.nodes_wanted}" if is_known else "?"
        nodes = "lost" if region.lost else nodes
        role = f"was {region.was}" if region.was else region.role
        rows.append((name, role, nodes, region.version or "?", region.amqps, region.server_name))
    lines = [
        *_describe_unfinished_promotion(status),
        f"{title}: {status.verdict.upper()}   primary {status.primary}, epoch {status.epoch}",
        "",
        *format_table(rows),
    ]
    if troubles := [
        (name, item.trouble.kind, ", ".join(item.trouble.seen_from), item.trouble.text)
        for name, item in sorted(status.regions.items())
        if item.trouble
    ]:
        lines += ["", *format_table([("region", "trouble", "seen from", "explanation"), *troubles])]
    fences = {name: region.fence for name, region in sorted(status.regions.items()) if region.fence}
    if fences:
        witnesses = [name for name, region in status.regions.items() if region.role == "witness"]
        lines += ["", *roles.format_roles(fences, witnesses)]
    if status.links:
        lines += ["", *_format_links(status.links)]
    lines += _describe_standbys(status)
    lines += format_synchronous_queues(status)
    if status.voters:
        lines += ["", f"automatic failover: {summarize_voters(status.voters)}"]
    if status.problems:
        lines += ["", "wrong:", *(f"  {text}" for text in status.problems)]
    if status.all_notes:
        lines += ["", *(f"NOTE: {text}" for text in status.all_notes)]
    if status.has_own_program:
        lines += _suggest_own_repair(status)
    elif any(region.drift for region in status.regions.values()):
        lines += [
            "",
            "Definitions in the brokers differ from the declared ones. To repair them: "
            + suggest_command("warren up"),
        ]
    elif any(link.restarts or link.rivals for link in status.links):
        lines += [
            "",
            "To repair links with missing bindings or orphaned connections: "
            + suggest_command("warren up"),
        ]
    return "\n".join(lines)
