"""Surviving regions for the tests of promotions: what their brokers keep and their agents tell."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Collection, Generator, Mapping, Sequence
from pathlib import Path
from types import MappingProxyType
from typing import Any

import pytest

from tests.unit.warren.recover.config_maps import ConfigMaps
from warren.clients.rabbitmq import ManagementError
from warren.clients.stack import region
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.recover.journal import run
from warren.recover.journal.entry import step_title
from warren.recover.journal.journal import Journal
from warren.recover.promotion import actions, closed_region, handover


class Place:
    """A surviving region: parameters, what its agents tell, and what they do about a raised epoch.

    Attributes:
        replica: its replica of each other region.
        record: what its agents journal of a promotion that a command has announced.
        unreleased: its messages that another region has restored.
        queue: what its brokers say of any single queue.
        document: what is declared.
        pods: that are ready.
        deaf: those among them that do not answer.
    """

    queue: Mapping[str, Any] | None = MappingProxyType({"messages": 0, "consumers": 0})
    document: Any = MappingProxyType({"queues": [{"vhost": "shop", "name": "work"}]})
    pods: Sequence[str] = ("rabbitmq-0",)
    deaf: Collection[str] = ()

    def __init__(self, name: str) -> None:
        self.name = name
        self.maps = ConfigMaps()
        self.parameters: dict[str, Any] = {"warren_role": {"epoch": 1, "primary": "east"}}
        self.heard = False
        self.fenced = True
        self.opens = True
        self.boot, self.settled = "first", True
        self.answers = True
        self.silent = 0
        self.puts: list[str] = []
        self.replica: dict[str, Any] = {"messages": 7 * (name == "west"), "complete_until": 100_000}
        self.replica |= {"behind_seconds": 0.4, "repeat_seconds": 0.6, "silent_seconds": 0}
        self.record: dict[str, Any] = {"state": "done", "delivered": 7, "lacking": []}
        self.unreleased: int | None = 0
        self.promotions: list[dict[str, Any]] = []
        self.unprotected: list[dict[str, Any]] | None = []
        self.received: list[dict[str, Any]] | None = []

    def get(self, path: str) -> Any:
        if path.startswith("/api/queues/"):
            return self.queue
        name = path.rpartition("/")[2]
        return {"value": self.parameters[name]} if name in self.parameters else None

    def put(self, path: str, value: Any) -> None:
        assert path == f"/api/global-parameters/{value['name']}"
        self.puts.append(value["name"])
        self.parameters[value["name"]] = value["value"]

    def _list_promotions(self) -> list[dict[str, Any]]:
        """Its agents restore the replica as soon as the announced epoch is raised."""
        request = json.loads(self.parameters.get("warren_promotion_request", "{}"))
        if not request or request["epoch"] > self.parameters["warren_role"]["epoch"]:
            return self.promotions
        times = {"began": 1, "ended": 2, "to": self.name, "method": "replica"}
        earlier = [one for one in self.promotions if one["epoch"] != request["epoch"]]
        return [*earlier, {**request, **times, **self.record}]

    @property
    def state(self) -> dict[str, Any]:
        role = self.parameters["warren_role"]
        promoted = self.parameters.get("warren_promoted")
        known = self.settled or promoted == {"epoch": role["epoch"], "boot": self.boot}
        turn = role["primary"] == self.name if "primary" in role else self.name not in role["taken"]
        mine = turn and self.opens and known
        told = {
            **role,
            "open": mine,
            "reachable": mine,
            "why": "because",
            "boot": self.boot,
            "settled": known,
            "connections": 0,
            "peers": {"east": {"heard": self.heard}},
        }
        promotions, replica = self._list_promotions(), self.replica
        if any(one["state"] == "done" for one in promotions) or (role.get("taken")):
            replica = replica | {"messages": replica.get("blocked", 0)}
        others = {"east", "west", "north"} - {self.name}
        return {
            "active": True,
            "now": 100_000,
            "replication": {
                "replicas": dict.fromkeys(others, replica),
                "unreleased": {"messages": self.unreleased, "counted": 100_000},
            },
            "role": told if self.fenced else None,
            "promotions": promotions,
            "inventory": {} if self.unprotected is None else _for_all(self.unprotected),
            "inventories": {} if self.received is None else _for_all(self.received),
        }


def unprotected(queue, reason, messages, unexamined=0):
    """A queue as an agent's inventory has it."""
    counts = {"messages": messages, "unexamined": unexamined}
    return {"vhost": "shop", "queue": queue, "reason": reason, **counts}


