"""One load test: gives the client its orders, and follows it to its result."""

from __future__ import annotations

import contextlib
import json
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any, cast

from warren.clients.stack.region import ACCESS_ERRORS, LiveRegion, explain_failure
from warren.components.settings.models.region import AMQPS_PORT
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.observe.load.binary import build_client
from warren.observe.load.pod import ClientPod
from warren.observe.load.profiles import Profile
from warren.observe.load.results import LatencySummary, LoadReport, Sample
from warren.observe.load.scratch import (
    EXCHANGE,
    SPARE_SECONDS,
    ScratchVhost,
    create_scratch_vhost,
    queue_name,
)
from warren.project.progress import Progress
from warren.project.stopping import Stop
from warren.project.suggestions import name_setting, suggest_command

WAIT_SECONDS = 60
"""For the last confirms and deliveries."""


def _advise_after_failure(client: str) -> str:
    """Says what to check after the client failed, in the region or outside."""
    if client == "region":
        return f"Check the region with `{suggest_command('warren health')}`."
    return (
        "If it could not connect, check that this machine is in "
        f"{name_setting('broker.service.allowed_sources')}. Without --outside the client runs in the "
        "region."
    )


class ClientMonitor:
    """Reads the client's output, prints progress, and tells the client when to stop."""

    def __init__(self, progress: Progress, stop: Stop) -> None:
        self._progress, self._stop = progress, stop
        self._rest, self._began, self._interrupted = b"", time.time(), False
        self._samples: list[Sample] = []
        self._result: dict[str, Any] | None = None

    def __call__(self, output: bytes) -> bytes:
        """Takes any part of its output, and returns its further input."""
        *lines, self._rest = (self._rest + output).split(b"\n")
        for told in map(json.loads, lines):
            if "second" not in told:
                self._result = told
                return b""
            sample = Sample(
                told["second"],
                LatencySummary(**told["published"]),
                LatencySummary(**told["arrived"]),
            )
            self._began = time.time() - sample.second
            self._samples.append(sample)
            self._progress(str(sample))
        try:
            self._stop.raise_if_stopped()
        except WarrenError:
            if not self._interrupted:
                self._interrupted = True
                return b"stop\n"
        return b""

    def build_report(self, region: str, client: str, profile: Profile, errors: str) -> LoadReport:
        """Builds the report from the client's output.

        Raises:
            WarrenError: the client ended without one; the text has its `errors`.
        """
        told = self._result
        if told is None:
            said = errors.strip()[-500:] or "it was killed"
            raise WarrenError(f"The load client failed: {said}.", _advise_after_failure(client))
        return LoadReport(
            region=region,
            client=client,
            profile=profile,
            began=self._began,
            confirmed=LatencySummary(**told["published"]),
            delivered=LatencySummary(**told["arrived"]),
            refused=told["refused"],
            failure=told["failure"],
            interrupted=self._interrupted,
            samples=self._samples,
        )


@dataclass(frozen=True)
class LoadTest:
    """A load test of one region. Its methods raise `WarrenError`.

    Attributes:
        stop: ends the run early, with the figures so far.
        client: a compiled client; None to compile it.
    """

    outputs: StackOutputs[str]
    region: LiveRegion
    profile: Profile
    progress: Progress
    stop: Stop
    client: Path | None = None

    def run(self, *, outside: bool) -> LoadReport:
        """Runs the test in a vhost of its own, which is deleted afterwards."""
        with create_scratch_vhost(self.region, self.profile, self.progress) as scratch_vhost:
            self.stop.raise_if_stopped()
            return self.run_locally(scratch_vhost) if outside else self.run_in_pod(scratch_vhost)

    def run_locally(self, scratch_vhost: ScratchVhost) -> LoadReport:
        """Runs the client on this machine, against the region's load balancer."""
        binary = (self.client or build_client(self.progress)).resolve()
        self.stop.raise_if_stopped()
        spec, follower = (
            self.outputs.regions[self.region.name],
            ClientMonitor(self.progress, self.stop),
        )
        host = f"[{spec.host}]" if ":" in spec.host else spec.host
        pipe = subprocess.PIPE
        try:
            # In its own session, so that Ctrl-C does not end it before it has printed its result.
            process = subprocess.Popen(
                [binary], stdin=pipe, stdout=pipe, stderr=pipe, bufsize=0, start_new_session=True
            )
        except OSError as error:
            raise WarrenError(
                f"Cannot run {binary}: {error.strerror}.",
                "Give a client for this machine with --client.",
            ) from None
        with process:
            given, output, errors = cast(
                "list[IO[bytes]]", [process.stdin, process.stdout, process.stderr]
            )
            _write_to_pipe(
                given, self._encode_orders(scratch_vhost, f"{host}:{spec.port}").encode()
            )
            for line in output:
                _write_to_pipe(given, follower(line))
            said = errors.read().decode(errors="replace")
        return follower.build_report(self.region.name, "outside", self.profile, said)

    def run_in_pod(self, scratch_vhost: ScratchVhost) -> LoadReport:
        """Runs the client in the region, against the brokers' Service."""
        pod, follower = (
            ClientPod(self.region, scratch_vhost.name),
            ClientMonitor(self.progress, self.stop),
        )
        seconds = int(self.profile.seconds + SPARE_SECONDS)
        try:
            self.progress("starting the client's pod")
            architecture = pod.start(seconds, self.stop)
            pod.install_client(self.client or build_client(self.progress, architecture))
            self.stop.raise_if_stopped()
            address = f"rabbitmq.{self.region.namespace}.svc:{AMQPS_PORT}"
            done = pod.run_client(
                self._encode_orders(scratch_vhost, address),
                follower,
                self.profile.seconds + 3 * WAIT_SECONDS,
            )
        except ACCESS_ERRORS as error:
            raise WarrenError(
                f"Cannot run the client's pod in {self.region.name}: {explain_failure(error)}.",
                "Fix this, or run the client on this machine with --outside.",
            ) from None
        return follower.build_report(self.region.name, "region", self.profile, done.stderr)

    def _encode_orders(self, scratch_vhost: ScratchVhost, address: str) -> str:
        """Returns the client's input: `Orders` of go/main.go, as JSON."""
        profile, url = (
            self.profile,
            f"amqps://{scratch_vhost.name}:{scratch_vhost.password}@{address}/{scratch_vhost.name}",
        )
        queues = [
            {"url": url, "queue": queue_name(number), "stream": kind == "stream"}
            for number, kind in enumerate(profile.queues)
        ]
        orders = {
            "ca": self.outputs.ca,
            "server_name": self.outputs.regions[self.region.name].server_name,
            "url": url,
            "publish": {
                "exchange": EXCHANGE,
                "keys": profile.routing_keys,
                "publishers": profile.publishers,
                "seconds": profile.seconds,
                "rate": profile.rate,
                "window": profile.max_unconfirmed,
                "size": profile.size,
            },
            "read": queues * profile.consumers,
            "deliveries": profile.deliveries_per_message,
            "wait": WAIT_SECONDS,
            "attended": True,
        }
        return json.dumps(orders) + "\n"


def _write_to_pipe(pipe: IO[bytes], data: bytes) -> None:
    # A client that has ended says why in its output.
    with contextlib.suppress(BrokenPipeError):
        pipe.write(data)
