"""Readable messages for connection errors, with remedies.

The only place that inspects exceptions of sockets, TLS, HTTP and the Kubernetes client, whose own texts are
for programmers (`(<HTTPSConnection(host=...) at 0x7f...>, 'Connection ... timed out')`).
"""

from __future__ import annotations

import errno
import re
import socket
import ssl
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
lazy import http.client  # the causes of urllib3's errors

from warren.errors import WarrenError


@dataclass(frozen=True)
class Reason:
    """Why a request failed.

    Attributes:
        text: follows the server's name: "did not answer within 5 s"; no full stop.
        remedy: what to do, one or two sentences.
    """

    text: str
    remedy: str

    def __str__(self) -> str:
        return self.text


class UnansweredError(OSError):
    """A server did not answer. The text has the server, the reason and the remedy.

    Attributes:
        who: the server, with its address.
    """

    def __init__(self, who: str, reason: Reason) -> None:
        super().__init__(f"{who} {reason.text}. {reason.remedy}")
        self.who = who
        self.reason = reason

    @property
    def summary(self) -> str:
        """The server and the reason, without the remedy and a full stop."""
        return f"{self.who} {self.reason.text}"


class NoAccessError(WarrenError):
    """This machine lacks a cluster's context, credentials or a permission. The cluster may be healthy."""


_NETWORK = (
    "Check that the cluster is running, that the address is right, and that the network allows access "
    "(VPN, allowed IP ranges)."
)
_CERTIFICATE = (
    "Fetch a new kubeconfig. If that does not help, another server answers at this address."
)
_AGAIN = "Run the command again."

_ERRNO = {
    errno.ECONNREFUSED: (
        "refused the connection",
        "Check that it is running, and that address and port are right.",
    ),
    errno.EHOSTUNREACH: ("is unreachable: no route to host", _NETWORK),
    errno.ENETUNREACH: ("is unreachable: no route to its network", _NETWORK),
    errno.ECONNRESET: (
        "closed the connection without an answer",
        f"{_AGAIN} If it persists, check proxies, firewalls and load balancers in between.",
    ),
    errno.EPIPE: ("closed the connection without an answer", _AGAIN),
    errno.EACCES: ("is unreachable: this machine's firewall blocks it", _NETWORK),
    errno.EPERM: ("is unreachable: this machine's firewall blocks it", _NETWORK),
    errno.EMFILE: (
        "is unreachable: this process has too many open files",
        "Raise the limit: ulimit -n.",
    ),
}


def explain_error(
    error: BaseException,
    connect_seconds: float,
    read_seconds: float,
    handshake_seconds: float | None = None,
) -> Reason:
    """Returns the reason of an exception, or of its cause.

    Args:
        error: the error of urllib3, ssl, socket, websocket or the Kubernetes client.
        handshake_seconds: timeout of the TLS handshake; by default that of the connection.
    """
    chain = list(_list_causes(error))
    late = _explain_timeout(chain, connect_seconds, read_seconds, handshake_seconds)
    if late is not None:
        return late
    for item in chain:
        found = (
            _explain_tls_error(item)
            or _explain_dns_error(item)
            or _explain_os_error(item)
            or _explain_protocol_error(item)
            or _explain_http_error(item)
        )
        if found is not None:
            return found
    return Reason("is unreachable for an unknown reason", _NETWORK)


def explain_status(status: int) -> Reason:
    if status == 401:
        return Reason(
            "rejected the credentials (401)",
            "Log in again (aws, az, gcloud), or fetch a new kubeconfig: the credentials have expired.",
        )
    if status == 403:
        return Reason("denied access (403)", "Grant the permission, or use another user.")
    if status == 404:
        return Reason("found nothing there (404)", "Check the address and the version.")
    if status == 429:
        return Reason("is rate limiting requests (429)", f"Wait a minute. {_AGAIN}")
    if status >= 500:
        return Reason(
            f"has an internal error ({status})", "Wait a minute, then check its logs and its load."
        )
    return Reason(f"refused the request ({status})", "Check its logs.")


def _list_causes(error: BaseException) -> Iterator[BaseException]:
    """Returns the exception and what it was made from, the innermost cause first."""
    seen: list[BaseException] = []
    waiting = [error]
    while waiting:
        item = waiting.pop(0)
        if item in seen:
            continue
        seen.append(item)
        inner = [getattr(item, "reason", None), item.__cause__, item.__context__, *item.args]
        waiting += [each for each in inner if isinstance(each, BaseException)]
    return reversed(seen)


