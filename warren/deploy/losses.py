"""Asks the brokers whether a deployment would delete messages."""

from __future__ import annotations

from collections.abc import Collection

from warren.components.settings import Settings
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy import removal
from warren.project.project import Project


def check_losses(
    outputs: StackOutputs[str] | None,
    project: Project,
    declared: Settings | None,
    delete_messages_of: Collection[str],
) -> list[str]:
    """Refuses to delete regions whose queues still hold messages.

    Returns:
        The losses that the program's guards may accept then: they can't ask the brokers.
    """
    if outputs is None:
        return []
    meant = [f"{kind}/{region}" for region in delete_messages_of for kind in ("region", "brokers")]
    accepted = {*meant, *(declared.accept_loss if declared else ())}
    gone = [
        region
        for region in removal.list_removed_regions(outputs, project)
        if f"region/{region}" not in accepted
    ]
    removal.refuse_region_loss(outputs, gone, project.stack, project.directory)
    return [*meant, *(f"region/{name}" for name in gone)]
