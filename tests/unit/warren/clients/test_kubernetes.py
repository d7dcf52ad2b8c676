"""What a Kubernetes API server is asked once more, and what it is not."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
import websocket
from urllib3.exceptions import ProtocolError, ReadTimeoutError

from warren.clients.kubernetes import BUSY_RETRIES, ApiError, Cluster
from warren.clients.reasons import UnansweredError


def _cluster(*answers: Any) -> tuple[Cluster, list[str]]:
    """One that gives these answers, and what it was asked."""
    left, asked = list(answers), list[str]()

    def request(method: str, url: str, **_: Any) -> Any:
        asked.append(f"{method} {url}")
        answer = left.pop(0)
        if isinstance(answer, Exception):
            raise answer
        if isinstance(answer, bytes):
            answer = (200, {}, answer)
        return SimpleNamespace(**dict(zip(("status", "headers", "data"), answer, strict=True)))

    cluster = Cluster.__new__(Cluster)
    cluster._access = SimpleNamespace(  # pyright: ignore[reportPrivateUsage, reportAttributeAccessIssue]
        pool=SimpleNamespace(request=request), headers=dict[str, str]
    )
    cluster.server, cluster.context = "https://east", "east"
    cluster.stop = SimpleNamespace(sleep=lambda seconds: asked.append(f"waits {seconds:g}"))  # pyright: ignore[reportAttributeAccessIssue]
    return cluster, asked


def _broken() -> ProtocolError:
    return ProtocolError("Connection aborted.", ConnectionResetError(104, "reset"))


def test_broken_read_is_retried_once() -> None:
    cluster, asked = _cluster(_broken(), b"ok")
    assert cluster.request_text("GET", "/version") == "ok"
    assert asked == ["GET https://east/version"] * 2
    cluster, asked = _cluster(_broken(), _broken(), b"ok")
    with pytest.raises(UnansweredError, match="closed the connection"):
        cluster.request_text("GET", "/version")
    assert len(asked) == 2


def test_writes_and_timed_out_reads_are_not_retried() -> None:
    cluster, asked = _cluster(_broken(), b"ok")
    with pytest.raises(UnansweredError):
        cluster.request_text("POST", "/api/v1/pods", {})
    assert len(asked) == 1
    late = ReadTimeoutError(SimpleNamespace(), "https://east", "late")  # pyright: ignore[reportArgumentType]
    cluster, asked = _cluster(late, b"ok")
    with pytest.raises(UnansweredError):
        cluster.request_text("GET", "/version")
    assert len(asked) == 1


BUSY = (429, {"Retry-After": "1"}, b'{"message": "too many requests"}')


def test_retry_after_is_honoured() -> None:
    gone = (503, {"Retry-After": "3600"}, b"")
    cluster, asked = _cluster(BUSY, gone, b"ok")
    assert cluster.request_text("PATCH", "/api/v1/pods/a", {}) == "ok"
    assert asked == [
        "PATCH https://east/api/v1/pods/a",
        "waits 1",
        "PATCH https://east/api/v1/pods/a",
        "waits 30",
        "PATCH https://east/api/v1/pods/a",
    ]


def test_persistent_429_and_server_errors_raise_api_error() -> None:
    cluster, asked = _cluster(*[BUSY] * (BUSY_RETRIES + 1))
    with pytest.raises(ApiError, match="too many requests"):
        cluster.request_text("GET", "/version")
    assert len(asked) == 2 * BUSY_RETRIES + 1
    cluster, asked = _cluster((500, {}, b"no"))
    with pytest.raises(ApiError, match="no"):
        cluster.request_text("GET", "/version")
    assert len(asked) == 1


def test_forbidden_port_forward_names_the_missing_right(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def refuse(*_: Any, **__: Any) -> None:
        body = b'{"reason": "Forbidden", "message": "pods \\"rabbitmq-0\\" is forbidden"}'
        raise websocket.WebSocketBadStatusException("no", 403, resp_body=body)

    monkeypatch.setattr(websocket, "create_connection", refuse)
    cluster, _ = _cluster()
    cluster._access.tls = cluster._access.server_name = cluster._access.proxy = None  # pyright: ignore[reportPrivateUsage, reportAttributeAccessIssue]
    with pytest.raises(
        ApiError, match=r"is forbidden - .* 'get' on pods/portforward .* 'create' too"
    ):
        cluster.open_websocket("/api/v1/namespaces/a/pods/rabbitmq-0/portforward?ports=15671")
