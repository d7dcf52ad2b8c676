"""Faults between and inside the regions of a lab. Applications on this machine still reach every region."""

from __future__ import annotations

import contextlib
import os
import signal
from pathlib import Path

from warren.lab import cgroups, pods
from warren.lab.api import Lab
from warren.lab.network import run_command

TABLE = "ip faults"


class Faults:
    """Begins faults, and ends them all."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        self._undo = contextlib.ExitStack()
        self._powered_off: set[str] = set()

    def end_all(self) -> None:
        self._undo.close()

    def block(self, source: str, target: str) -> None:
        """Drops the connections that one region makes to another, by which it gets that one's data."""
        if target in self._powered_off:
            # Its network is gone with it, until all faults end.
            return
        state = self._lab.state()
        place = state.place(target)
        self._add_rules(
            target,
            f"add chain {TABLE} wan {{ type filter hook prerouting priority raw; }}; "
            f"add rule {TABLE} wan ip saddr {state.place(source).node_ip} ip daddr {place.pool} drop",
        )

    def separate(self, one: str, other: str) -> None:
        self.block(one, other)
        self.block(other, one)

    def cut(self, region: str, *, one_way: bool = False) -> None:
        """Separates a region from all others; one way, they still hear it."""
        for other in set(self._lab.state().regions) - {region}:
            (self.block if one_way else self.separate)(region, other)

    def forget_connections(self, region: str) -> None:
        """Drops the packets of a region's present connections with the others, as a NAT gateway that has
        restarted does. New connections work."""
        state = self._lab.state()
        others = [state.place(name) for name in state.regions if name != region]
        addresses = ", ".join(f"{place.node_ip}, {place.pool}" for place in others)
        self._add_rules(
            region,
            f"add chain {TABLE} nat {{ type filter hook prerouting priority mangle; }}; "
            f"add rule {TABLE} nat tcp flags syn ct mark set 1; "
            f"add rule {TABLE} nat ip saddr {{ {addresses} }} ip protocol tcp ct mark 0 drop",
        )

    def _add_rules(self, region: str, rules: str) -> None:
        namespace = self._lab.state().place(region).namespace_name
        run_command("nft", f"add table {TABLE}; {rules}", namespace=namespace)
        self._undo.callback(
            run_command, "nft", f"delete table {TABLE}", namespace=namespace, check=False
        )

    def cut_broker(self, region: str, pod: str) -> None:
        self._lab.cut_pod(region, pod)
        self._undo.callback(self._lab.heal_pod, region, pod)

    def power_off(self, region: str) -> None:
        self._lab.kill(region)
        self._powered_off.add(region)
        self._undo.callback(self._lab.start, region)
        self._undo.callback(self._powered_off.discard, region)

    def freeze_agents(self, region: str) -> None:
        self._freeze(region, b"-s\0warden\0")

    def freeze_brokers(self, region: str, pod: str = "") -> None:
        self._freeze(region, b"-s\0rabbit\0", pod)

    def _freeze(self, region: str, arguments: bytes, pod: str = "") -> None:
        cgroup = self._lab.state().place(region).namespace_name
        members = pods.list_pod_processes(cgroup)[pod] if pod else cgroups.member_pids(cgroup)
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
