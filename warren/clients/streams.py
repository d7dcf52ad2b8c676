"""Exec and port-forward through the Kubernetes API.

Kubernetes' protocol of channels over a WebSocket (`v4.channel.k8s.io`): each message begins with the
number of its channel (k8s.io/kubelet, pkg/cri/streaming/remotecommand/websocket.go and
pkg/cri/streaming/portforward/websocket.go).
"""

from __future__ import annotations

import contextlib
import json
import select
import socket
import threading
import time
from collections.abc import Callable, Generator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, urlencode

lazy import urllib3
lazy import websocket

from warren.clients.tls import create_tls_context
lazy from warren.clients.pools import wrap_socket

if TYPE_CHECKING:
    import ssl

    from warren.clients.kubernetes import Cluster

SECONDS = 10.0
"""How long a port's connection may be silent while something is waited for."""

_STDOUT, _STDERR, _ERROR = 1, 2, 3
_FRAME = 32 * 1024
"""Bytes of input in one message, as kubectl sends them."""


@dataclass(frozen=True)
class ExecResult:
    """What a command did: its exit code and what it printed."""

    code: int
    stdout: str
    stderr: str


def exec_in_pod(
    cluster: Cluster,
    namespace: str,
    pod: str,
    command: Sequence[str],
    *,
    container: str = "",
    stdin: str = "",
    seconds: float = 60,
    reply: Callable[[bytes], bytes] | None = None,
    limits_silence: bool = False,
) -> ExecResult:
    """Runs a command in a container of a pod, and waits for its end.

    The protocol has no end of input, so a command that reads to the end must be told how much there is
    (`head -c`).

    Args:
        command: program and arguments, no shell.
        container: in the pod; its only one, or its default, where none is named.
        stdin: its standard input. Not an argument: those can be seen in the process list.
        seconds: how long it may take. RabbitMQ's command line starts an Erlang of its own first.
        reply: gets standard output as it comes, instead of the result. What it returns follows `stdin`.
        limits_silence: `seconds` begin anew whenever it prints.

    Raises:
        ApiError: the server refused, or there is no such pod.
        OSError: the connection was lost.
        TimeoutError: it has not ended in `seconds`.
    """
    query = [("stdout", "true"), ("stderr", "true"), *(("command", part) for part in command)]
    if stdin:
        query.append(("stdin", "true"))
    if container:
        query.append(("container", container))
    end = time.monotonic() + seconds
    printed: dict[int, bytes] = {_STDOUT: b"", _STDERR: b"", _ERROR: b""}
    stream = cluster.open_websocket(f"{_pod_path(namespace, pod)}/exec?{urlencode(query)}", seconds)
    with contextlib.closing(stream):
        _write_stdin(stream, stdin.encode())
        while not printed[_ERROR]:
            stream.settimeout(max(0.1, end - time.monotonic()))
            try:
                message = _receive_message(stream)
            except websocket.WebSocketTimeoutException:
                raise TimeoutError(
                    f"{pod}: {command[0]} has not finished within {seconds:.0f} s"
                ) from None
            if message is None:
                raise OSError(f"{pod}: lost the connection while {command[0]} was running")
            if limits_silence:
                end = time.monotonic() + seconds
            if reply and message[0] == _STDOUT:
                _write_stdin(stream, reply(message[1:]))
            elif message[0] in printed:
                printed[message[0]] += message[1:]
    return ExecResult(
        _parse_exit_code(json.loads(printed[_ERROR])),
        printed[_STDOUT].decode("utf-8", "replace"),
        printed[_STDERR].decode("utf-8", "replace"),
    )


def _write_stdin(stream: websocket.WebSocket, data: bytes) -> None:
    try:
        for start in range(0, len(data), _FRAME):
            stream.send_binary(b"\0" + data[start : start + _FRAME])
    except websocket.WebSocketException as error:
        raise ConnectionResetError from error


def _parse_exit_code(status: dict[str, Any]) -> int:
    """Returns the exit code in a `Status`: a cause of reason ExitCode has it as its message."""
    if status.get("status") == "Success":
        return 0
    for cause in (status.get("details") or {}).get("causes") or []:
        if cause.get("reason") == "ExitCode":
            return int(cause["message"])
    raise OSError(str(status.get("message", status)))


