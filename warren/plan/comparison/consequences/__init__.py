"""What a difference means for messages, clients and operators, as messages for the reviewer."""

from warren.plan.comparison.consequences.backup import (
    describe_backup_change,
    describe_bucket,
    is_backup_object,
    is_of_backup_bucket,
)
from warren.plan.comparison.consequences.clouds import describe_cloud_change
from warren.plan.comparison.consequences.generated import GENERATED_RULES
from warren.plan.comparison.consequences.kubernetes import KUBERNETES_RULES
from warren.plan.comparison.consequences.model import ChangeKind, Consequence, ResourceChange
from warren.plan.comparison.consequences.providers import (
    KUBERNETES_PROVIDER,
    describe_provider_change,
)
from warren.plan.comparison.consequences.stack import describe_stack_changes

__all__ = [
    "ChangeKind",
    "Consequence",
    "ResourceChange",
    "describe_stack_changes",
    "list_consequences",
]


def list_consequences(change: ResourceChange) -> list[Consequence]:
    """Returns what a reviewer needs to know about a change; empty if it is self-explanatory."""
    effects: list[Consequence] = []
    if change.type.startswith("kubernetes:"):
        rule = (
            describe_backup_change
            if is_backup_object(change)
            else KUBERNETES_RULES.get(change.type.rpartition(":")[2])
        )
    elif change.type == KUBERNETES_PROVIDER:
        rule = describe_provider_change
    elif is_of_backup_bucket(change):
        rule = describe_bucket
    else:
        rule = GENERATED_RULES.get(change.type, describe_cloud_change)
    if rule is not None:
        effects += rule(change)
    if change.before.get("retain") and not change.is_deleted and not change.after.get("retain"):
        effects.append(
            Consequence(
                "It is no longer retained when it is removed from the stack (retainOnDelete).",
                is_dangerous=True,
            )
        )
    if not change.before.get("protect"):
        return effects
    if change.is_deleted:
        effects.append(
            Consequence(
                "It is protected, so `up` refuses this. First run an `up` with protect: false."
            )
        )
    elif not change.after.get("protect"):
        effects.append(
            Consequence("It is no longer protected: a later `up` can delete it.", is_dangerous=True)
        )
    return effects
