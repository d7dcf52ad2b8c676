"""Settings of the automatic failover."""

from __future__ import annotations

from collections.abc import Iterator

from pydantic import Field

from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import Duration, Label, duration_ms

DEFAULT_LEASE = "15s"
"""It outlasts the loss of one broker: an election in the region, and new connections to the other voters."""

_RANGES = {
    "lease": ("5s", "5m"),
    "max_lag": ("5s", "10m"),
    "max_stall": ("30s", "7d"),
    "hold_down": ("10s", "7d"),
}
"""The shortest and the longest of each duration. Leases are renewed, and lags measured, once a second."""


class AutomaticFailover(Model):
    """A standby replaces a lost primary without a person, if a majority of the voters agrees."""

    witness: Label | None = Field(
        default=None,
        description="The third voter, for a stack with one standby. It is never primary. Unless it is the "
        "end of a link, it gets none of the topology, and has one broker unless its own "
        "`broker.replicas` says otherwise.",
    )
    lease: Duration = Field(
        default=DEFAULT_LEASE,
        description="For how long a majority promises the primary to open no other region. The primary "
        "closes a tenth of it earlier, at least 1s. An outage lasts about this long and a few seconds more; "
        "a shorter one may not outlast the loss of one broker. 5s to 5m.",
    )
    max_lag: Duration = Field(
        default="30s",
        description="A standby whose replica is further behind is not promoted, and an alert calls a "
        "person. 5s to 10m.",
    )
    max_stall: Duration = Field(
        default="5m",
        description="A primary that the voters still hear is replaced only after it has confirmed nothing "
        "for this long. It is never replaced for a memory or disk alarm, nor by a standby that has an alarm. "
        "30s to 7d.",
    )
    hold_down: Duration = Field(
        default="10m",
        description="Time after an automatic promotion in which a stalled primary (`max_stall`) is not "
        "replaced. A lost primary is replaced at any time. 10s to 7d.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports durations outside their ranges."""
        for key, (shortest, longest) in _RANGES.items():
            value: str = getattr(self, key)
            if not duration_ms(shortest) <= duration_ms(value) <= duration_ms(longest):
                yield key, f"{value} is out of range; write {shortest} to {longest}"
