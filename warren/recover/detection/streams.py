"""Which messages of the primary's streams a standby lacks, however long it waits. Pure functions."""

from __future__ import annotations

from warren.recover.detection.agent_reports import States
from warren.recover.detection.replicas import read_replica


def list_stream_gaps(source: str, target: str, states: States) -> list[str]:
    """Returns why the streams of `target` lack messages of `source`, as clauses of a summary."""
    names = read_replica(states.get(target), source).errors.get("streams")
    return [f"streams of {source} have entries that can't be replicated ({names})"] if names else []
