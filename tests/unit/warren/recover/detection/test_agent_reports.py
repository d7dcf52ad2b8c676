"""What agents tell, in the status: lag in seconds; and nothing where none answers."""

from __future__ import annotations

import json
import socket
from collections.abc import Generator
from contextlib import contextmanager
from typing import Any

import pytest

from warren.clients import agent
from warren.clients.rabbitmq import Login
from warren.components.shared.link_monitoring import BacklogQueue, LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs
from warren.observe.status.links import LinkStatus, assess_link
from warren.observe.status.status_model import RegionStatus, StackStatus
from warren.observe.status.text import format_status
from warren.recover.detection.agent_reports import (
    AgentReport,
    Lag,
    parse_agent_report,
    read_link_lag,
)

SPEC = LinkOutputs(
    "shovel",
    "shovel",
    "east",
    "west",
    "shop",
    LinkMonitoring("exchanges", (BacklogQueue("east", "shop", "tee"),)),
)


def state(region: str, lag_seconds: Any = 0.5, **more: Any) -> dict[str, Any]:
    told = {"link": "shovel", "lag_seconds": lag_seconds, "at_least": False}
    return {
        "schema": "warren.warden/1",
        "region": region,
        "active": True,
        "measuring": "warden@rabbitmq-0.rabbitmq-nodes.rabbitmq.svc.cluster.local",
        "links": [told],
        "queues": [
            {"vhost": "shop", "queue": "work", "age_seconds": 2.5, "mark": 1, "empty": False}
        ],
        "peers": {"east": True},
        **more,
    }


def judged(states: dict[str, Any]) -> LinkStatus:
    return assess_link(SPEC, {}, {}, {}, states=states)


@pytest.mark.parametrize(
    ("states", "wanted"),
    [
        ({"east": state("east", 3.5), "west": state("west", 0.5)}, Lag(3.5)),
        ({"east": state("east", 0.0), "west": state("west", 9)}, Lag(9.0)),
        ({"east": None, "west": state("west", 4.0)}, Lag(4.0)),
        ({"east": None, "west": None}, None),
        ({}, None),
        # Another version's, and a third region's.
        ({"west": state("west", "soon")}, None),
        ({"west": {"links": {"shovel": 3}}}, None),
        ({"north": state("north", 8.0)}, None),
    ],
)
def test_lag_is_the_larger_of_what_both_ends_measure(
    states: dict[str, Any], wanted: Lag | None
) -> None:
    assert read_link_lag("shovel", "east", "west", states) == wanted


def test_agent_report_is_parsed_and_malformed_fields_are_ignored() -> None:
    found = parse_agent_report(state("west"))
    assert found.answered
    assert found.oldest == [{"vhost": "shop", "queue": "work", "age_seconds": 2.5}]
    assert found.peers == {"east": True}
    assert parse_agent_report(None) == AgentReport()
    assert parse_agent_report({"queues": 3, "peers": [], "links": ["x"]}) == AgentReport(
        answered=True
    )
    assert parse_agent_report({"fence_failure": None}).unfenced == ""
    assert (
        parse_agent_report({"fence_failure": "could not read it"}).unfenced == "could not read it"
    )


def estate(link: LinkStatus) -> StackStatus:
    region = RegionStatus(True, "primary", 1, 1, "4.3.6", "amqps://h:5671", "h", "https://h")
    return StackStatus("dev", "east", 1, {"east": region}, [link])


def test_status_shows_lag_and_stays_healthy_without_an_agent() -> None:
    without = judged({"east": None, "west": None})
    without.state = "running"
    assert "lag unknown" in format_status(estate(without))
    assert estate(without).verdict == "healthy"
    told = judged({"west": state("west", 12.34)})
    assert format_status(estate(told)).splitlines()[-1].endswith("?               12.3 s")
    never = [{"link": "shovel", "lag_seconds": 12.34, "at_least": True}]
    told = judged({"west": state("west", links=never)})
    assert format_status(estate(told)).endswith("at least 12.3 s")
    data = json.loads(json.dumps(estate(told).to_json()))
    assert (data["links"][0]["lag_seconds"], data["links"][0]["lag_at_least"]) == (12.34, True)
    assert data["regions"]["east"]["warden"]["answered"] is False


