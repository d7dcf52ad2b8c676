"""Every program in Erlang that the brokers and their helpers run."""

from __future__ import annotations

import pytest

from tests.erlang.code import (
    AGENT,
    BACKUP,
    CLUSTER,
    DNS,
    MAINTENANCE,
    QUEUES,
    REPLICATION,
    ROLLOUT,
    TOPOLOGY,
    WATCHDOG,
)

PROGRAMS = {
    "backup": BACKUP,
    "cluster": CLUSTER,
    "maintenance": MAINTENANCE,
    "dns": DNS,
    "queues": QUEUES,
    "replication": REPLICATION,
    "rollout": ROLLOUT,
    "topology": TOPOLOGY,
    "agent": AGENT,
    "watchdog": WATCHDOG,
}
every_program = pytest.mark.parametrize("program", PROGRAMS.values(), ids=PROGRAMS)
