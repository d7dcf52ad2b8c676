"""The option by which a resource says what a failover needs it for. A resource without a purpose is held."""

from __future__ import annotations

import copy
from collections.abc import Sequence
from dataclasses import dataclass
from enum import Flag, auto

import pulumi

DECLARED_METADATA = (
    "metadata.name",
    "metadata.namespace",
    "metadata.labels",
    "metadata.annotations",
)
"""The paths that hold a Kubernetes object's metadata. `metadata` itself would include the live object's
`managedFields`, which the API server refuses."""


class Purpose(Flag):
    """Why a failover registers a resource as the program says. Children have their parents' purposes too."""

    NONE = 0
    NEEDED = auto()
    """The new primary needs it to serve, so it is changed, or created."""
    FOLLOWS_ROLES = auto()
    """It is changed if it is deployed."""
    DEFINITIONS = auto()
    """It is changed or created if the failover applies the program's definitions. It restarts no broker."""
    NEW_CLUSTER = auto()
    """It is in a cluster that the failover leaves out, so its other purposes do not count."""


@dataclass(frozen=True)
class PurposeOption:
    """A transformation that changes nothing, since `ResourceOptions` has no place for an option of ours."""

    purpose: Purpose
    held: Sequence[str]

    def __call__(self, _: pulumi.ResourceTransformationArgs) -> None:
        """Leaves the resource as it is."""


def add_purpose(
    opts: pulumi.ResourceOptions | None, purpose: Purpose, *, held: Sequence[str] = ()
) -> pulumi.ResourceOptions:
    """Returns options with a purpose.

    Args:
        held: the paths of a deployed resource's properties that have nothing to do with the roles. A change
            there causes no update. If another change does, the Kubernetes provider sends these paths as the
            live object has them (`handleSSAIgnoreFields`); a replacement gets them from the program.
    """
    options = copy.copy(opts or pulumi.ResourceOptions())
    options.transformations = [*(options.transformations or ()), PurposeOption(purpose, held)]
    return options


def list_purpose_options(opts: pulumi.ResourceOptions) -> list[PurposeOption]:
    return [item for item in opts.transformations or () if isinstance(item, PurposeOption)]
