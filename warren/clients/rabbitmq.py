"""The RabbitMQ management API of a region, by a port-forward through its Kubernetes API.

The management port is not reachable from outside the cluster. TLS is verified against the stack's CA.
"""

from __future__ import annotations

import copy
import json
from collections.abc import Generator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

lazy import urllib3

from warren.clients.erlang_terms import MEDIA_TYPE, decode_terms
from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import UnansweredError, explain_error, explain_status
from warren.clients.streams import connect_https
from warren.clients.tls import create_tls_context
from warren.errors import WarrenError

PORT = 15671
SECONDS = 10.0
_EXTERNAL_SECONDS = 30.0
"""Timeout of each read from an external cluster, which needs a few seconds for 10,000 queues."""
_EXAMPLE = "Write for example https://rabbit.example.com:15671."


class ManagementError(Exception):
    """A request to the management API failed.

    Attributes:
        status: HTTP status of a refusal; 0 when there was no answer.
    """

    def __init__(self, text: str, status: int = 0) -> None:
        super().__init__(text)
        self.status = status


@dataclass(frozen=True)
class Login:
    """Credentials, and the CA to trust.

    Attributes:
        ca: the stack's CA certificate (PEM).
        server_name: name in the broker's certificate.
    """

    user: str
    password: str
    ca: str
    server_name: str


class Management:
    """The management API of one broker.

    With `escapes_names`, a name that is not UTF-8 is read as an `InvalidText`, and fails no list.
    """

    def __init__(
        self,
        pool: urllib3.HTTPConnectionPool,
        login: Login,
        prefix: str = "",
        *,
        escapes_names: bool = False,
    ) -> None:
        self._pool, self._prefix = pool, prefix
        self._escapes_names = escapes_names
        self._headers = _authorization_header(login.user, login.password)

    def as_user(self, user: str, password: str) -> Management:
        """Returns a client that uses the same connection as another user."""
        other = copy.copy(self)
        other._headers = _authorization_header(user, password)
        return other

    def get(self, path: str) -> Any:
        """Returns the answer to a GET; None for 404.

        Raises:
            ManagementError: any other answer, or none.
        """
        status, body = self._request("GET", path)
        if status == 404:
            return None
        try:
            return _parse_answer(status, body, path)
        except ManagementError:
            # On a name that is not UTF-8, RabbitMQ fails or ends its JSON halfway.
            if self._escapes_names and status in (200, 500):
                with suppress(ManagementError, ValueError):
                    return decode_terms(self._request("GET", path, accept=MEDIA_TYPE)[1])
            raise

    def run_health_check(self, name: str) -> Any:
        """Returns the answer of a health check, passed or failed; None if this release has no such check.

        Raises:
            ManagementError: any other answer, or none.
        """
        path = f"/api/health/checks/{name}"
        status, body = self._request("GET", path)
        if status not in (200, 404, 503):
            raise ManagementError(f"RabbitMQ {explain_status(status)}: GET {path}", status)
        return None if status == 404 else _parse_json(body, path)

    def put(self, path: str, value: Any) -> None:
        """Creates or updates the object at a path.

        Raises:
            ManagementError: it was refused, or there was no answer.
        """
        self._write("PUT", path, value)

    def post(self, path: str, value: Any) -> Any:
        """Returns the answer to a POST of JSON, or of bytes as they are; None where it has no content.

        Raises:
            ManagementError: it was refused, or there was no answer.
        """
        body = self._write("POST", path, value)
        return _parse_json(body, path) if body else None

    def delete(self, path: str) -> bool:
        """Deletes the object at a path. Returns False if it did not exist.

        Raises:
            ManagementError: it was refused, or there was no answer.
        """
        status, body = self._request("DELETE", path)
        if status == 404:
            return False
        if status >= 300:
            raise ManagementError(
                f"RabbitMQ {explain_status(status)}: DELETE {path}: {body[:200].decode(errors='replace')}",
                status,
            )
        return True

    def _write(self, method: str, path: str, value: Any) -> bytes:
        status, body = self._request(method, path, value)
        if status >= 300:
            raise ManagementError(
                f"RabbitMQ {explain_status(status)}: {method} {path}: "
                f"{body[:200].decode(errors='replace')}",
                status,
            )
        return body

    def _request(
        self, method: str, path: str, value: Any = None, accept: str = ""
    ) -> tuple[int, bytes]:
        content = value if value is None or isinstance(value, bytes) else json.dumps(value)
        kind = "application/octet-stream" if isinstance(value, bytes) else "application/json"
        headers = self._headers | ({"Content-Type": kind} if content else {})
        if accept:
            headers["Accept"] = accept
        try:
            answer = self._pool.request(method, self._prefix + path, body=content, headers=headers)
            return answer.status, answer.data
        except urllib3.exceptions.HTTPError as error:
            seconds = self._pool.timeout.read_timeout or SECONDS
            why = explain_error(error, seconds, seconds)
            raise ManagementError(f"RabbitMQ {why}: {method} {path}") from error


def _parse_answer(status: int, body: bytes, path: str) -> Any:
    if status != 200:
        raise ManagementError(f"RabbitMQ {explain_status(status)}: GET {path}", status)
    return _parse_json(body, path)


def _parse_json(body: bytes, path: str) -> Any:
    try:
        return json.loads(body)
    except ValueError:
        raise ManagementError(f"RabbitMQ sent an invalid answer: {path}") from None


def _authorization_header(user: str, password: str) -> dict[str, str]:
    return urllib3.make_headers(basic_auth=f"{user}:{password}", basic_auth_encoding="utf-8")


@contextmanager
def open_management_url(url: str, login: Login) -> Generator[Management]:
    """Opens the management API of a cluster outside the stack.

    Args:
        url: the url of its management UI, by HTTP or HTTPS.
        login: the login with the CA to trust, or "" for the system's.

    Raises:
        WarrenError: the URL is invalid; exit code 2.
    """
    try:
        parts = urlsplit(url)
        host, port = parts.hostname, parts.port
    except ValueError:
        raise WarrenError("The URL has no valid host and port.", _EXAMPLE, 2) from None
    if "@" in parts.netloc:
        raise WarrenError(
            "The URL has a user or password, which other users of this machine can read.",
            _EXAMPLE,
            2,
        )
    if parts.scheme not in ("http", "https") or not host:
        raise WarrenError(f"{url} is not the URL of a management API.", _EXAMPLE, 2)
    pools = urllib3.PoolManager(
        timeout=_EXTERNAL_SECONDS, retries=False, ssl_context=create_tls_context(login.ca or None)
    )
    with pools.connection_from_host(host, port, parts.scheme) as pool:
        yield Management(pool, login, parts.path.rstrip("/"))


@contextmanager
def open_management(
    cluster: Cluster, namespace: str, pod: str, login: Login
) -> Generator[Management]:
    """Opens the management API of a broker pod.

    Raises:
        ManagementError: it can't be reached, or is not what its certificate says.
    """
    try:
        with connect_https(
            cluster, namespace, pod, PORT, SECONDS, ca=login.ca, server_name=login.server_name
        ) as pool:
            yield Management(pool, login, escapes_names=True)
    except UnansweredError as error:
        raise ManagementError(f"{error.summary}: port-forward to {pod}") from error
    except ApiError as error:
        message = f"{cluster.description} {explain_status(error.status)}: port-forward to {pod}"
        raise ManagementError(message) from error
    except OSError as error:
        raise ManagementError(f"{pod} {explain_error(error, SECONDS, SECONDS)}") from error
