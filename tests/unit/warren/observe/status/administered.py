"""Brokers of three regions, as repairs reach them in the administrator's name."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN, with_north
from tests.unit.warren.recover.places import Place, answering
from warren.clients.rabbitmq import ManagementError
from warren.components.shared.stack_outputs import serialize_outputs

OUTPUTS = serialize_outputs(with_north(replace(KNOWN, links=[])))


class Brokers(Place):
    """What a region's management API answers, and what was deleted there.

    Attributes:
        connections: as it lists them.
        deleted: paths. `hangs` gives no answer, and `refused` may not be deleted.
        asked: number of requests.
    """

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.connections: list[dict[str, Any]] = []
        self.deleted: list[str] = []
        self.asked = 0

    def get(self, path: str) -> Any:
        self.asked += 1
        if path.startswith("/api/users/"):
            return {} if path.rpartition("/")[2] in ("producer", "worker") else None
        assert path.partition("?")[0] == "/api/connections"
        return self.connections

    def delete(self, path: str) -> bool:
        if path.endswith("/hangs"):
            raise ManagementError("no answer")
        if path.endswith("/refused"):
            raise ManagementError("RabbitMQ denied access (403)", 403)
        self.deleted.append(path)
        return not path.endswith("/gone")


@pytest.fixture
def brokers(monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    return dict(answering(monkeypatch, *OUTPUTS["regions"], make=Brokers))
