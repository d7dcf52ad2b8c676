"""The keys of the links that a stack declares between its regions."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.models.link_options import LinkOptions
from warren.components.settings.models.links.base import LinkBase


class DeclaredLink(LinkOptions, LinkBase):
    """A federation or a shovel between two regions. Either end may follow the primary."""

    follow_primary: bool = Field(
        default=True,
        description="Whether a source that has a standby, or is one, stands for whichever of them is the "
        "primary. With false the link carries only what is published in the source itself.",
    )
    ack_mode: Literal["on-confirm", "on-publish", "no-ack"] = Field(
        default="on-confirm",
        description="Acknowledgement mode. Only on-confirm loses no messages; the others are faster.",
    )
    # RabbitMQ takes up to 65535. Below 5 a slow network ends links; above 600 a lost one goes unnoticed for
    # over 20 minutes.
    heartbeat: Annotated[int, Field(ge=5, le=600)] = Field(
        default=10,
        description="Seconds; how soon a silent WAN is noticed (twice this). With `to: primary` the default "
        "is 5.",
    )

    def find_obstacles_to_following(self, end: str) -> Iterator[tuple[str, str]]:
        del end
        return iter(())
