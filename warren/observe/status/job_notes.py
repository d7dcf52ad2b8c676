"""Notes of an update's Jobs, as on queues that they kept and connections that hang."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from warren.clients.kubernetes import ApiError
from warren.clients.pods import list_pods, read_log
from warren.clients.stack.outputs import parse_outputs_or_none
from warren.clients.stack.region import open_cluster
from warren.components.shared.stack_outputs import StackOutputs
from warren.values import Properties

_JOB = re.compile(r"\S+ kubernetes:batch/v1:Job (.+)-(topology|prepare|grow)")
"""A changed Job in the output of an engine."""

_NOTES = ("KEPT ", "NOTE: ")
"""Prefixes of notes in a job's log (`components/erlang/apps/warren_topology`)."""


def read_job_notes(changed: Sequence[str], outputs: Properties, directory: Path) -> list[str]:
    """Returns the notes, one line each, with the region.

    Regions that do not answer are skipped: the notes are optional, and `status` reports the region.

    Args:
        changed: the changes of a run, one line each.
    """
    jobs = [found.groups() for line in changed if (found := _JOB.fullmatch(line))]
    known = parse_outputs_or_none(outputs)
    if known is None:
        return []
    return [
        f"{region}: {line}"
        for region, task in sorted(jobs)
        if region in known.regions
        for line in _read_region_notes(region, task, known, directory)
    ]


def _read_region_notes(
    region: str, task: str, outputs: StackOutputs[str], directory: Path
) -> Iterator[str]:
    try:
        cluster = open_cluster(outputs, region, directory)
        selector = (
            "app.kubernetes.io/component%3Dtopology"
            if task == "topology"
            else f"job-name%3Drabbitmq-{task}"
        )
        pods = list_pods(cluster, outputs.namespace, selector)
        if not pods:
            return
        newest = max(pods, key=lambda pod: pod["metadata"]["creationTimestamp"])
        log = read_log(cluster, outputs.namespace, newest["metadata"]["name"])
    except OSError, ApiError:
        return
    yield from (line for line in log.splitlines() if line.startswith(_NOTES))
