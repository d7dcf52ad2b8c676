"""RabbitMQ's management API that can't be asked: in words, and within a bounded time."""

from __future__ import annotations

import socket
import threading
from collections.abc import Iterator
from contextlib import closing

import pytest
import urllib3

from tests.support.addresses import HERE, make_cluster, management
from tests.support.faulty_servers import REPRESENTATION, answering, certificates
from tests.support.management import Broker


def refused(port: int, ca: str, scheme: str = "http") -> str:
    """What is said of a region's management API whose port-forward ends at the port."""
    login = management.Login("monitoring", "secret", ca, "rabbitmq")
    cluster = make_cluster(f"{scheme}://{HERE}:{port}")
    with (
        pytest.raises(management.ManagementError) as found,
        management.open_management(cluster, "rabbitmq", "rabbitmq-0", login),
    ):
        pass
    told = str(found.value)
    assert not REPRESENTATION.search(told), told
    assert "rabbitmq-0" in told
    return told


@pytest.fixture(scope="module")
def ca(tmp_path_factory: pytest.TempPathFactory) -> str:
    return certificates(tmp_path_factory.mktemp("ca"), "none")[0]


def test_refused_connection_is_reported(ca: str) -> None:
    with closing(socket.create_server((HERE, 0))) as free:
        port = free.getsockname()[1]
    assert "refused the connection" in refused(port, ca)


@pytest.mark.parametrize(
    ("status", "told"),
    [
        (401, "rejected the credentials (401)"),
        (403, "denied access (403)"),
        (500, "internal error (500)"),
    ],
)
def test_refused_port_forward_is_reported(ca: str, status: int, told: str) -> None:
    def answer(connection: socket.socket) -> None:
        connection.recv(4096)
        connection.sendall(f"HTTP/1.1 {status} X\r\nContent-Length: 0\r\n\r\n".encode())
        connection.close()

    assert told in refused(answering(answer), ca)


def test_dropped_packets_time_out(
    ca: str, black_hole: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(management, "SECONDS", 1.0)
    assert "did not answer within 1 s" in refused(black_hole, ca)
    waiting = [item for item in threading.enumerate() if item.name == "port-forward"]
    assert all(item.daemon for item in waiting), "no thread keeps the command from ending"


@pytest.mark.parametrize(
    ("answer", "told"),
    [
        (b"HTTP/1.1 401 X\r\nContent-Length: 0\r\n\r\n", "rejected the credentials (401)"),
        (b"HTTP/1.1 503 X\r\nContent-Length: 4\r\n\r\nbody", "internal error (503)"),
        (b"", "closed the connection"),
        (b"\x00\x01\x02\r\n", "does not speak HTTP"),
    ],
)
def test_broker_error_response_is_reported_with_its_path(answer: bytes, told: str) -> None:
    def serve(connection: socket.socket) -> None:
        connection.recv(4096)
        connection.sendall(answer)
        connection.close()

    port = answering(serve)
    asked = management.Management(
        urllib3.HTTPConnectionPool(HERE, port, timeout=5, retries=False),
        management.Login("monitoring", "secret", "", "rabbitmq"),
    )
    with pytest.raises(management.ManagementError) as found:
        asked.get("/api/overview")
    assert told in str(found.value)
    assert "/api/overview" in str(found.value)
    assert not REPRESENTATION.search(str(found.value)), str(found.value)


LOGIN = management.Login("monitoring", "secret", "", "rabbitmq")


@pytest.fixture
def broker() -> Iterator[Broker]:
    found = Broker({"/api/overview": {"rabbitmq_version": "4.3.5"}, "/api/vhosts/a%2Fb": {}})
    yield found
    found.close()


def test_missing_object_returns_none(broker: Broker) -> None:
    asked = broker.management(LOGIN)
    assert asked.get("/api/overview") == {"rabbitmq_version": "4.3.5"}
    assert asked.get("/api/queues/shop/orders") is None
    assert asked.delete("/api/queues/shop/orders") is False
    assert asked.delete("/api/vhosts/a%2Fb") is True
    assert [item[:3] for item in broker.asked] == [
        ("GET", "/api/overview", "monitoring"),
        ("GET", "/api/queues/shop/orders", "monitoring"),
        ("DELETE", "/api/queues/shop/orders", "monitoring"),
        ("DELETE", "/api/vhosts/a%2Fb", "monitoring"),
    ]


def test_request_body_is_sent_unchanged(broker: Broker) -> None:
    asked = broker.management(LOGIN)
    asked.put("/api/vhosts/a%2Fb", {"tags": ["ä"]})
    assert asked.post("/api/vhosts/a%2Fb", []) is None
    assert [item[3] for item in broker.asked] == [{"tags": ["ä"]}, []]


def test_acting_as_does_not_change_the_original_client(broker: Broker) -> None:
    asked = broker.management(LOGIN)
    other = asked.as_user("admin", "other")
    other.get("/api/overview")
    asked.get("/api/overview")
    assert [item[2] for item in broker.asked] == ["admin", "monitoring"]


@pytest.mark.parametrize("method", ["get", "put", "post", "delete"])
@pytest.mark.parametrize(
    ("status", "told"), [(401, "rejected the credentials"), (403, "denied access")]
)
def test_a_refusal_has_its_status_and_its_path(
    broker: Broker, method: str, status: int, told: str
) -> None:
    broker.refused["monitoring"] = status
    call = getattr(broker.management(LOGIN), method)
    with pytest.raises(management.ManagementError, match=told) as found:
        call("/api/overview", *([{}] if method in ("put", "post") else []))
    assert found.value.status == status
    assert "/api/overview" in str(found.value)
    assert "secret" not in str(found.value)


@pytest.mark.parametrize("method", ["get", "put", "post", "delete"])
def test_silent_broker_times_out(broker: Broker, method: str) -> None:
    broker.silent = {"/api/overview"}
    call = getattr(broker.management(LOGIN, seconds=0.5), method)
    with pytest.raises(management.ManagementError, match="did not answer within") as found:
        call("/api/overview", *([{}] if method in ("put", "post") else []))
    assert found.value.status == 0
    assert not REPRESENTATION.search(str(found.value)), str(found.value)


def test_non_json_answer_raises_management_error(broker: Broker) -> None:
    broker.answers["/api/overview"] = b"<html>a proxy of somebody's</html>"
    with pytest.raises(management.ManagementError, match="invalid answer: /api/overview"):
        broker.management(LOGIN).get("/api/overview")
