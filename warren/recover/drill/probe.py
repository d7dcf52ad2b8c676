"""The probe of a drill: publishes with confirms and consumes, as an application would.

It connects with the same settings as applications (`warren.components.shared.client_settings`): names, port,
CA, user. It resolves the global name again before each attempt. Without a DNS zone it tries the regions'
names in turn.
"""

from __future__ import annotations

import contextlib
import ipaddress
import threading
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from warren.clients.tls import create_tls_context
from warren.recover.drill.measurements import ProbeLog

SENDER_RATE = 25.0
"""Messages a second of one sender: each waits for the confirm of the one before."""
CONNECT_SECONDS = 3.0
IMPATIENT_SECONDS = 2
RETRY_SECONDS = 0.1
MAX_CONCURRENT_CONNECTS = 4
"""Publishers that connect at the same time: more TLS handshakes would slow down a region that has just
opened."""


@dataclass(frozen=True)
class ProbeRoute:
    """Where the probe publishes and consumes, and as which user. The queue must have no other consumers."""

    vhost: str
    exchange: str
    queue: str
    routing_key: str
    user: str


class Probe:
    """Publishes and consumes until it is stopped.

    Args:
        client_settings: The client's settings with the password
            (`warren.components.shared.client_settings.build_client_document`); and `places`, to which it
            connects in turn: each has a host, port, server name and heartbeat, and may have its own CA.
        rate: Messages a second.
        prefix: Begins its messages' names, to tell them from those of other drills.
        began: Start of the drill, by `time.monotonic`.
        impatient: Gives up a region that does not answer after `IMPATIENT_SECONDS`, instead of by the
            stack's heartbeat. A region that is cut off closes no connection.

    Attributes:
        ledger: What it has published and consumed so far.
    """

    def __init__(
        self,
        route: ProbeRoute,
        client_settings: Mapping[str, Any],
        rate: float,
        prefix: str,
        began: float,
        *,
        impatient: bool = False,
    ) -> None:
        self._impatient = impatient
        self._route, self._client_settings, self._prefix, self._began = (
            route,
            client_settings,
            prefix,
            began,
        )
        self.ledger = ProbeLog()
        self._stopped, self._publishing_stopped = threading.Event(), threading.Event()
        self._connecting = threading.BoundedSemaphore(MAX_CONCURRENT_CONNECTS)
        senders = max(1, round(rate / SENDER_RATE))
        self._senders = [
            threading.Thread(target=self._publish, args=(n, rate / senders), daemon=True)
            for n in range(senders)
        ]
        self._reader = threading.Thread(target=self._consume, daemon=True)

    def start(self) -> None:
        """Starts all threads."""
        for thread in (self._reader, *self._senders):
            thread.start()

    def stop_publishing(self) -> None:
        self._publishing_stopped.set()
        for thread in self._senders:
            thread.join(2 * CONNECT_SECONDS)

    def stop(self) -> None:
        """Stops publishing and consuming."""
        self._stopped.set()
        self.stop_publishing()
        self._reader.join(2 * CONNECT_SECONDS)

    def _elapsed_seconds(self) -> float:
        return time.monotonic() - self._began

    def _publish(self, sender: int, rate: float) -> None:
        from pika import BasicProperties

        number, due, channel, turn, sent = 0, time.monotonic(), None, 0, False
        while not self._publishing_stopped.is_set():
            name = f"{self._prefix}.{sender}-{number}"
            if sent:
                self.ledger.republished.add(name)
            try:
                channel = channel or self._connect_publisher(turn)
                sent = True
                self.ledger.published.append(self._elapsed_seconds())
                channel.basic_publish(
                    self._route.exchange,
                    self._route.routing_key,
                    name.encode(),
                    BasicProperties(delivery_mode=2, message_id=name),
                    mandatory=True,
                )
            except _connection_errors():
                # The message may or may not have arrived: publish it again, at the name's current address.
                self.ledger.refused.append(self._elapsed_seconds())
                _close_connection(channel)
                channel, turn = None, turn + 1
                continue
            self.ledger.confirmed.append((self._elapsed_seconds(), name))
            number, sent = number + 1, False
            due = max(due + 1 / rate, time.monotonic() - 1)
            self._publishing_stopped.wait(max(0.0, due - time.monotonic()))
        _close_connection(channel)

    def _consume(self) -> None:
        turn = 0
        while not self._stopped.is_set():
            channel = None
            try:
                channel = self._open_channel(turn, confirms=False)
                channel.basic_qos(prefetch_count=50)
                for method, _, body in channel.consume(self._route.queue, inactivity_timeout=0.2):
                    if self._stopped.is_set():
                        break
                    if method is not None and body is not None:
                        name = body.decode("utf-8", "replace")
                        channel.basic_ack(method.delivery_tag)
                        if name.startswith(f"{self._prefix}."):
                            self.ledger.consumed.append((self._elapsed_seconds(), name))
            except _connection_errors():
                turn += 1
                self._stopped.wait(RETRY_SECONDS)
            _close_connection(channel)

    def _connect_publisher(self, turn: int) -> Any:
        """Opens a publisher's channel. Only a few publishers connect at the same time."""
        with self._connecting:
            try:
                return self._open_channel(turn)
            except _connection_errors():
                self._publishing_stopped.wait(RETRY_SECONDS)
                raise

    def _open_channel(self, turn: int, *, confirms: bool = True) -> Any:
        import pika

        places = self._client_settings["places"]
        place = places[turn % len(places)]
        context = create_tls_context(place.get("ca", self._client_settings["ca"]))
        parameters = pika.ConnectionParameters(
            resolve_addresses(place["host"], self._client_settings["name_servers"])[0],
            place["port"],
            self._route.vhost,
            pika.PlainCredentials(self._route.user, self._client_settings["password"]),
            ssl_options=pika.SSLOptions(context, place["server_name"]),
            heartbeat=place["heartbeat"],
            socket_timeout=CONNECT_SECONDS,
            stack_timeout=CONNECT_SECONDS,
            blocked_connection_timeout=2 * CONNECT_SECONDS,
        )
        if self._impatient:
            parameters.heartbeat = 2 * IMPATIENT_SECONDS
            parameters.socket_timeout = IMPATIENT_SECONDS / 2
            parameters.tcp_options = {"TCP_USER_TIMEOUT": IMPATIENT_SECONDS * 1000}
        channel = pika.BlockingConnection(parameters).channel()
        if confirms:
            channel.confirm_delivery()
        return channel