def _for_all(queues):
    summary = {"at": 100_000, "queues": queues, "more": []}
    return dict.fromkeys(("east", "west", "north"), summary)


def answering(
    monkeypatch: pytest.MonkeyPatch, *names: str, make: Callable[[str], Place] = Place
) -> dict[str, Place]:
    """Regions that answer; whoever dials another gets a KeyError."""
    found = {name: make(name) for name in names}

    class Cluster:
        def __init__(self, _kubeconfig: object, context: str, _directory: Path) -> None:
            self.place, self.description = found[context], context
            self.context, self.kubeconfig_file = context, None

        def request(self, method: str, path: str, body: Any = None) -> dict[str, Any]:
            if method == "GET" and "/pods?" in path:
                return {"items": []}
            return self.place.maps.request(method, path, body)

        def check_reachable(self, attempts: int) -> None:
            del attempts
            if not self.place.answers:
                raise WarrenError(f"{self.place.name} is silent.", "")

        def get(self, ref: Any) -> dict[str, Any] | None:
            if ref.kind == "StatefulSet":
                return {"metadata": {}, "spec": {"replicas": 3}, "status": {"readyReplicas": 3}}
            return self.place.maps.get(ref)

    @contextlib.contextmanager
    def opened(cluster: Any, _namespace: str, pod: str, login: Any) -> Generator[Place]:
        assert (login.user, login.password) == ("admin", "secret")
        place = cluster.place
        place.silent -= place.silent > 0
        if place.silent or pod in place.deaf or not place.answers:
            raise ManagementError("no answer")
        yield place

    def page(cluster: Any, *_: Any) -> tuple[int, bytes]:
        return (200 if cluster.place.state["role"]["open"] else 503), b""

    monkeypatch.setattr(region, "Cluster", Cluster)
    monkeypatch.setattr(region, "open_management", opened)
    monkeypatch.setattr(region, "list_ready_pods", lambda cluster, _: list(cluster.place.pods))
    monkeypatch.setattr(
        region,
        "read_definitions",
        lambda cluster, _: region.DeclaredDefinitions(cluster.place.document, "secret"),
    )
    monkeypatch.setattr(region.agent, "fetch_state", lambda cluster, *_: cluster.place.state)
    monkeypatch.setattr(region.agent, "fetch_page", page)
    for module in (region, actions, handover):
        monkeypatch.setattr(module, "POLL_SECONDS", 0)
    monkeypatch.setattr(closed_region, "SETTLED_SECONDS", 0)
    return found


def journal(place: Place) -> Journal:
    """What the place keeps of promotions."""
    return Journal(place.name, place.maps, "rabbitmq")  # pyright: ignore[reportArgumentType]


def steps_of(place: Place) -> list[str]:
    """Of the last promotion in its journal."""
    return [step.name for step in journal(place).read_entries()[-1].steps]


def quiet(_told: object) -> None:
    """In the place of what prints."""


def killed(monkeypatch: pytest.MonkeyPatch, step: str, go: Callable[[Progress], object]) -> None:
    """Runs a promotion by a command that is killed after a step; its process is no more."""

    class Killed(BaseException):
        pass

    def dies(text: str) -> None:
        if f". {step_title(step)}: " in text:
            raise Killed

    with pytest.raises(Killed):
        go(dies)
    monkeypatch.setattr(run, "_is_process_running", lambda _process: False)
