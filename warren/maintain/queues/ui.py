"""Forwards a region's management UI to this machine, with a user that ends with the command."""

from __future__ import annotations

import contextlib
import secrets
import select
import socket
import socketserver
import ssl
import threading
from collections.abc import Callable, Generator
from dataclasses import dataclass, field
from typing import NoReturn

from warren.clients import rabbitmq
from warren.clients.stack.region import ACCESS_ERRORS, LiveRegion, api_path, explain_failure
from warren.clients.stack.temporary import create_user, delete_afterwards
from warren.clients.streams import connect_tls
from warren.errors import WarrenError
from warren.maintain.queues.calls import call_in_broker
from warren.maintain.queues.listing import is_own_name
from warren.project.polling import skip_repeats
from warren.project.progress import Progress

_HOST = "127.0.0.1"
_APPLICATIONS_NAMES = r"^(?!warren\.|federation: )"
_SEND_SECONDS = 60.0


@dataclass(frozen=True)
class UiLogin:
    """Where a browser finds the UI, and what it logs in with."""

    url: str
    user: str
    password: str = field(repr=False)


def serve_ui(
    region: LiveRegion, port: int, announce: Callable[[UiLogin], None], progress: Progress
) -> NoReturn:
    """Serves the UI until it is interrupted.

    The user may see everything and read applications' queues, but neither publish nor declare. By the prefix
    `warren.` it is not replicated, not backed up and not fenced. A process in the broker deletes it when this
    one is gone (`warren_queues_login.erl`).

    Args:
        port: of 127.0.0.1; 0 for a free one.
        announce: is called when the login works.

    Raises:
        WarrenError: the port is taken, or the broker has stopped answering.
    """
    user = f"warren.ui.{secrets.token_hex(4)}"
    is_created = False

    def create_login(_report: object) -> bool:
        nonlocal is_created
        if not is_created:
            is_created = True
            with region.management() as management:
                listed = management.get("/api/vhosts?columns=name")
                vhosts = [item["name"] for item in listed if not is_own_name(item["name"])]
                password = create_user(
                    management, user, vhosts, tags="monitoring", read=_APPLICATIONS_NAMES
                )
            announce(UiLogin(url, user, password))
        return True

    with (
        _forward_ui(region, port, skip_repeats(progress)) as url,
        delete_afterwards(region, [api_path("users", user)]),
    ):
        call_in_broker(region, "login", "hold", user, on_report=create_login)
    raise WarrenError(
        f"The login has ended, since {region.name} heard nothing from this command for 30 s.",
        "Run the command again.",
    )


@contextlib.contextmanager
def _forward_ui(region: LiveRegion, port: int, progress: Progress) -> Generator[str]:
    """Yields a URL. TLS ends here, where the stack's CA is known: a browser would warn of the certificate."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            try:
                with connect_tls(
                    region.cluster,
                    region.namespace,
                    region.pods[0],
                    rabbitmq.PORT,
                    rabbitmq.SECONDS,
                    ca=region.login.ca,
                    server_name=region.login.server_name,
                ) as broker:
                    _relay(self.request, broker)
            except (*ACCESS_ERRORS, WarrenError) as error:
                progress(f"a request has not reached {region.pods[0]}: {explain_failure(error)}")

    class Server(socketserver.ThreadingTCPServer):
        daemon_threads = allow_reuse_address = True
        request_queue_size = 64

    try:
        server = Server((_HOST, port), Handler)
    except OSError as error:
        raise WarrenError(
            f"Cannot listen on {_HOST}:{port}: {error.strerror}.", "Choose another --port.", 2
        ) from None
    with server:
        threading.Thread(target=server.serve_forever, daemon=True, name="ui").start()
        try:
            yield f"http://{_HOST}:{server.server_address[1]}/"
        finally:
            server.shutdown()


def _relay(browser: socket.socket, broker: ssl.SSLSocket) -> None:
    """Relays bytes both ways until one end closes."""
    other: dict[socket.socket, socket.socket] = {browser: broker, broker: browser}
    with contextlib.suppress(OSError):
        while True:
            for source in [broker] if broker.pending() else select.select(list(other), [], [])[0]:
                # A record of TLS need not have data, as that with a session ticket.
                source.settimeout(0)
                with contextlib.suppress(ssl.SSLWantReadError):
                    if not (data := source.recv(65536)):
                        return
                    other[source].settimeout(_SEND_SECONDS)
                    other[source].sendall(data)
