"""One RabbitMQ node on loopback."""

from __future__ import annotations

import contextlib
import json
import os
import random
import shutil
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pika

from tests.brokers.image import build_command, compile_application, compile_plugin, unpack_image
from tests.brokers.waiting import SECONDS, wait_until
from warren.lab.images import DEFAULT_RABBITMQ

RELEASE = os.environ.get("WARREN_PLUGIN_OF")
"""A commit whose plugin the brokers run, to see that a test finds a fault that it had."""

HOST = "127.0.0.1"
LISTENERS = {
    "amqp": "listeners.tcp.1",
    "mqtt": "mqtt.listeners.tcp.1",
    "stomp": "stomp.listeners.tcp.1",
    "stream": "stream.listeners.tcp.1",
}
PLUGINS = ("management", "mqtt", "stomp", "stream", "consistent_hash_exchange")

_BLOCK = 100


def _reserve_ports() -> Iterator[int]:
    """Yields ports of blocks that this process holds: another run can not see a port that is unbound.

    They lie below those that the kernel gives to outgoing connections, so that a restart finds its own free.
    """
    blocks = range(10_000, 30_000, _BLOCK)
    with contextlib.ExitStack() as held:
        for first in random.SystemRandom().sample(blocks, len(blocks)):
            claim = held.enter_context(socket.socket(socket.AF_UNIX))
            try:
                claim.bind(f"\0warren-test-ports-{first}")
            except OSError:
                continue
            yield from range(first, first + _BLOCK)


_PORTS = _reserve_ports()


class ErlangError(Exception):
    """An expression has raised in the broker."""


def find_free_port() -> int:
    while True:
        with socket.socket() as probe:
            try:
                probe.bind((HOST, port := next(_PORTS)))
            except OSError:
                continue
            return port


def to_erlang(value: Any) -> str:
    """Returns an expression for what JSON can hold; texts become binaries."""
    return f'json:decode(binary:decode_hex(<<"{json.dumps(value).encode().hex()}">>))'


def _list_descendants(pid: int) -> list[int]:
    threads = Path(f"/proc/{pid}/task").iterdir()
    children = [int(one) for thread in threads for one in (thread / "children").read_text().split()]
    return [one for child in children for one in (child, *_list_descendants(child))]


