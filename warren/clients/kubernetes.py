"""A Kubernetes API server: the requests that engines, status and recovery make of it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any, cast
from urllib.parse import unquote, urlsplit

lazy import websocket
lazy from urllib3.exceptions import HTTPError, ProtocolError
lazy from urllib3.util import Timeout

from warren.clients import kubeconfig as kubeconfigs
from warren.clients.objects import ObjectRef
from warren.clients.reasons import NoAccessError, UnansweredError, explain_error, explain_status
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.stopping import Stop
from warren.project.suggestions import suggest_command
lazy from warren.clients import pools

FIELD_MANAGER = "warren"

CONNECT_SECONDS = 5.0
"""For the connection alone; its TLS handshake has `pools.HANDSHAKE_SECONDS`."""
READ_SECONDS = 30.0
CHECK_SECONDS = 10.0
"""Timeout of the first request, which only checks whether the server answers."""

BUSY_RETRIES = 10
"""Retries when the server is busy, as in client-go (`maxRetries` of rest.Request)."""
BUSY_SECONDS = 30.0
"""Longest `Retry-After` that is respected."""

LIST_LIMIT = 500
"""Objects of one answer at most, as kubectl has it."""
METADATA_ONLY = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
"""Asks for lists without what the objects hold ("Kubernetes API Concepts")."""


class ApiError(Exception):
    def __init__(self, status: int, reason: str, message: str) -> None:
        super().__init__(f"{message} (HTTP {status} {reason})")
        self.status = status
        self.reason = reason
        self.message = message


_PERMISSION_HINT = (
    "- the user needs the verb 'get' on {0} in that namespace, and since Kubernetes 1.35 'create' "
    "too"
)
"""Kubernetes' release notes of 1.35, on connections by WebSocket."""


def parse_api_error(status: int, text: str) -> ApiError:
    """Builds the error from the answer's `Status` object, or else from its text."""
    try:
        said = json.loads(text)
    except ValueError:
        said = {}
    return ApiError(status, str(said.get("reason", "")), str(said.get("message", text[:300])))


def retry_after_seconds(status: int, headers: Mapping[str, str]) -> float | None:
    """Returns the seconds after which a request to a busy server is retried; None if it was answered.

    By the rule of client-go: 429 or 5xx, with `Retry-After`. Such a request was not carried out.
    """
    after = headers.get("Retry-After", "")
    if (status == 429 or status >= 500) and after.isdecimal():
        return min(float(after), BUSY_SECONDS)
    return None


def _websocket_proxy_options(url: str | None) -> dict[str, Any]:
    """Returns websocket's options for a proxy. An entry in `http_no_proxy` keeps it from reading NO_PROXY
    itself."""
    if url is None:
        return {"http_no_proxy": ["*"]}
    proxy = urlsplit(url)
    login = (unquote(proxy.username), unquote(proxy.password or "")) if proxy.username else None
    return {
        "http_proxy_host": proxy.hostname,
        "http_proxy_port": proxy.port or 80,
        "http_proxy_auth": login,
        "http_no_proxy": ["none.invalid"],
    }


