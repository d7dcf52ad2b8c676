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
from warren.clients.stack import region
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


def node(ordinal: int) -> str:
    return f"rabbit@rabbitmq-{ordinal}.rabbitmq-nodes.rabbitmq.svc.cluster.local"


def on(*ordinals: int) -> dict[str, Any]:
    return {"members": [node(ordinal) for ordinal in ordinals], "node": node(ordinals[0])}


@pytest.mark.parametrize(
    ("of", "stays", "told"),
    [
        ({"work": on(0, 1, 2), "audit": {"node": node(0)}}, 3, ""),
        ({"work": on(0, 1, 4)}, 3, ""),
        ({"work": on(0, 3, 4)}, 3, "shop/work (keeps 1 of 3 members)"),
        ({"work": on(0, 1, 2)}, 1, "shop/work (keeps 1 of 3 members)"),
        ({"work": on(0)}, 1, ""),
        ({"audit": {"node": node(2)}}, 1, ""),  # classic, and empty
        ({"log": {"node": node(2)}}, 1, "shop/log (1 messages)"),
    ],
)
def test_scaling_in_is_refused_if_a_queue_needs_the_removed_brokers(
    east: East, of: dict[str, dict[str, Any]], stays: int, told: str
) -> None:
    east.queues = {"work": [{}], "audit": [], "log": [{}]}
    of = {name: {"node": node(0)} for name in east.queues} | of
    plain = east._queue  # pyright: ignore[reportPrivateUsage]
    east._queue = lambda name: plain(name) | of[name]  # type: ignore[method-assign]
    if not told:
        removal.refuse_scale_down(KNOWN, {"east": stays}, "prod", Path())
        return
    with pytest.raises(WarrenError) as error:
        removal.refuse_scale_down(KNOWN, {"east": stays}, "prod", Path())
    assert f"removed ones: {told}. Nothing was changed." in error.value.message


def test_leaving_brokers_follow_from_the_live_replica_count(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    class Live:
        def __init__(self, _kubeconfig: object, context: str, _directory: Path) -> None:
            self.context = context

        def get(self, _ref: object) -> dict[str, Any]:
            if self.context == "west":
                raise OSError("no route")
            return {"spec": {"replicas": 5}}

    monkeypatch.setattr(region, "Cluster", Live)
    for declared, found in ((3, {"east": 3}), (5, {}), (7, {})):
        brokers = {"east": declared, "west": declared, "new": 3}
        assert removal.find_scale_downs(KNOWN, brokers, Path()) == found


def test_up_checks_losses_before_any_change(monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[Any] = []
    checked: list[str] = []
    monkeypatch.setattr(
        removal, "refuse_region_loss", lambda _known, regions, *_: asked.append(regions)
    )
    monkeypatch.setattr(removal, "refuse_scale_down", lambda _known, fewer, *_: asked.append(fewer))
    monkeypatch.setattr(removal, "find_scale_downs", lambda _known, brokers, _directory: brokers)
    project: Any = SimpleNamespace(section=lambda _key: {}, stack="prod", directory=Path())

    def refuse(declared: Any, allowed: list[str]) -> list[Any]:
        asked.clear()
        checked[:] = check_losses(KNOWN, project, declared, allowed)
        return asked

    assert refuse(None, []) == [sorted(KNOWN.regions)]
    assert refuse(None, list(KNOWN.regions)) == [[]]
    regions = {name: {"cloud": "existing", "context": name} for name in ("east", "west", "lost")}
    regions["west"]["broker"] = {"replicas": 5}
    roles = {"primary": "east", "lost": ["lost"]}
    declared = parse(values(regions, dr=roles))
    assert refuse(declared, [])[1] == {"east": 3, "west": 5}
    assert refuse(declared, ["west"])[1] == {"east": 3}
    assert sorted(checked) == ["brokers/east", "brokers/west", "region/east", "region/west"]
    accepting = parse({**values(regions, dr=roles), "accept_loss": ["brokers/east", "region/west"]})
    assert refuse(accepting, []) == [["east"], {"west": 5}]
