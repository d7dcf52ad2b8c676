"""The status of a stack. Queries all regions in parallel, with timeouts, so that lost regions do not
block it."""

from __future__ import annotations

import concurrent.futures
import math
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from warren.components.shared.stack_outputs import StackOutputs
from warren.observe.status import region_query, unprotected
from warren.observe.status.links import assess_link, assess_link_of_lost_region, assess_standby_link
from warren.observe.status.owners import QueriedStack, assess_owned_links
from warren.observe.status.region_query import RegionAnswers
from warren.observe.status.status_model import RegionStatus, StackStatus
from warren.observe.status.synchronous import add_synchronous_queues
from warren.project.declared_roles import DeclaredRoles
from warren.project.suggestions import suggest_command
from warren.recover.decision import unfinished
from warren.recover.decision.program_roles import describe_program_change
from warren.recover.decision.readiness import Readiness, assess_readiness
from warren.recover.decision.stack_file import compare_declared_roles, compare_with_lost_primary
from warren.recover.detection import roles
from warren.recover.detection.agent_reports import States
from warren.recover.detection.replicas import describe_notices
from warren.recover.detection.revisions import describe_outdated, has_revision, is_outdated
from warren.recover.detection.trouble import collect_signals, diagnose_regions
from warren.recover.detection.voters import list_stall_problems, list_voter_problems, parse_voters


def fetch_status(
    stack: str,
    outputs: StackOutputs[str],
    directory: Path,
    declared: DeclaredRoles | None = None,
    *,
    returned: bool = True,
) -> StackStatus:
    """Returns the status of a stack.

    Args:
        stack: its name; "" if unknown, as with `--break-glass`.
        outputs: its outputs, with the roles of the stack file.
        directory: relative kubeconfigs are below it.
        declared: the roles in the stack file; None without one.
        returned: also query regions in `dr.lost` from which another one receives heartbeats.
    """
    found = query_stack(outputs, directory, returned=returned)
    return add_owned_links([assess_stack(stack, outputs, found, declared)], [found])[0]


def query_stack(
    outputs: StackOutputs[str], directory: Path, *, returned: bool = True
) -> dict[str, RegionAnswers]:
    """Returns each region's answers. Arguments as for `fetch_status`."""
    found = _query_regions(
        [name for name in outputs.regions if name not in outputs.lost], outputs, directory
    )
    back = _list_returned_regions(outputs.lost, found) if returned else []
    if returned and not any(item.region.reachable for item in found.values()):
        back = list(outputs.lost)  # if no region answers, try the lost ones too
    found |= _query_regions(back, outputs, directory)
    return {
        name: found.get(name) or region_query.skip_lost_region(name, outputs)
        for name in outputs.regions
    }


def add_owned_links(
    statuses: Sequence[StackStatus], answers: Sequence[Mapping[str, RegionAnswers]]
) -> list[StackStatus]:
    """Returns the statuses of several stacks with the links of link objects."""
    result = list(statuses)
    stacks = [
        QueriedStack(found, one.primary) for found, one in zip(answers, statuses, strict=True)
    ]
    for index, link in assess_owned_links(stacks):
        notes = [
            f"{link.name} is checked at one end only; add --context {name}=CONTEXT"
            for name in (link.from_, link.to)
            if not any(name in found for found in answers)
        ]
        old = result[index]
        result[index] = replace(old, links=[*old.links, link], notes=[*old.notes, *notes])
    return result


