"""Two regions for `warren status` to look at: a Kubernetes API each, and the brokers behind it."""

from __future__ import annotations

import base64
import json
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.support.api_server import ApiServer
from tests.support.faulty_servers import REPRESENTATION
from tests.support.management import Broker
from tests.unit.warren.observe.status import documents
from tests.unit.warren.recover.estate import KNOWN
from warren.clients.rabbitmq import Login, Management, ManagementError
from warren.clients.stack.outputs import parse_outputs
from warren.components.shared.stack_outputs import OUTPUTS_COMPONENT, OUTPUTS_KEY, serialize_outputs
from warren.observe.status.status import fetch_status
from warren.observe.status.status_model import RegionStatus, StackStatus

BROKERS = "/apis/apps/v1/namespaces/rabbitmq/statefulsets/rabbitmq"
AUTOSCALER = "/apis/autoscaling/v2/namespaces/rabbitmq/horizontalpodautoscalers/rabbitmq"
SECRETS = "/api/v1/namespaces/rabbitmq/secrets"
PODS = "/api/v1/namespaces/rabbitmq/pods"


class Region(ApiServer):
    """A region's Kubernetes API, and the brokers behind it by the names of their pods.

    Attributes:
        refused: HTTP status by path.
        ready: pods that are ready; the others are there and are not.
        unreachable: pods to which no port-forward leads.
    """

    def __init__(self) -> None:
        super().__init__()
        self.refused: dict[str, int] = {}
        self.brokers = {f"rabbitmq-{number}": Broker() for number in range(3)}
        self.ready = list(self.brokers)
        self.unreachable: set[str] = set()
        declared = documents.declared()
        self.objects[BROKERS] = {"status": {"readyReplicas": 3}}
        self.secret("rabbitmq-definitions", "definitions.json", json.dumps(declared))
        self.secret("rabbitmq-user-admin", "password", "of-admin")
        self.set("/api/overview", {"rabbitmq_version": "4.3.5"})
        self.set("/api/nodes", [{"name": f"rabbit@{pod}"} for pod in self.brokers])
        self.set("/api/definitions", documents.held(declared))
        for item in documents.list_internal_exchanges(declared):
            self.set(f"/api/exchanges/{item['vhost']}/{item['name']}", item)

    def secret(self, name: str, key: str, value: str) -> None:
        data = {key: base64.b64encode(value.encode()).decode()}
        self.objects[f"{SECRETS}/{name}"] = {"data": data}

    def set(self, path: str, answer: Any) -> None:
        """What all its brokers answer."""
        for broker in self.brokers.values():
            broker.answers[path] = answer

    def be_ready(self, number: int) -> None:
        """So many brokers are ready."""
        self.objects[BROKERS]["status"] = {"readyReplicas": number} if number else {}
        self.ready = list(self.brokers)[:number]

    def handle(self, method: str, path: str, body: Any) -> tuple[int, Any]:
        if path in self.refused:
            return self.refused[path], {"reason": "X", "message": "refused"}
        if path == PODS:
            return 200, {"items": [self._pod(pod) for pod in self.brokers]}
        if path in (SECRETS, "/api/v1/secrets"):
            found = [item for key, item in self.objects.items() if "/secrets/" in key]
            is_record = [OUTPUTS_KEY in item["data"] for item in found]
            wanted = OUTPUTS_COMPONENT in self.asked.query
            return 200, {"items": [x for x, y in zip(found, is_record, strict=True) if y == wanted]}
        return super().handle(method, path, body)

    def _pod(self, name: str) -> dict[str, Any]:
        ready = "True" if name in self.ready else "False"
        conditions = [{"type": "Ready", "status": ready}]
        return {"metadata": {"name": name}, "status": {"conditions": conditions}}

    def close(self) -> None:
        super().close()
        for broker in self.brokers.values():
            broker.close()


def status_after_up(outputs, declared=None) -> StackStatus:
    return fetch_status("dev", parse_outputs("dev", outputs), Path(), declared, returned=False)


class Estate:
    """Two regions; east is primary.

    Attributes:
        seconds: how long a broker's answer is waited for.
        logins: with which brokers were asked.
        dialled: lost regions, once for each time that one was dialled.
    """

    def __init__(self) -> None:
        self.regions = {"east": Region(), "west": Region()}
        self.east, self.west = self.regions.values()
        self.seconds = 5.0
        self.logins: list[Login] = []
        self.dialled: list[str] = []

    def outputs(self) -> dict[str, Any]:
        regions = {
            name: replace(
                KNOWN.regions[name],
                context="test",
                kubeconfig=region.kubeconfig(),
                server_name=f"{name}.x.test",
            )
            for name, region in self.regions.items()
        }
        operators = {name: {"admin": "of-admin", "monitoring": f"of-{name}"} for name in regions}
        given = {"domain": "x.test", "epoch": 7, "links": [], "ca": "ca"}
        return serialize_outputs(replace(KNOWN, regions=regions, operators=operators, **given))

    @contextmanager
    def opened(self, cluster: Any, namespace: str, pod: str, login: Login) -> Generator[Management]:
        assert namespace == "rabbitmq"
        region = next(item for item in self.regions.values() if item.url == cluster.server)
        self.logins.append(login)
        if pod in region.unreachable:
            raise ManagementError(f"{pod} did not answer within 10 s")
        yield region.brokers[pod].management(login, self.seconds)

    def status(self) -> StackStatus:
        found = status_after_up(self.outputs())
        for text in found.problems:
            assert not REPRESENTATION.search(text), text
        return found

    def east_found(self) -> RegionStatus:
        """The primary, of which alone something is wrong."""
        found = self.status()
        assert found.regions["west"].problems == []
        return found.regions["east"]


@pytest.fixture
def estate(monkeypatch: pytest.MonkeyPatch) -> Iterator[Estate]:
    found = Estate()
    monkeypatch.setattr("warren.clients.stack.region.open_management", found.opened)
    yield found
    for region in found.regions.values():
        region.close()
