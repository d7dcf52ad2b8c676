"""A region that leaves the stack file takes no message with it unless somebody says so."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from tests.support.cloud_regions import values
from tests.unit.warren.recover.brokers import East, answering
from tests.unit.warren.recover.estate import KNOWN
from warren.components.settings import parse
from warren.deploy import removal
from warren.deploy.losses import check_losses
from warren.errors import WarrenError


@pytest.fixture
def east(monkeypatch: pytest.MonkeyPatch) -> East:
    return answering(monkeypatch)


def silent(*_: Any) -> None:
    raise WarrenError("east is silent: no route.", "")


def refused() -> str:
    with pytest.raises(WarrenError) as error:
        removal.refuse_region_loss(KNOWN, ["east"], "prod", Path())
    assert "warren up --stack prod --delete-messages-of east" in error.value.remedy
    return error.value.message


def test_region_with_messages_or_unknown_counts_is_not_removed(
    east: East, monkeypatch: pytest.MonkeyPatch
) -> None:
    """What regions keep for one another is no reason."""
    east.queues["warren.tee.x"] = [{}]
    removal.refuse_region_loss(KNOWN, ["east"], "prod", Path())
    east.fill("work", 3)
    east.queues["log"] = [{}]
    assert "queues: shop/log (1), shop/work (3). Nothing was changed." in refused()
    monkeypatch.setattr(removal, "LiveRegion", silent)
    assert "unknown (east is silent: no route)" in refused()


def test_down_lists_the_messages_it_would_delete(
    east: East, monkeypatch: pytest.MonkeyPatch
) -> None:
    known = replace(KNOWN, regions={"east": KNOWN.regions["east"]})
    assert list(removal.describe_held_messages(known, Path())) == []
    east.fill("work", 3)
    assert list(removal.describe_held_messages(known, Path())) == ["east: shop/work (3)"]
    monkeypatch.setattr(removal, "LiveRegion", silent)
    (told,) = removal.describe_held_messages(known, Path())
    assert told == "east: messages in its queues are unknown (east is silent: no route)"
    assert list(removal.describe_held_messages(replace(known, lost=["east"]), Path())) == [], (
        "not contacted"
    )


@pytest.mark.parametrize(
    ("declared", "gone"),
    [
        ({"west": {}}, ["east"]),
        ('{"west": {}}', ["east"]),
        ({"east": {}, "west": {}, "new": {}}, []),
        ("[", []),
        (None, []),
    ],
)
def test_removed_regions_follow_from_the_stack_file(declared: object, gone: list[str]) -> None:
    known = replace(KNOWN, regions=dict.fromkeys(("east", "west"), KNOWN.regions["east"]))
    project: Any = SimpleNamespace(section=lambda _key: declared)
    assert removal.list_removed_regions(known, project) == gone


def test_up_checks_losses_before_any_change(monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[Any] = []
    checked: list[str] = []
    monkeypatch.setattr(
        removal, "refuse_region_loss", lambda _known, regions, *_: asked.append(regions)
    )
    project: Any = SimpleNamespace(section=lambda _key: {}, stack="prod", directory=Path())

    def refuse(declared: Any, allowed: list[str]) -> list[Any]:
        asked.clear()
        checked[:] = check_losses(KNOWN, project, declared, allowed)
        return asked

    assert refuse(None, []) == [sorted(KNOWN.regions)]
    assert refuse(None, list(KNOWN.regions)) == [[]]
    regions = {name: {"cloud": "existing", "context": name} for name in ("east", "west", "lost")}
    roles = {"primary": "east", "lost": ["lost"]}
    declared = parse(values(regions, dr=roles))
    assert refuse(declared, ["west"]) == [["east"]]
    assert sorted(checked) == ["brokers/west", "region/east", "region/west"]
    accepting = parse({**values(regions, dr=roles), "accept_loss": ["brokers/east", "region/west"]})
    assert refuse(accepting, []) == [["east"]]
