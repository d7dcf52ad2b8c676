"""What topology jobs left for somebody to know is told by the `up` that ran them, and by no other."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

import pytest

from tests.unit.warren.observe.status.administered import OUTPUTS
from warren.clients.kubernetes import ApiError
from warren.clients.stack import region as access
from warren.observe.status import job_notes

RAN = [
    "update kubernetes:core/v1:Secret east-definitions",
    "replace kubernetes:batch/v1:Job east-topology",
]


class Region:
    """A cluster with two pods of jobs."""

    asked: ClassVar = 0
    logs: ClassVar[dict[str, str]] = {}

    def __init__(self, _kubeconfig: str, context: str, _directory: Path) -> None:
        self.context = context

    def request(self, _method: str, path: str) -> Any:
        Region.asked += 1
        assert path.endswith("/pods?labelSelector=app.kubernetes.io/component%3Dtopology")
        return {
            "items": [
                {"metadata": {"name": "new", "creationTimestamp": "2026-12-20T20:00:02Z"}},
                {"metadata": {"name": "old", "creationTimestamp": "2026-12-19T20:00:02Z"}},
            ]
        }

    def request_text(self, _method: str, path: str) -> str:
        name = path.split("/")[-2]
        if name not in Region.logs:
            raise ApiError(404, "NotFound", name)
        return Region.logs[name]


@pytest.fixture(autouse=True)
def region(monkeypatch: pytest.MonkeyPatch) -> type[Region]:
    monkeypatch.setattr(access, "Cluster", Region)
    monkeypatch.setattr(Region, "asked", 0)
    monkeypatch.setattr(
        Region,
        "logs",
        {"new": "imported 3 queues\nKEPT queue a\nNOTE: b hangs\ndone", "old": "KEPT queue of old"},
    )
    return Region


def test_notes_of_the_newest_job_are_prefixed_with_their_region() -> None:
    assert job_notes.read_job_notes(RAN, OUTPUTS, Path()) == [
        "east: KEPT queue a",
        "east: NOTE: b hangs",
    ]


@pytest.mark.parametrize("changed", [[], RAN[:1], ["delete kubernetes:batch/v1:Job gone-topology"]])
def test_no_region_is_queried_when_no_job_ran(region: type[Region], changed: list[str]) -> None:
    assert job_notes.read_job_notes(changed, OUTPUTS, Path()) == []
    assert region.asked == 0


def test_missing_job_log_yields_no_notes(region: type[Region]) -> None:
    region.logs = {}
    assert job_notes.read_job_notes(RAN, OUTPUTS, Path()) == []


def test_foreign_outputs_yield_no_notes(region: type[Region]) -> None:
    assert job_notes.read_job_notes(RAN, {"something": "else"}, Path()) == []
    assert region.asked == 0
