"""Asks the brokers whether a deployment would delete messages."""

from __future__ import annotations

from collections.abc import Collection

from warren.clients.stack.region import LiveRegion
from warren.components.settings import Settings
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy import removal
from warren.errors import WarrenError
from warren.project.declared_roles import read_lost_regions
from warren.project.project import Project
from warren.project.suggestions import suggest_command
from warren.recover.detection.replicas import is_replicated
from warren.recover.journal.records import has_unfinished_replay
from warren.recover.promotion.standby import needs_replay


def check_losses(
    outputs: StackOutputs[str] | None,
    project: Project,
    declared: Settings | None,
    delete_messages_of: Collection[str],
) -> list[str]:
    """Refuses to delete regions whose queues still hold messages, and standby copies that are needed.

    Returns:
        The losses that the program's guards may accept then: they can't ask the brokers.
    """
    if outputs is None:
        return []
    _refuse_incomplete_replicas(outputs, project)
    meant = [f"{kind}/{region}" for region in delete_messages_of for kind in ("region", "brokers")]
    accepted = {*meant, *(declared.accept_loss if declared else ())}
    gone = [
        region
        for region in removal.list_removed_regions(outputs, project)
        if f"region/{region}" not in accepted
    ]
    removal.refuse_region_loss(outputs, gone, project.stack, project.directory)
    return [*meant, *(f"region/{name}" for name in gone)]


def _refuse_incomplete_replicas(outputs: StackOutputs[str], project: Project) -> None:
    """The program's guard refuses what the state shows: a lost region, and copies without any replica."""
    if read_lost_regions(project):
        return
    links = outputs.links
    for source, target in sorted({(link.from_, link.to) for link in links if link.kind == "copy"}):
        if is_replicated(links, source, target):
            state = LiveRegion(outputs, target, project.directory).require_agent_state()
            if has_unfinished_replay(state):
                raise WarrenError(
                    f"{target} is still replaying standby copies, which the update would end.",
                    "Let warren 0.11.0 (commit 14edfc7e) finish that promotion. Nothing was changed.",
                    2,
                )
            if needs_replay(links, source, target, state):
                raise WarrenError(
                    f"The update would end the standby copies of {source} in {target}, whose replica is not "
                    "complete yet.",
                    f"Wait until {suggest_command('warren status')} shows the links of kind replication as "
                    "running. Nothing was changed.",
                    2,
                )