def _connection_errors() -> tuple[type[Exception], ...]:
    from pika.adapters.utils.connection_workflow import AMQPConnectorException
    from pika.exceptions import AMQPError

    # pika raises ValueError if a server disconnects between the TCP and the TLS handshake, and has separate
    # errors for a server that is too slow.
    return (AMQPError, AMQPConnectorException, OSError, ValueError)


def _close_connection(channel: Any) -> None:
    if channel is not None:
        with contextlib.suppress(*_connection_errors()):
            channel.connection.close()


def resolve_addresses(host: str, name_servers: Sequence[str]) -> list[str]:
    """Resolves a host name to its current addresses.

    Args:
        name_servers: Each is ADDRESS or ADDRESS:PORT. Without any, the machine's resolver is used.

    Raises:
        OSError: The name has no address.
    """
    with contextlib.suppress(ValueError):
        return [str(ipaddress.ip_address(host))]
    if not name_servers:
        return [host]
    import dns.exception
    import dns.nameserver
    import dns.resolver

    resolver = dns.resolver.Resolver(configure=False)
    resolver.nameservers = [
        dns.nameserver.Do53Nameserver(address, int(port or 53))
        for address, _, port in (item.partition(":") for item in name_servers)
    ]
    resolver.timeout, resolver.lifetime = 1.0, CONNECT_SECONDS
    try:
        return [item.to_text() for item in resolver.resolve(host, "A", search=False)]
    except dns.exception.DNSException:
        raise OSError(f"no address of {host}") from None