LOGIN = Login("", "", "", "east.mq.test")


def asked(monkeypatch: pytest.MonkeyPatch, answers: dict[str, Any], pods: list[str]) -> Any:
    """What is told by pods that answer so, and who was asked."""
    seen: list[str] = []

    def one(_cluster: object, _namespace: str, pod: str, _login: Login, _seconds: float) -> Any:
        seen.append(pod)
        return answers.get(pod)

    monkeypatch.setattr(agent, "_fetch_pod_state", one)
    cluster: Any = None
    return agent.fetch_state(cluster, "rabbitmq", pods, LOGIN), seen


def test_active_agent_is_queried(monkeypatch: pytest.MonkeyPatch) -> None:
    other = state("east", active=False, measuring="warden@rabbitmq-2.rabbitmq-nodes.x.svc")
    pods = ["rabbitmq-0", "rabbitmq-1", "rabbitmq-2"]
    found, seen = asked(monkeypatch, {"rabbitmq-0": other, "rabbitmq-2": state("east")}, pods)
    assert (found, seen) == (state("east"), ["rabbitmq-0", "rabbitmq-2"])
    found, seen = asked(monkeypatch, {"rabbitmq-1": state("east")}, pods)
    assert (found, seen) == (state("east"), ["rabbitmq-0", "rabbitmq-1"])
    # Two that point at each other, or at nobody, end the search.
    pointing = {"rabbitmq-0": other, "rabbitmq-2": {**other, "measuring": "none"}}
    assert asked(monkeypatch, pointing, pods) == (None, ["rabbitmq-0", "rabbitmq-2", "rabbitmq-1"])
    assert asked(monkeypatch, {}, [*pods, "rabbitmq-3"]) == (None, pods)


def test_agent_of_a_broker_that_is_cut_off_is_believed_last(monkeypatch):
    pods = ["rabbitmq-0", "rabbitmq-1", "rabbitmq-2"]
    one, *two = (f"rabbit@{pod}.rabbitmq-nodes" for pod in pods)
    alone = state("east", brokers={"running": [one], "absent": two})
    majority = state("east", brokers={"running": two, "absent": [one]})
    assert asked(monkeypatch, {pods[0]: alone, pods[1]: majority}, pods) == (majority, pods[:2])
    assert asked(monkeypatch, {pods[0]: alone}, pods) == (alone, pods)


@pytest.mark.parametrize(
    "answer",
    [
        b"",
        b"HTTP/1.1 500 -\r\nContent-Length: 0\r\n\r\n",
        b"HTTP/1.1 200 -\r\nContent-Length: 3\r\n\r\nno!",
        b"HTTP/1.1 200 -\r\nContent-Length: 2\r\n\r\n[]",
        b"nonsense\r\n\r\n",
        None,  # there is no way to it
    ],
)
def test_invalid_agent_response_yields_none(
    monkeypatch: pytest.MonkeyPatch, answer: bytes | None
) -> None:
    class Plain:
        def wrap_socket(self, raw: socket.socket, server_hostname: str) -> socket.socket:
            assert server_hostname == LOGIN.server_name
            return raw

    @contextmanager
    def forwarded(*_: object) -> Generator[socket.socket]:
        if answer is None:
            raise ConnectionResetError
        near, far = socket.socketpair()
        far.sendall(answer)
        far.shutdown(socket.SHUT_WR)
        yield near
        near.close()
        far.close()

    def context(_ca: str) -> Plain:
        return Plain()

    monkeypatch.setattr("warren.clients.streams.create_tls_context", context)
    monkeypatch.setattr("warren.clients.streams.forward_port", forwarded)
    cluster: Any = None
    assert agent.fetch_state(cluster, "rabbitmq", ["rabbitmq-0"], LOGIN) is None
