"""What a stack's lab is started with."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from warren.project import labs
from warren.project.project import Project


class Started:
    """A lab that only remembers what it was asked for."""

    asked: list[tuple[list[str], list[str]]] = []  # noqa: RUF012 - of one test

    def __init__(self, *_: object) -> None:
        """Whose directory it is does not matter."""

    def up(self, regions: Sequence[str], versions: Sequence[str]) -> bool:
        self.asked.append((list(regions), list(versions)))
        return True


@pytest.mark.parametrize(
    ("settings", "images"),
    [
        ({}, ["4.3"]),
        ({"monitoring": True}, ["4.3", "monitoring"]),
        ({"monitoring": False, "rabbitmq": ["4.0"]}, ["4.0"]),
    ],
)
def test_the_images_that_a_stack_asks_for_are_built(
    monkeypatch: pytest.MonkeyPatch, settings: dict[str, Any], images: list[str]
) -> None:
    monkeypatch.setattr("warren.lab.api.Lab", Started)
    monkeypatch.setattr(Started, "asked", [])
    config = {"warren:lab": {"regions": ["east"], **settings}}
    project = Project(Path(), "warren", "dev", config)
    assert labs.ensure_lab(project, lambda _: None)
    assert Started.asked == [(["east"], images)]
