"""Cuts single pods off the network, as if their machine had vanished.

The rules are in a pod's own network namespace, and end with it.
"""

from __future__ import annotations

import contextlib
from pathlib import Path

from warren.lab import COMMAND, cgroups
from warren.lab.errors import LabError
from warren.lab.network import run_command

_TABLE = "table inet lab_cut"
# Its containers still reach one another.
_RULES = (
    f"add {_TABLE}; delete {_TABLE}; {_TABLE} {{ "
    'chain incoming { type filter hook input priority raw; iifname != "lo" drop; }; '
    'chain outgoing { type filter hook output priority raw; oifname != "lo" drop; }; }'
)


def list_pod_processes(cgroup: str) -> dict[str, list[int]]:
    """Returns the pids in a region's containers, by the name of their pod."""
    pods: dict[str, list[int]] = {}
    host = Path("/proc/self/ns/uts").readlink()
    for pid in cgroups.member_pids(cgroup):
        # A process may end at any time.
        with contextlib.suppress(OSError):
            if Path(f"/proc/{pid}/ns/uts").readlink() != host:
                name = Path(f"/proc/{pid}/root/etc/hostname").read_text("utf-8").strip()
                pods.setdefault(name, []).append(pid)
    return pods


def cut_pod(cgroup: str, pod: str) -> None:
    """Drops all packets of a pod, and closes none of its sockets.

    Raises:
        LabError: no such pod runs.
    """
    pods = list_pod_processes(cgroup)
    if pod not in pods:
        raise LabError(
            f"No pod {pod} runs in this region.",
            f"These do: {', '.join(sorted(pods))}." if pods else f"See '{COMMAND} status'.",
        )
    _run_nft(pods[pod], _RULES)


def list_cut_pods(cgroup: str) -> list[str]:
    """Returns the names of a region's pods that are cut off."""
    pods = list_pod_processes(cgroup)
    return sorted(pod for pod in pods if _TABLE in _run_nft(pods[pod], "list tables", check=False))


def heal_pod(cgroup: str, pod: str) -> None:
    """Ends the cut of a pod, if it has one."""
    if pids := list_pod_processes(cgroup).get(pod):
        _run_nft(pids, f"add {_TABLE}; delete {_TABLE}")


def _run_nft(pids: list[int], commands: str, *, check: bool = True) -> str:
    return run_command("nsenter", f"--net=/proc/{pids[0]}/ns/net", "nft", commands, check=check)