def assess_stack(
    stack: str,
    outputs: StackOutputs[str],
    found: Mapping[str, RegionAnswers],
    declared: DeclaredRoles | None,
) -> StackStatus:
    """Returns a stack's status from its regions' answers, without the links of link objects."""
    gone = {name for name, item in found.items() if item.region.lost}
    back = [name for name in outputs.lost if name in found and name not in gone]
    reports = {key: value for item in found.values() for key, value in item.reports.items()}
    depths = {key: value for item in found.values() for key, value in item.depths.items()}
    bindings = {key: value for item in found.values() for key, value in item.bindings.items()}
    consumers = {key: value for item in found.values() for key, value in item.consumers.items()}
    states = {name: item.measured for name, item in found.items()}
    regions = {name: item.region for name, item in found.items()}
    primary, epoch = assign_roles(outputs, regions)
    links = [
        assess_link_of_lost_region(spec, depths, states)
        if {spec.from_, spec.to} & gone
        else assess_standby_link(spec, reports)
        if spec.watch.only_while_open and spec.to != primary
        else assess_link(spec, reports, depths, bindings, consumers, states)
        for spec in outputs.links
    ]
    _add_external_problems(primary, found)
    voters = parse_voters(states)
    for name, voter in voters.items():
        # That a region in dr.lost is silent is no news.
        hears = {other: is_heard or other in gone for other, is_heard in voter.hears.items()}
        regions[name].problems += list_voter_problems(
            voter if voter.obstacle else replace(voter, hears=hears), primary
        )
    if primary in voters:
        regions[primary].problems += list_stall_problems(voters[primary])
    journals = [item.journal for item in found.values()]
    for item in found.values():
        item.region.problems += unfinished.describe_running(item.journal)
    if declared is not None:
        # Only if its API answers: otherwise `up` would wait for it.
        for name in (one for one in back if regions[one].reachable):
            was_primary = any(entry.lost == name for journal in journals for entry in journal[-1:])
            failback = f"; or, to fail back: {suggest_command(f'warren failback --to {name}')}"
            regions[name].add_lasting_problem(
                f"it is back, but still in dr.lost: remove {name} from it in {declared.file}, then run "
                f"{suggest_command('warren up')}{failback if was_primary else ''}"
            )
    looks = {
        name: collect_signals(
            item.reachable, item.nodes_ready, item.nodes_wanted, item.warden, item.fence
        )
        for name, item in regions.items()
        if not item.lost
    }
    denied = [name for name, item in found.items() if item.lacks_access]
    for name, trouble in diagnose_regions(looks, denied).items():
        regions[name].trouble = trouble
    told = {name: region.fence for name, region in regions.items()}
    taken = roles.find_takeovers(told)
    standbys = {
        name: ready
        for name in outputs.regions
        if name not in gone
        and (lost := roles.find_replaced_region(name, primary, taken, list(regions)))
        and (ready := assess_readiness(name, lost, outputs.links, states)) is not None
    }
    _flag_outdated_regions(outputs, regions, standbys, states)
    serving = [primary] if taken is None else [name for name in regions if name not in taken]
    differs, is_lost = None, taken is None and primary in regions and _is_lost(regions[primary])
    living = {
        name: standbys.get(name)
        for name, one in regions.items()
        if one.role == "standby" and one.fence
    }
    if declared is not None:
        made = unfinished.find_command_of_epoch(journals, epoch)
        differs = (
            compare_with_lost_primary(
                declared, primary, epoch, _choose_successor(declared.primary, living)
            )
            if is_lost
            else compare_declared_roles(declared, told, primary, epoch, promotion=made)
        )
    status = StackStatus(
        stack,
        primary,
        epoch,
        regions,
        links,
        standbys,
        outputs.domain,
        unfinished=unfinished.find_unfinished_promotion(journals),
        general=[differs.text] if differs is not None and differs.wrong else [],
        notes=[
            *([differs.text] if differs is not None and not differs.wrong else []),
            *(text for journal in journals for text in unfinished.describe_gaps(journal, epoch)),
            *(
                _describe_program_failover(outputs, primary, epoch, living)
                if is_lost
                else _describe_program_roles(outputs, regions, primary, epoch)
            ),
            *describe_notices(
                outputs.links,
                states,
                unfinished.find_demotion_times(journals) | {primary: math.inf},
            ),
            *unprotected.describe_unlinked_standbys(
                (name for name, spec in outputs.regions.items() if spec.role == "standby"),
                outputs.links,
            ),
            *unprotected.describe_inventories(serving, standbys, outputs.links, states),
            *unprotected.describe_client_losses(serving, states),
        ],
        voters=voters,
        has_own_program=bool(outputs.declared_by),
    )
    return add_synchronous_queues(status, states, declared.without_standby if declared else None)


def _is_lost(region: RegionStatus) -> bool:
    return region.lost or (region.trouble is not None and region.trouble.kind == "lost")


def _choose_successor(declared: str, standbys: Mapping[str, Readiness | None]) -> str | None:
    """Returns the declared primary if it is among these standbys, and else the one that would lose least."""

    def rank_standby(name: str) -> tuple[bool, ...]:
        ready = standbys[name]
        return name == declared, bool(ready and ready.synchronous), bool(ready and ready.ready)

    return max(sorted(standbys), key=rank_standby, default=None)


def _describe_program_failover(
    outputs: StackOutputs[str], lost: str, epoch: int, standbys: Mapping[str, Readiness | None]
) -> list[str]:
    """Says what a program of the user's own has to declare, to replace a lost primary."""
    successor = _choose_successor(outputs.primary, standbys)
    if not outputs.declared_by or successor is None:
        return []
    gone = {*outputs.lost, lost} - {successor}
    change = describe_program_change(outputs, successor, max(epoch + 1, outputs.epoch), gone)
    return [f"an update can fail over to {successor}. {change}"] if change else []


