"""Every program in Erlang that the brokers and their helpers run."""

from __future__ import annotations

import pytest

from tests.erlang.code import (
    AGENT,
    BACKUP,
    DNS,
    REPLICATION,
    ROLLOUT,
    TOPOLOGY,
    WATCHDOG,
)

PROGRAMS = {
    "backup": BACKUP,
    "dns": DNS,
    "replication": REPLICATION,
    "rollout": ROLLOUT,
    "topology": TOPOLOGY,
    "agent": AGENT,
    "watchdog": WATCHDOG,
}
every_program = pytest.mark.parametrize("program", PROGRAMS.values(), ids=PROGRAMS)
