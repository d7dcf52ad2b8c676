"""Faults between and inside the regions of a lab. Applications on this machine still reach every region."""

from __future__ import annotations

import contextlib
import os
import signal
from pathlib import Path

from warren.lab import cgroups
from warren.lab.api import Lab
from warren.lab.network import run_command

TABLE = "ip faults"


class Faults:
    """Begins faults, and ends them all."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        self._undo = contextlib.ExitStack()

    def end_all(self) -> None:
        self._undo.close()

    def block(self, source: str, target: str) -> None:
        """Drops the connections that one region makes to another, by which it gets that one's data."""
        state = self._lab.state()
        place = state.place(target)
        rules = (
            f"add table {TABLE}; add chain {TABLE} wan {{ type filter hook prerouting priority raw; }}; "
            f"add rule {TABLE} wan ip saddr {state.place(source).node_ip} ip daddr {place.pool} drop"
        )
        run_command("nft", rules, namespace=place.namespace_name)
        self._undo.callback(
            run_command, "nft", f"delete table {TABLE}", namespace=place.namespace_name, check=False
        )

    def separate(self, one: str, other: str) -> None:
        self.block(one, other)
        self.block(other, one)

    def cut(self, region: str, *, one_way: bool = False) -> None:
        """Separates a region from all others; one way, they still hear it."""
        for other in set(self._lab.state().regions) - {region}:
            (self.block if one_way else self.separate)(region, other)

    def power_off(self, region: str) -> None:
        self._lab.kill(region)
        self._undo.callback(self._lab.start, region)

    def freeze_agents(self, region: str) -> None:
        self._freeze(region, b"-s\0warden\0")

    def freeze_brokers(self, region: str) -> None:
        self._freeze(region, b"-s\0rabbit\0")

    def _freeze(self, region: str, arguments: bytes) -> None:
        members = cgroups.member_pids(self._lab.state().place(region).namespace_name)
        chosen = [pid for pid in members if _is_erlang_with(pid, arguments)]
        assert chosen, f"no process of {region} has {arguments!r}"
        for pid in chosen:
            # By descriptor: a probe may end the process meanwhile, and another one get its number.
            process = os.pidfd_open(pid)
            signal.pidfd_send_signal(process, signal.SIGSTOP)
            self._undo.callback(_wake, process)


def _is_erlang_with(pid: int, arguments: bytes) -> bool:
    with contextlib.suppress(OSError):
        command = Path(f"/proc/{pid}/cmdline").read_bytes()
        return b"beam.smp" in command.split(b"\0")[0] and arguments in command
    return False


def _wake(process: int) -> None:
    with contextlib.suppress(ProcessLookupError):
        signal.pidfd_send_signal(process, signal.SIGCONT)
    os.close(process)