@contextmanager
def forward_port(
    cluster: Cluster, namespace: str, pod: str, port: int, seconds: float = SECONDS
) -> Generator[socket.socket]:
    """Yields a socket that is connected to a port of a pod.

    Raises:
        ApiError: the server refused, or there is no such pod.
        OSError: the connection can't be made.
    """
    stream = cluster.open_websocket(
        f"{_pod_path(namespace, pod)}/portforward?ports={port}", seconds
    )
    near, far = socket.socketpair()
    carrier = threading.Thread(
        target=_relay_bytes, args=(stream, far), daemon=True, name="port-forward"
    )
    carrier.start()
    near.settimeout(seconds)
    try:
        yield near
    finally:
        near.close()
        carrier.join(2)
        with contextlib.suppress(OSError):
            stream.close(timeout=1)


@contextmanager
def connect_https(
    cluster: Cluster,
    namespace: str,
    pod: str,
    port: int,
    seconds: float,
    *,
    ca: str,
    server_name: str,
) -> Generator[urllib3.HTTPConnectionPool]:
    """Connects to a port of a pod by TLS, and verifies its certificate. Raises the errors of
    `forward_port`."""
    with connect_tls(
        cluster, namespace, pod, port, seconds, ca=ca, server_name=server_name
    ) as secured:
        yield wrap_socket(secured, server_name, port, seconds)


@contextmanager
def connect_tls(
    cluster: Cluster,
    namespace: str,
    pod: str,
    port: int,
    seconds: float,
    *,
    ca: str,
    server_name: str,
) -> Generator[ssl.SSLSocket]:
    """Yields the socket of `connect_https`."""
    context = create_tls_context(ca)
    with (
        forward_port(cluster, namespace, pod, port, seconds) as raw,
        context.wrap_socket(raw, server_hostname=server_name) as secured,
    ):
        yield secured


@contextmanager
def forward_local_port(cluster: Cluster, namespace: str, pod: str, port: int) -> Generator[int]:
    """Yields a port of 127.0.0.1 whose first connection is forwarded to a pod, for libraries that make
    their own socket. Raises the errors of `forward_port`."""
    stream = cluster.open_websocket(
        f"{_pod_path(namespace, pod)}/portforward?ports={port}", 6 * SECONDS
    )

    def serve() -> None:
        with contextlib.suppress(OSError), server:
            _relay_bytes(stream, server.accept()[0])

    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(SECONDS)
        carrier = threading.Thread(target=serve, daemon=True, name="port-forward")
        carrier.start()
        try:
            yield server.getsockname()[1]
        finally:
            carrier.join(2)
            with contextlib.suppress(OSError):
                stream.close(timeout=1)


def _relay_bytes(stream: websocket.WebSocket, far: socket.socket) -> None:
    """Relays bytes both ways until one end closes. Channel 0 has the data, and channel 1 the errors."""
    # The first message of each channel is the port's number.
    begun: set[int] = set()
    connection: Any = stream.sock
    with far, contextlib.suppress(OSError, websocket.WebSocketException):
        while True:
            # What TLS has decrypted already, no select tells of.
            pending = hasattr(connection, "pending") and connection.pending()
            readable = [connection] if pending else select.select([connection, far], [], [])[0]
            if connection in readable:
                message = _receive_message(stream)
                if message is None:
                    return
                channel, content = message[0], message[1:]
                if channel not in begun:
                    begun.add(channel)
                elif channel == 0:
                    far.sendall(content)
                else:
                    return
            if far in readable:
                data = far.recv(65536)
                if not data:
                    return
                stream.send_binary(b"\0" + data)


def _receive_message(stream: websocket.WebSocket) -> bytes | None:
    """Returns the next message; None at the end."""
    while True:
        try:
            kind, data = stream.recv_data()
        except websocket.WebSocketConnectionClosedException:
            return None
        if kind == websocket.ABNF.OPCODE_CLOSE:
            return None
        if data:
            return bytes(data)


def _pod_path(namespace: str, pod: str) -> str:
    return f"/api/v1/namespaces/{quote(namespace)}/pods/{quote(pod)}"