class Broker:
    """From its next start on, it runs RabbitMQ's `series`, and the plugin of the commit `release` if any."""

    def __init__(self, name: str, directory: Path, epmd: int, *, plain: bool, release: str | None):
        self.node, self.directory, self.release = f"{name}@localhost", directory, release
        self.ports = {kind: find_free_port() for kind in (*LISTENERS, "http", "distribution")}
        self.plugins = [f"rabbitmq_{name}" for name in PLUGINS] + ["warren_replication"] * (
            not plain
        )
        self.settings = {key: f"{HOST}:{self.ports[kind]}" for kind, key in LISTENERS.items()} | {
            "management.tcp.ip": HOST,
            "management.tcp.port": str(self.ports["http"]),
            "distribution.listener.interface": HOST,
            "stream.advertised_host": HOST,
            "mqtt.durable_queue_type": "quorum",
            "quorum_queue.wal_max_size_bytes": str(32 * 2**20),
        }
        self.series: str | None = None
        self.has_watchdog = False
        self.environment: dict[str, str] = {}
        self._epmd, self._process = epmd, None

    @property
    def is_running(self) -> bool:
        return self._process is not None and self._process.poll() is None

    def describe_client(self, vhost="/") -> pika.ConnectionParameters:
        patience = {"socket_timeout": SECONDS, "stack_timeout": SECONDS}
        return pika.ConnectionParameters(HOST, self.ports["amqp"], vhost, heartbeat=0, **patience)

    def start(self) -> None:
        self.series = self.series or DEFAULT_RABBITMQ
        shutil.rmtree(self.directory / "plugins", ignore_errors=True)
        plugin = compile_plugin(self.release, watchdog=self.has_watchdog)
        for modules in (plugin, compile_application("warren_agent")):
            shutil.copytree(modules, self.directory, dirs_exist_ok=True)
        self.directory.chmod(0o700)
        settings = "".join(f"{key} = {value}\n" for key, value in self.settings.items())
        (self.directory / "rabbitmq.conf").write_text(settings)
        (self.directory / "enabled_plugins").write_text(f"[{','.join(self.plugins)}].")
        cookie = self.directory / ".erlang.cookie"
        shutil.copy(self.directory.parent / "cookie", cookie)
        cookie.chmod(0o600)
        root = unpack_image(self.series)
        stock = next(root.glob("usr/lib/rabbitmq/lib/*/plugins")).relative_to(root)
        variables = {
            "NODENAME": self.node,
            "DIST_PORT": self.ports["distribution"],
            "CONFIG_FILE": "/mnt/rabbitmq.conf",
            "ENABLED_PLUGINS_FILE": "/mnt/enabled_plugins",
            "PLUGINS_DIR": f"/{stock}:/mnt/plugins",
            "MNESIA_BASE": "/mnt/data",
            "LOGS": "-",
            "SERVER_ADDITIONAL_ERL_ARGS": "+S 2:2 +Q 65536 -pa /mnt -s warren_bed "
            "-rabbit quorum_tick_interval 500",
        }
        environment = [f"RABBITMQ_{name}={value}" for name, value in variables.items()]
        environment += [f"{name}={value}" for name, value in self.environment.items()]
        environment.append(f"ERL_EPMD_PORT={self._epmd}")
        command = build_command(self.directory, *environment, "rabbitmq-server", series=self.series)
        with (self.directory / "log").open("a") as log:
            self._process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

    def wait_until_started(self) -> None:
        def is_started() -> bool:
            assert self.is_running, self.read_log()[-3000:]
            try:
                return self.evaluate("rabbit:is_running() andalso rabbit:is_booted()")
            except OSError:
                return False

        wait_until(is_started, self.read_log)

    def kill(self) -> None:
        """Ends it without a shutdown, and returns when all its processes are gone."""
        if self._process is not None and self.is_running:
            # Ra saves the names of new servers only after half a second.
            with contextlib.suppress(OSError, ValueError, ErlangError):
                self.evaluate("[dets:sync(Table) || Table <- dets:all()]")
            pid = self._process.pid
            # The first process of a namespace is the last to end.
            children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
            os.kill(int(children[0]) if children else pid, signal.SIGKILL)
            self._process.wait()

    @contextlib.contextmanager
    def freeze(self):
        """Stops its processes for a while, so that its connections stay open and carry nothing."""
        assert self._process is not None
        processes = _list_descendants(self._process.pid)
        try:
            for pid in processes:
                os.kill(pid, signal.SIGSTOP)
            yield
        finally:
            for pid in processes:
                os.kill(pid, signal.SIGCONT)

    def run_commands(self, script: str, stdin="") -> str:
        """Runs a shell script in which `rabbitmqctl` reaches this broker, and returns its output."""
        command = self.build_shell_command(script)
        return subprocess.check_output(command, input=stdin, text=True, timeout=SECONDS)

    def build_shell_command(self, script: str) -> list[str]:
        variables = (f"RABBITMQ_NODENAME={self.node}", f"ERL_EPMD_PORT={self._epmd}")
        # As in a pod, or a broker with the deployed `net_ticktime` drops a command that waits.
        ticks = "RABBITMQ_CTL_ERL_ARGS=-kernel net_tickintensity 60"
        return build_command(self.directory, *variables, ticks, "sh", "-ec", script)

    def read_log(self) -> str:
        return (self.directory / "log").read_text(errors="replace")

    def evaluate(self, expressions: str, **variables: Any) -> Any:
        """Returns the last expression's value as JSON has it, with lists for tuples."""
        bound = "".join(f"{name} = {to_erlang(value)}, " for name, value in variables.items())
        request = (bound + expressions).encode()
        # A socket's path has 107 bytes at most.
        directory = os.open(self.directory, os.O_PATH)
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as reply:
            try:
                connection.connect(f"/proc/self/fd/{directory}/eval")
            finally:
                os.close(directory)
            connection.settimeout(SECONDS)
            connection.sendall(len(request).to_bytes(4) + request)
            answer = json.loads(reply.read()[4:])
        if "error" in answer:
            raise ErlangError(answer["error"])
        return answer["value"]
