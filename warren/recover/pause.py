"""Pauses and resumes the automatic failover. Regions that do not answer learn of it from the others."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from warren.clients.stack.region import POLL_SECONDS, LiveRegion, ask_regions, set_parameter
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import name_project, name_setting, suggest_command
from warren.recover.detection.voters import Voter, parse_voter
from warren.recover.journal.journal import describe_user

PAUSE_PARAMETER = "warren_pause"
"""The global parameter with the last pause or resume (`warren_agent_ballot.erl`)."""
REPORTED_SECONDS = 30.0
"""Time limit for the agents to report it."""


@dataclass(frozen=True)
class PauseResult:
    """The result of a pause or a resume.

    Attributes:
        changed: false if all voters that answer were in that state already.
        confirmed: the voters that report it, which are a majority.
        unconfirmed: the others.
    """

    paused: bool
    changed: bool
    confirmed: Sequence[str]
    unconfirmed: Sequence[str]


def set_pause(
    outputs: StackOutputs[str], directory: Path, progress: Progress, *, paused: bool
) -> PauseResult:
    """Pauses or resumes, and waits until the voters report it.

    Raises:
        WarrenError: The stack has no automatic failover, or no majority of its voters reports the change.
    """
    regions, silent = ask_regions(
        [name for name in outputs.regions if name not in outputs.lost],
        lambda name: LiveRegion(outputs, name, directory),
    )
    for name, error in silent.items():
        progress(f"skipped {name}: {error.message}")
    voters = _ask_voters(regions)
    if not voters:
        raise WarrenError(
            "No region that answers reports an automatic failover.",
            f"It needs {name_setting('dr.automatic')} in the {name_project()}. Check "
            f"{suggest_command('warren status')}.",
            1 if silent else 2,
        )
    everybody = sorted({name for voter in voters.values() for name in voter.hears})
    asked = {name: regions[name] for name in voters}
    changed = len(_list_confirming(voters, paused=paused)) < len(voters)
    if changed:
        serial = max(voter.pause_serial for voter in voters.values()) + 1
        text = json.dumps({"v": 1, "serial": serial, "paused": paused, "by": describe_user()})
        _, errors = ask_regions(list(asked), lambda name: _store_pause(asked[name], text))
        for name, error in errors.items():
            progress(f"skipped {name}: {error.message}")
    confirmed: list[str] = []
    for _ in poll(REPORTED_SECONDS, every=POLL_SECONDS):
        confirmed = _list_confirming(_ask_voters(asked), paused=paused)
        if len(confirmed) == len(asked):
            break
    unconfirmed = [name for name in everybody if name not in confirmed]
    if len(confirmed) <= len(unconfirmed):
        raise WarrenError(
            f"No majority of the voters reports that it is {'paused' if paused else 'resumed'}: "
            f"{', '.join(unconfirmed)} do not. They learn of it when they hear a region that does.",
            f"Check {suggest_command('warren status')}.",
        )
    return PauseResult(paused, changed, confirmed, unconfirmed)


def _ask_voters(regions: Mapping[str, LiveRegion]) -> dict[str, Voter]:
    found, _ = ask_regions(
        list(regions), lambda name: parse_voter(regions[name].fetch_agent_state())
    )
    return {name: voter for name, voter in found.items() if voter is not None}


def _list_confirming(voters: Mapping[str, Voter], *, paused: bool) -> list[str]:
    return sorted(name for name, voter in voters.items() if (voter.paused_by is not None) == paused)


def _store_pause(region: LiveRegion, text: str) -> None:
    with region.management() as management:
        set_parameter(management, PAUSE_PARAMETER, text)