def _describe_program_roles(
    outputs: StackOutputs[str], regions: Mapping[str, RegionStatus], primary: str, epoch: int
) -> list[str]:
    """Says what a program of the user's own has to declare, if its last update had other roles."""
    if outputs.declared_by in (None, "RabbitMQCluster") or epoch < outputs.epoch:
        return []
    lost = {name for name in outputs.lost if name in regions and not regions[name].reachable}
    if primary != outputs.primary and _is_lost(regions[outputs.primary]):
        lost.add(outputs.primary)
    change = describe_program_change(outputs, primary, epoch, lost - {primary})
    return (
        [f"the regions' roles differ from those of the program's last update. {change}"]
        if change
        else []
    )


def _add_external_problems(primary: str, found: Mapping[str, RegionAnswers]) -> None:
    """Adds the problems of the vhosts' own shovels and upstreams. `up` does not wait for them: another
    cluster's outage is not the stack's to repair."""
    for name, item in found.items():
        for text in item.stopped:
            item.region.add_lasting_problem(text)
        if name == primary and item.fetching not in ("", primary):
            item.region.add_lasting_problem(
                f"it gets no messages from external clusters, whose shovels and upstreams are still in "
                f"{item.fetching}: run {suggest_command('warren up')}"
            )


def _flag_outdated_regions(
    outputs: StackOutputs[str],
    regions: Mapping[str, RegionStatus],
    standbys: dict[str, Readiness],
    states: States,
) -> None:
    """Adds a problem to each region that lacks changes of the stack, which makes a standby not ready."""
    candidates = [name for name in regions if name in standbys or has_revision(name, states)]
    for name in candidates:
        if any(is_outdated(name, other, states) for other in regions if other != name):
            text = describe_outdated(name, outputs)
            regions[name].problems.append(text)
            if (ready := standbys.get(name)) is not None:
                reasons = [*ready.reasons, text]
                standbys[name] = replace(ready, ready=False, copies_ready=False, reasons=reasons)


def _query_regions(
    names: Sequence[str], outputs: StackOutputs[str], directory: Path
) -> dict[str, RegionAnswers]:
    """Queries several regions in parallel."""
    with concurrent.futures.ThreadPoolExecutor(max(1, len(names))) as pool:
        answers = pool.map(lambda name: region_query.query_region(name, outputs, directory), names)
        return dict(zip(names, answers, strict=True))


def _list_returned_regions(lost: Sequence[str], found: Mapping[str, RegionAnswers]) -> list[str]:
    """Returns the regions in `dr.lost` from which another one receives heartbeats again."""
    looks = [
        collect_signals(True, 0, 0, item.region.warden, item.region.fence)
        for item in found.values()
    ]
    return [
        name
        for name in lost
        if any(look.hears.get(name) and name not in look.doubts for look in looks)
    ]


def assign_roles(
    outputs: StackOutputs[str], regions: Mapping[str, RegionStatus]
) -> tuple[str, int]:
    """Returns the primary and its epoch, and adds problems of the roles to the regions."""
    told = {name: region.fence for name, region in regions.items()}
    primary, epoch = roles.find_current_primary(told, outputs.primary, outputs.epoch)
    taken = roles.find_takeovers(told)
    fenced = any(told.values())
    for name, region in regions.items():
        if region.fenced and region.nodes_ready:
            wrong = list(roles.list_role_problems(name, told))
            if region.warden.unfenced:
                region.problems.append(
                    "fencing does not work, so do not restart its brokers: the agent "
                    f"{region.warden.unfenced}"
                )
            region.problems += [*wrong, *_suggest_reopening(name, primary, regions)]
            # It stays closed until a failback returns its traffic.
            region.lasting += wrong if name in (taken or {}) else []
        if region.role == "witness":
            continue
        if region.fenced:
            region.role = "primary" if name == primary else "standby"
            if taken is not None:
                region.role = "standby" if name in taken else "active"
        elif fenced and taken is None and (name == primary) is not (region.role == "primary"):
            # It does not answer, and other regions report another primary.
            region.was = "" if name == primary else region.role
            region.role = "primary" if name == primary else "standby"
    return primary, epoch


def _suggest_reopening(name: str, primary: str, regions: Mapping[str, RegionStatus]) -> list[str]:
    """Returns the command that opens a restarted primary, if that waits for regions which nobody hears."""
    role = regions[name].fence
    if name != primary or role is None or role.open or role.settled:
        return []
    silent = [
        other
        for other, region in regions.items()
        if other != name
        and not (region.nodes_ready and region.reachable)
        and not role.heard.get(other)
    ]
    if not silent:
        return []
    lost = " --without ".join(sorted(silent, key=lambda other: regions[other].role == "active"))
    command = suggest_command(f"warren failover --to {name} --lost {lost}")
    return [f"if no other region serves applications, open it: {command}"]
