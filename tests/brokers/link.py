"""The network between two regions: a TCP proxy that can be cut, delayed and slowed down."""

from __future__ import annotations

import contextlib
import queue
import socket
import threading
import time
from collections.abc import Callable, Generator

from tests.brokers.broker import HOST


class Link:
    """`delay` is in seconds each way, `rate` in bytes a second; `carried` counts the bytes of both ways."""

    def __init__(self, find_port: Callable[[], int]) -> None:
        self.delay, self.rate, self.carried = 0.0, float("inf"), 0
        self._find_port, self.is_cut, self._sockets = find_port, False, list[socket.socket]()
        self._listener, self._lock = socket.create_server((HOST, 0)), threading.Lock()
        self._silent = set[socket.socket]()
        self._flowing = threading.Event()
        self._flowing.set()
        self.port = self._listener.getsockname()[1]
        _start_thread(self._accept)

    def cut(self) -> None:
        with self._lock:
            self.is_cut = True
            while self._sockets:
                _close(self._sockets.pop())

    def silence_connections(self) -> None:
        """Drops what the open connections carry, as if they led to a lost broker. New ones work."""
        with self._lock:
            self._silent = set(self._sockets)

    @contextlib.contextmanager
    def hold_back(self) -> Generator[None]:
        """Delays what all connections carry until the block ends, as a large message ahead of it would."""
        self._flowing.clear()
        try:
            yield
        finally:
            self._flowing.set()

    def heal(self, *, delay: float = 0.0, rate: float = float("inf")) -> None:
        self.delay, self.rate, self.is_cut = delay, rate, False

    def close(self) -> None:
        self.cut()
        _close(self._listener)

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                with self._lock:
                    if self.is_cut or not self._connect(client):
                        _close(client)

    def _connect(self, client: socket.socket) -> bool:
        try:
            server = socket.create_connection((HOST, self._find_port()))
        except OSError:
            return False
        self._sockets += [client, server]
        for source, target in ((client, server), (server, client)):
            source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            in_flight = queue.SimpleQueue()
            _start_thread(self._read, source, in_flight)
            _start_thread(self._write, target, in_flight)
        return True

    def _read(self, source: socket.socket, in_flight: queue.SimpleQueue) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(int(min(2**20, self.rate / 20))):
                time.sleep(len(data) / self.rate)
                self.carried += len(data)
                if source not in self._silent:
                    in_flight.put((time.monotonic() + self.delay, data))
        in_flight.put(None)

    def _write(self, target: socket.socket, in_flight: queue.SimpleQueue) -> None:
        with contextlib.suppress(OSError):
            for due, data in iter(in_flight.get, None):
                time.sleep(max(0, due - time.monotonic()))
                self._flowing.wait()
                target.sendall(data)
        _close(target)


def _start_thread(function, *arguments) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()


def _close(connection: socket.socket) -> None:
    with contextlib.suppress(OSError):
        connection.shutdown(socket.SHUT_RDWR)
    connection.close()
