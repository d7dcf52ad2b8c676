"""`Failover`: the roles of clusters that stand in for each other."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, ClassVar, Self, Unpack, cast

import pulumi

from warren.components.failover.group import FailoverGroup
from warren.components.settings.keywords.validation import (
    refuse_arguments,
)
from warren.components.settings.models.arguments import FailoverArguments
from warren.components.settings.models.dr import ROLE_KEYS
from warren.components.settings.validation.model import Finding, Model
from warren.components.shared.internals import HasInternals
from warren.components.types import FailoverConfigKeywords, FailoverKeywords

_IMPLIED = {"shape": "active-passive", "replicate": "queues", "fence": True}
"""What holds for every `Failover`, and its config may spell out."""


class Failover(HasInternals[FailoverGroup]):
    """A primary and its standbys: replicated queues, fencing, and failover. This is not a resource.

    Create it before the program's clusters, and pass it to each member. `lost` also takes the name of a
    `RabbitMQCluster` that is no member. A cluster that is running joins with one rolling restart.

    To fail over, change `primary`, `standby` and `lost`, raise `epoch`, and run `pulumi up`.
    `Failover.from_config()` reads the arguments from `warren:dr` in the stack's config, where `warren
    failover` and the workflows write them. A program with roles of its own refuses a higher epoch there.

        dr = Failover(primary="east", standby=["west"], epoch=1)
        ca = CertificateAuthority("ca")
        ranges = ["10.0.0.0/8"]
        east = RabbitMQCluster("east", failover=dr, authority=ca, allowed_sources=ranges, opts=on_east)
        west = RabbitMQCluster("west", failover=dr, authority=ca, allowed_sources=ranges, opts=on_west)

    Raises:
        ArgumentError: the arguments are wrong, or the program ends without a member that is not in `peers`.
    """

    _ARGUMENTS: ClassVar[type[Model]] = FailoverArguments

    def __init__(self, **arguments: Unpack[FailoverKeywords]) -> None:
        """Validates the roles."""
        self._internals = FailoverGroup(arguments)

    @classmethod
    def from_config(cls, **arguments: Unpack[FailoverConfigKeywords]) -> Self:
        """Reads the arguments from `warren:dr` of the stack's config, where commands write new roles.

        Args:
            arguments: further ones, such as `exclude` or `peers`; no roles.
        """
        section: object = pulumi.Config("warren").get_object("dr")
        refuse_arguments("Failover.from_config", "", _validate_config(section, arguments))
        given = {
            key: value
            for key, value in cast("dict[str, Any]", section).items()
            if _IMPLIED.get(key) != value
        }
        failover = cls(**given, **arguments)
        failover._internals.is_from_config = True
        return failover


def _validate_config(section: object, arguments: Mapping[str, Any]) -> Iterator[Finding]:
    file = f"Pulumi.{pulumi.get_stack()}.yaml"
    if not isinstance(section, dict):
        yield (
            (),
            f"{file} lacks the roles; write under config: warren:dr: {{primary: east, standby: [west]}}",
        )
        return
    for key in arguments:
        if key in ROLE_KEYS or key in section:
            yield key, f"belongs to warren:dr in {file}; remove it from the program"
