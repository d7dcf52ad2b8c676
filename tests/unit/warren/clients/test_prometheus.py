"""What is asked of Prometheus, and what is made of its answers and of its silence."""

from __future__ import annotations

import http.server
import json
import threading
from collections.abc import Generator
from contextlib import contextmanager
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
import urllib3

from warren.clients import prometheus
from warren.clients.kubernetes import ApiError
from warren.clients.prometheus import Prometheus, PrometheusError, Series


@contextmanager
def answering(status: int, body: bytes) -> Generator[tuple[Prometheus, list[str]]]:
    """A Prometheus that always answers so, and what it was asked."""
    asked: list[str] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            asked.append(self.path)
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            """Nothing on the terminal."""

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    pool = urllib3.HTTPConnectionPool("127.0.0.1", server.server_port, timeout=5, retries=False)
    try:
        yield Prometheus(pool), asked
    finally:
        pool.close()
        server.shutdown()
        server.server_close()


def result(*items: dict[str, Any]) -> bytes:
    return json.dumps({"status": "success", "data": {"result": list(items)}}).encode()


def test_instant_query_is_parsed() -> None:
    body = result({"metric": {"pod": "a"}, "value": [5.0, "1.5"]})
    with answering(200, body) as (known, asked):
        assert known.query_instant('up{job="x"} == 1', 5) == [Series({"pod": "a"}, [(5.0, 1.5)])]
        assert known.query_instant("up", 5)
    parts = urlsplit(asked[0])
    assert parts.path == "/api/v1/query"
    assert parse_qs(parts.query) == {"query": ['up{job="x"} == 1'], "time": ["5.000"]}


def test_range_query_drops_nan_and_infinity() -> None:
    body = result({"metric": {}, "values": [[0, "1"], [15, "NaN"], [30, "+Inf"], [45, "2"]]})
    with answering(200, body) as (known, asked):
        assert known.query_range("x", 0, 45, 15) == [Series({}, [(0.0, 1.0), (45.0, 2.0)])]
    query = parse_qs(urlsplit(asked[0]).query)
    assert (query["start"], query["end"], query["step"]) == (["0.000"], ["45.000"], ["15"])


@pytest.mark.parametrize(
    ("status", "body", "words"),
    [
        (503, b"", "has an internal error (503)"),
        (200, b"<html>", "sent an invalid answer"),
        (200, b'{"data": {}}', "sent an invalid answer"),
    ],
)
def test_invalid_answer_raises_prometheus_error(status: int, body: bytes, words: str) -> None:
    with answering(status, body) as (known, _), pytest.raises(PrometheusError) as error:
        known.query_instant("up", 1)
    assert words in str(error.value)


class Someone:
    description = "The API of east"


@pytest.mark.parametrize(
    ("failure", "words"),
    [
        (ApiError(404, "Not Found", "pods"), "it has no Prometheus"),
        (ApiError(403, "Forbidden", "pods"), "The API of east denied access"),
        (ConnectionRefusedError(111, "x"), "refused the connection"),
    ],
)
def test_missing_or_forbidden_prometheus_is_reported(
    monkeypatch: pytest.MonkeyPatch, failure: Exception, words: str
) -> None:
    def refused(*_: object) -> None:
        raise failure

    monkeypatch.setattr("warren.clients.streams.forward_port", refused)
    monkeypatch.setattr("warren.clients.streams.create_tls_context", lambda _: None)
    with pytest.raises(PrometheusError) as error, prometheus.open_prometheus(Someone(), "mq", ""):  # pyright: ignore[reportArgumentType]
        pass
    assert words in str(error.value)
