"""The probe of a drill where its server gives no answer."""

from __future__ import annotations

import socket
import time

import pytest

from tests.support.patience import PATIENCE
from warren.recover.drill import probe as drill_probe
from warren.recover.drill.probe import Probe, ProbeRoute

PLACE = ProbeRoute("shop", "drill", "drill", "drill", "drill")


@pytest.mark.filterwarnings("error::pytest.PytestUnhandledThreadExceptionWarning")
def test_a_slow_server_counts_as_a_failed_attempt_and_is_retried(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    """Seen on a busy machine: pika's time limit is none of its AMQP errors, and ended the thread."""
    monkeypatch.setattr(drill_probe, "CONNECT_SECONDS", 0.2)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        host, port = silent.getsockname()
        place = {"host": host, "port": port, "server_name": "broker", "heartbeat": 10}
        told = {"places": [place], "name_servers": [], "ca": "", "password": "secret"}
        probe = Probe(PLACE, told, 10, "test", time.monotonic())
        probe.start()
        end = time.monotonic() + PATIENCE
        while len(probe.ledger.refused) < 2 and time.monotonic() < end:
            time.sleep(0.05)
        probe.stop()
    assert len(probe.ledger.refused) >= 2
    assert probe.ledger.confirmed == []
    assert capfd.readouterr() == ("", "")
