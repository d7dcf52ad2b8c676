"""An engine that deploys nothing, and the status that follows its run."""

from dataclasses import replace
from types import SimpleNamespace

from warren.deploy.engines.base import EngineResult
from warren.observe.status.links import LinkStatus
from warren.observe.status.status_model import RegionStatus, StackStatus

SAME = EngineResult({"same": 3}, (), {})


def ends_with(monkeypatch, result, status=None, repaired=(), name="embedded"):
    """Has engines do nothing, with this result, and the estate be as given after it."""
    engine = SimpleNamespace(name=name, outputs=lambda: None)
    engine.up = engine.down = lambda _say: result
    monkeypatch.setattr("warren.deploy.engines.select.select_engine", lambda *_: engine)
    monkeypatch.setattr("warren.project.labs.ensure_lab", lambda *_: False)
    monkeypatch.setattr(
        "warren.observe.status.waiting.repair_and_wait",
        lambda *_, wait=True: (repaired, status if wait else None),
    )


def estate(*problems, lasting=()):
    region = RegionStatus(True, "primary", 3, 3, "4.3.6", "amqps://h:5671", "h", "https://h", [])
    found = [*lasting, *problems]
    link = LinkStatus("east.west:shop", "federation", "east", "west", "running", 0, found)
    link.lasting = [*lasting]
    other = replace(region, role="standby")
    return StackStatus("dev", "east", 1, {"east": region, "west": other}, [link])
