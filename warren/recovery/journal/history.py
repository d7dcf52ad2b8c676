"""All promotions, from the regions' journals; and those that `up` makes from the stack file."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from components.outputs import EstateOutputs
from warren.errors import WarrenError
from warren.recovery.journal.entry import Entry, merged, put_ended, title
from warren.recovery.journal.journal import Journal, entry, now
from warren.recovery.region import cluster_of, each, refuse_unknown
from warren.runtime.progress import Progress as Say
from warren.runtime.suggestions import suggest_command


@dataclass(frozen=True)
class History:
    """The promotions of an estate.

    Attributes:
        entries: oldest first.
        silent: regions that did not answer, with the reasons.
    """

    entries: Sequence[Entry]
    silent: Sequence[str]


def history(known: EstateOutputs[str], without: Sequence[str], directory: Path) -> History:
    """Reads the journals of all regions.

    Args:
        known: the stack's outputs.
        without: regions to skip.
        directory: of the project.

    Raises:
        WarrenError: no region answers, or one of `without` does not exist.
    """
    refuse_unknown(known, *without)
    journals, errors = each(
        [name for name in known.regions if name not in without],
        lambda name: _journal(known, name, directory).entries(),
    )
    silent = [f"skipped {name}: {error.message}" for name, error in errors.items()]
    if not journals:
        raise WarrenError("No region answers.", "; ".join(silent))
    return History(merged(list(journals.values())), silent)


def _journal(known: EstateOutputs[str], name: str, directory: Path) -> Journal:
    cluster = cluster_of(known, name, directory)
    cluster.check(attempts=1)
    return Journal(name, cluster, known.namespace)


def table(entries: Sequence[Entry]) -> str:
    """The promotions as text."""
    if not entries:
        return "There were no promotions."
    return "\n".join(line for entry in entries for line in _lines(entry))


def _lines(entry: Entry) -> list[str]:
    end = (
        f"{entry.outcome} ({entry.ended})" if entry.ended else "running, or its command was stopped"
    )
    return [
        f"{entry.began}  epoch {entry.epoch}  {entry.title}  by {entry.by}",
        *(f"    {step.seconds:6.1f} s  {title(step.name)}: {step.said}" for step in entry.steps),
        f"    {end}",
    ]


def journaled(before: str, known: EstateOutputs[str], directory: Path, say: Say) -> str:
    """Journals that this `up` changed the primary, and returns a summary.

    Returns "" if a command promoted the region before: then the journals have it already.

    Args:
        before: the primary after the last `up`, another one than now.
        known: the stack's outputs.
        directory: of the project.
        say: prints which journals could not be written. `up` needs none of them.
    """
    to = known.primary
    outcome = f"{to} replaced {before} as primary, as the stack file declares"
    summary = (
        f"{outcome}. Unacknowledged messages of {before} were not delivered in {to}; to deliver them: "
        f"{suggest_command(f'warren replay --of {before} --in {to}')}"
    )
    try:
        entries = history(known, known.lost, directory).entries
    except WarrenError as error:
        say(f"NOTE: no journal has the promotion of {to}: {error}")
        return summary
    made = [one.to for one in entries if one.epoch == known.epoch and one.kind != "drill"]
    if made[-1:] == [to]:
        return ""
    promotion = replace(entry(to, before, known.epoch, "up"), ended=now(), outcome=outcome)
    _, errors = each(
        [name for name in known.regions if name not in known.lost],
        lambda name: _journal(known, name, directory).change(
            lambda entries: put_ended(entries, promotion)
        ),
    )
    for error in errors.values():
        say(f"NOTE: {error.message} It lacks the promotion of {to}")
    return summary