def _explain_tls_error(error: BaseException) -> Reason | None:
    if isinstance(error, ssl.SSLCertVerificationError):
        # Codes of OpenSSL's X509_V_ERR_*.
        known = {
            9: ("is not valid yet", "Check this machine's clock."),
            10: ("has expired", "Renew it, or correct this machine's clock."),
            18: ("is self-signed, and not signed by the configured CA", _CERTIFICATE),
            19: ("is not signed by the configured CA", _CERTIFICATE),
            20: ("is not signed by the configured CA", _CERTIFICATE),
            21: ("is not signed by the configured CA", _CERTIFICATE),
            62: ("is for another name", _CERTIFICATE),
            64: ("is for another address", _CERTIFICATE),
        }
        what, remedy = known.get(error.verify_code, ("is invalid", _CERTIFICATE))
        return Reason(f"is not trusted: its certificate {what}", remedy)
    if not isinstance(error, ssl.SSLError) or isinstance(error, TimeoutError):
        return None
    said = f"{error.reason or ''} {error.strerror or ''}".upper().replace(" ", "_")
    if "WRONG_VERSION_NUMBER" in said or "HTTP_REQUEST" in said or "RECORD_LAYER" in said:
        return Reason("does not speak TLS", "Check the port, and proxies in between.")
    if "CERTIFICATE_REQUIRED" in said or "ALERT" in said:
        return Reason(
            "rejected the TLS handshake: it does not accept the client certificate or the TLS version",
            "Fetch a new kubeconfig.",
        )
    return Reason("closed the TLS connection", f"{_AGAIN} If it persists, check its logs.")


def _explain_dns_error(error: BaseException) -> Reason | None:
    if isinstance(error, socket.gaierror) or type(error).__name__ == "NameResolutionError":
        return Reason(
            "cannot be resolved: its host name has no address",
            "Check the name, and that this machine can reach its DNS servers (VPN).",
        )
    return None


def _explain_timeout(
    chain: Sequence[BaseException],
    connect_seconds: float,
    read_seconds: float,
    handshake_seconds: float | None,
) -> Reason | None:
    kinds = {type(item).__name__ for item in chain}
    late = [str(item) for item in chain if isinstance(item, TimeoutError)]
    if not late and not kinds & {"ConnectTimeoutError", "WebSocketTimeoutException"}:
        return None
    # The TLS handshake belongs to the connection, although urllib3 calls it reading.
    if any("handshake" in text for text in late) and handshake_seconds is not None:
        return Reason(
            f"accepted the connection, but did not finish the TLS handshake within {handshake_seconds:.0f} s",
            f"It may be overloaded: check its load. {_AGAIN}",
        )
    if "ReadTimeoutError" in kinds and not any("handshake" in text for text in late):
        return Reason(
            f"accepted the request, but did not answer within {read_seconds:.0f} s", _NETWORK
        )
    return Reason(f"did not answer within {connect_seconds:.0f} s", _NETWORK)


def _explain_os_error(error: BaseException) -> Reason | None:
    if isinstance(error, OSError) and error.errno in _ERRNO:
        return Reason(*_ERRNO[error.errno])
    return None


def _explain_protocol_error(error: BaseException) -> Reason | None:
    if isinstance(error, http.client.RemoteDisconnected | ConnectionError | EOFError):
        return Reason(*_ERRNO[errno.ECONNRESET])
    if isinstance(error, http.client.IncompleteRead):
        return Reason("closed the connection in the middle of its answer", _AGAIN)
    if isinstance(error, http.client.HTTPException):
        return Reason("does not speak HTTP", "Check the port.")
    if type(error).__name__ == "WebSocketConnectionClosedException":
        return Reason(*_ERRNO[errno.ECONNRESET])
    return None


def _explain_http_error(error: BaseException) -> Reason | None:
    kind = type(error).__name__
    status = getattr(error, "status", None) or getattr(error, "status_code", None)
    if isinstance(status, int) and status >= 400:
        return explain_status(status)
    if kind in ("ApiException", "WebSocketBadStatusException"):
        # The Kubernetes client puts a failed handshake's status into words.
        found = re.search(r"status (\d{3})", str(getattr(error, "reason", "")) or str(error))
        if found:
            return explain_status(int(found[1]))
    return None