class Cluster:
    """One context of a kubeconfig. Safe for several threads.

    Args:
        kubeconfig: path (relative to `directory`) or content; None for the user's.
        context: "" for the kubeconfig's current one.
        stop: ends the waits on this cluster.
    """

    def __init__(
        self, kubeconfig: str | None, context: str, directory: Path, stop: Stop | None = None
    ) -> None:
        context = context or kubeconfigs.read_current_context(kubeconfig, directory)
        access = kubeconfigs.load_access(kubeconfig, context, directory)
        self.context = context
        self.kubeconfig_file = kubeconfigs.locate_file(kubeconfig, directory)
        self.stop = stop or Stop()
        self.server = access.server
        self._access = access

    @property
    def description(self) -> str:
        """Its name in messages."""
        return f"The Kubernetes API of context '{self.context}' ({self.server})"

    def check_reachable(self, attempts: int = 3, progress: Progress = lambda _text: None) -> str:
        """Checks that the server answers, and returns its version.

        Args:
            attempts: number of attempts, a second apart.
            progress: prints how long the retries take after the first failed.

        Raises:
            WarrenError: it is unreachable, or denies access.
        """
        for attempt in range(attempts):
            try:
                answer = self.request_text(
                    "GET", "/version", read_seconds=min(CHECK_SECONDS, READ_SECONDS)
                )
                return json.loads(answer)["gitVersion"]
            except ApiError as error:
                why = explain_status(error.status)
                failure = NoAccessError if error.status in (401, 403) else WarrenError
                raise failure(f"{self.description} {why.text}.", why.remedy) from None
            except UnansweredError as error:
                if attempt + 1 == attempts:
                    times = {1: "", 2: ", twice", 3: ", three times"}[min(attempts, 3)]
                    raise WarrenError(
                        f"{error.summary}{times}.",
                        f"{error.reason.remedy} On the lab: {suggest_command('python -m lab status')}.",
                    ) from None
                if attempt == 0:
                    left = attempts - 1
                    again = {1: "once", 2: "twice"}.get(left, f"{left} times")
                    each = CONNECT_SECONDS + min(CHECK_SECONDS, READ_SECONDS) + 1
                    most = left * each
                    progress(f"{error.summary}; retrying {again}, for at most {most:.0f} s")
                self.stop.sleep(1)
        raise AssertionError("asked no time at all")

    def fetch_identity(self, namespace: str = "kube-system") -> str | None:
        """Returns the UID of a namespace, by default the cluster's own. No other cluster has that UID.

        None where the user may not read it.
        """
        try:
            return self.request("GET", f"/api/v1/namespaces/{namespace}")["metadata"]["uid"]
        except ApiError as error:
            if error.status in (401, 403, 404):
                return None
            raise

    def fetch_server_names(self) -> list[str]:
        """Returns the DNS names in the API server's certificate; none if that can't be read or verified."""
        try:
            answer = self._access.pool.request(
                "GET",
                f"{self.server}/version",
                headers=self._access.headers(),
                timeout=READ_SECONDS,
                retries=False,
                preload_content=False,
            )
        except HTTPError, OSError:
            return []
        read_certificate = getattr(getattr(answer.connection, "sock", None), "getpeercert", dict)
        certificate: dict[str, Any] = read_certificate() or {}
        answer.drain_conn()
        return [name for kind, name in certificate.get("subjectAltName", ()) if kind == "DNS"]

    def list_metadata(self, path: str) -> dict[str, dict[str, Any]]:
        """Returns the metadata of the objects of one kind, by name; of more than `LISTED` not all.

        Args:
            path: the path of the kind, in its namespace.

        Raises:
            ApiError: the server refused.
            UnansweredError: it could not be reached.
        """
        text = self.request_text("GET", f"{path}?limit={LIST_LIMIT}", accept=METADATA_ONLY)
        return {item["metadata"]["name"]: item["metadata"] for item in json.loads(text)["items"]}

    def request(
        self, method: str, path: str, body: Any = None, content_type: str = "application/json"
    ) -> dict[str, Any]:
        """Sends a request, and returns the answer as JSON.

        Raises:
            ApiError: the server refused.
            UnansweredError: it could not be reached.
        """
        text = self.request_text(method, path, body, content_type)
        return cast("dict[str, Any]", json.loads(text)) if text.strip() else {}

    def request_text(
        self,
        method: str,
        path: str,
        body: Any = None,
        content_type: str = "application/json",
        *,
        read_seconds: float | None = None,
        accept: str = "application/json",
    ) -> str:
        patience = READ_SECONDS if read_seconds is None else read_seconds
        headers: dict[str, Any] = {"Accept": accept, "Content-Type": content_type}
        headers |= self._access.headers()
        ask = partial(
            self._access.pool.request,
            method,
            self.server + path,
            body=json.dumps(body) if body is not None else None,
            headers=headers,
            timeout=Timeout(connect=CONNECT_SECONDS, read=patience),
            retries=False,
        )
        try:
            try:
                answer = ask()
            except ProtocolError:
                # Closed without an answer, as by a server that restarts: a GET can be repeated.
                if method != "GET":
                    raise
                answer = ask()
            for _ in range(BUSY_RETRIES):
                seconds = retry_after_seconds(answer.status, answer.headers)
                if seconds is None:
                    break
                self.stop.sleep(seconds)
                answer = ask()
        except (HTTPError, OSError) as error:
            why = explain_error(error, CONNECT_SECONDS, patience, pools.HANDSHAKE_SECONDS)
            raise UnansweredError(self.description, why) from error
        text = answer.data.decode("utf-8", "replace")
        if answer.status >= 400:
            raise parse_api_error(answer.status, text)
        return text

    def open_websocket(self, path: str, seconds: float = READ_SECONDS) -> websocket.WebSocket:
        """Opens a WebSocket connection for exec or port-forward.

        Args:
            path: the path with its query.
            seconds: limit of each read and write.

        Raises:
            ApiError: the server refused.
            UnansweredError: it could not be reached.
        """
        options: dict[str, Any] = {"context": self._access.tls} if self._access.tls else {}
        if self._access.server_name:
            options["server_hostname"] = self._access.server_name
        try:
            return websocket.create_connection(
                "ws" + self.server.removeprefix("http") + path,
                timeout=seconds,
                header=[f"{key}: {value}" for key, value in self._access.headers().items()],
                subprotocols=["v4.channel.k8s.io"],
                sslopt=options,
                enable_multithread=False,
                **_websocket_proxy_options(self._access.proxy),
            )
        except websocket.WebSocketBadStatusException as error:
            text = bytes(error.resp_body or b"").decode("utf-8", "replace")
            found = parse_api_error(error.status_code, text)
            if found.status == 403:
                resource = f"pods/{path.partition('?')[0].rpartition('/')[2]}"
                raise ApiError(
                    403, found.reason, f"{found.message} {_PERMISSION_HINT.format(resource)}"
                ) from None
            raise found from None
        except (websocket.WebSocketException, OSError) as error:
            raise UnansweredError(
                self.description, explain_error(error, seconds, seconds)
            ) from error

    def get(self, ref: ObjectRef) -> dict[str, Any] | None:
        """Returns the object, or None."""
        try:
            return self.request("GET", ref.path())
        except ApiError as error:
            if error.status == 404:
                return None
            raise

    def apply(
        self, ref: ObjectRef, body: dict[str, Any], *, dry_run: bool = False, force: bool = True
    ) -> dict[str, Any]:
        """Applies an object on the server side. An apply that changes nothing keeps its resourceVersion.

        Strict: a field that the server does not know is an error, where it would drop it in silence.
        With `dry_run` the server checks all and keeps nothing. Without `force` it answers 409 to a change of
        another manager's field.
        """
        query = f"fieldManager={FIELD_MANAGER}&force={str(force).lower()}&fieldValidation=Strict"
        return self.request(
            "PATCH",
            f"{ref.path()}?{query}{'&dryRun=All' if dry_run else ''}",
            body,
            "application/apply-patch+yaml",
        )

    def delete(self, ref: ObjectRef, propagation: str = "Background") -> bool:
        """Asks for deletion; False when there was nothing."""
        try:
            self.request("DELETE", ref.path(), {"propagationPolicy": propagation})
        except ApiError as error:
            if error.status == 404:
                return False
            raise
        return True
