"""The lab's WAN: a bridge on the host, and a network namespace for each region.

A cable connects each namespace to the bridge. It is a process between two TAP devices that can delay or
drop packets.
"""

from __future__ import annotations

import fcntl
import ipaddress
import json
import os
import shutil
import socket
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from warren.lab import COMMAND
from warren.lab.errors import LabError, wait_for
from warren.lab.identity import RegionAddresses, bridge_name, find_free_wan
from warren.lab.processes import Processes, kill_processes, pids_with_argument

CLAIM_LOCK = Path("/run/warren-networks.lock")
"""A lab holds this lock while it chooses a free network, since other labs on the machine do the same."""


def run_command(*command: str, check: bool = True, namespace: str | None = None) -> str:
    """Runs a command, in a network namespace if one is named, and returns its output.

    Raises:
        LabError: it failed, and `check` is on.
    """
    argv = ["nsenter", f"--net=/run/netns/{namespace}", *command] if namespace else list(command)
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    if check and done.returncode:
        raise LabError(
            f"'{' '.join(argv)}' failed: {(done.stderr or done.stdout).strip()}.",
            f"Run '{COMMAND} down', which clears what an earlier run left, and try again.",
        )
    return done.stdout


def networks_in_use() -> list[str]:
    """Returns every network that the host has an address or a route in."""
    used = [
        f"{address['local']}/{address['prefixlen']}"
        for interface in json.loads(run_command("ip", "-j", "-4", "addr"))
        for address in interface.get("addr_info", [])
    ]
    routes = json.loads(run_command("ip", "-j", "-4", "route"))
    used += [route["dst"] for route in routes if route["dst"] != "default"]
    return used


def claim_wan(lab: str) -> ipaddress.IPv4Network:
    """Chooses an unused network, and creates the bridge in it at once so that no other lab chooses it.

    Raises:
        LabError: every network of a lab's is in use.
    """
    with CLAIM_LOCK.open("a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        # A run that was killed before it saved the state may have left a bridge.
        remove_bridge(lab)
        try:
            wan = find_free_wan(networks_in_use())
        except LookupError:
            raise LabError(
                "The lab finds no free network: every one from 10.200.0.0/24 to 10.200.255.0/24 is in "
                "use.",
                "Stop other labs on this machine.",
            ) from None
        make_bridge(lab, wan)
        return wan


def make_bridge(lab: str, wan: ipaddress.IPv4Network) -> None:
    """Creates the bridge unless it exists, and gives the host the WAN's first address on it.

    Raises:
        LabError: the lab's network is in use by something else since the lab chose it.
    """
    name = bridge_name(lab)
    if not Path(f"/sys/class/net/{name}").exists():
        for used in networks_in_use():
            if wan.overlaps(ipaddress.IPv4Network(used, strict=False)):
                raise LabError(
                    f"The lab's network {wan} overlaps {used}, which this machine uses now.",
                    f"Run '{COMMAND} down' and then 'up': it chooses a free one.",
                )
        run_command("ip", "link", "add", name, "type", "bridge")
    run_command("ip", "addr", "replace", f"{wan[1]}/{wan.prefixlen}", "dev", name)
    run_command("ip", "link", "set", name, "up")
    _allow_forwarding(name)


def _allow_forwarding(bridge: str) -> None:
    """Accepts traffic across the bridge on hosts whose iptables filter bridged frames, as with Docker."""
    switch = Path("/proc/sys/net/bridge/bridge-nf-call-iptables")
    if (
        switch.exists()
        and switch.read_text().strip() == "1"
        and not _run_forward_rule("-C", bridge)
    ):
        _run_forward_rule("-I", bridge)


def _run_forward_rule(action: str, bridge: str) -> bool:
    rule = ["FORWARD", "-i", bridge, "-o", bridge, "-j", "ACCEPT"]
    done = subprocess.run(
        ["iptables", "-w", "10", action, *rule], capture_output=True, check=False, timeout=30
    )
    return done.returncode == 0


def remove_bridge(lab: str) -> None:
    """Removes the bridge if it exists, and the TAP devices that a killed run has left."""
    bridge = bridge_name(lab)
    if shutil.which("iptables"):
        for _ in range(8):
            if not _run_forward_rule("-D", bridge):
                break
    for device in Path("/sys/class/net").glob(f"w{lab}*"):
        run_command("ip", "link", "del", device.name, check=False)


def make_namespace(place: RegionAddresses) -> None:
    """Creates the region's network namespace. It has no default route, so no traffic leaves the lab."""
    if not Path(f"/run/netns/{place.namespace_name}").exists():
        run_command("ip", "netns", "add", place.namespace_name)
    run_command("ip", "link", "set", "lo", "up", namespace=place.namespace_name)
    run_command(
        "sysctl",
        "-qw",
        "net.ipv4.ip_forward=1",
        "net.bridge.bridge-nf-call-iptables=1",
        namespace=place.namespace_name,
    )


def remove_namespace(place: RegionAddresses) -> None:
    """Removes the region's network namespace and its devices."""
    if Path(f"/run/netns/{place.namespace_name}").exists():
        run_command("ip", "netns", "del", place.namespace_name, check=False)
    run_command("ip", "link", "del", place.bridge_device, check=False)


def connect_region(
    place: RegionAddresses, processes: Processes, binary: Path, control: Path
) -> None:
    """Connects the region's namespace to the bridge with a cable.

    Each step is idempotent, since a killed run may have stopped between any two.
    """
    namespace = place.namespace_name
    if not (processes.is_alive("cable") and _has_both_cable_ends(place)):
        disconnect_region(place, processes, control)
    control.parent.mkdir(parents=True, exist_ok=True)
    processes.start(
        "cable",
        [
            str(binary),
            "cable",
            "--region",
            place.region_device,
            "--bridge",
            place.bridge_device,
            "--control",
            str(control),
        ],
    )
    wait_for(
        f"cable of region {place.region}",
        control.is_socket,
        10,
        log=processes.log_path("cable"),
        alive=lambda: processes.is_alive("cable"),
        interval=0.05,
    )
    if _has_device(place.region_device):
        run_command("ip", "link", "set", place.region_device, "netns", namespace)
    if _has_device(place.region_device, namespace):
        run_command("ip", "link", "set", place.region_device, "name", "wan0", namespace=namespace)
    run_command("ip", "link", "set", "wan0", "address", place.hardware_address, namespace=namespace)
    address = f"{place.node_ip}/{place.wan.prefixlen}"
    run_command("ip", "addr", "replace", address, "dev", "wan0", namespace=namespace)
    run_command("ip", "link", "set", "wan0", "up", namespace=namespace)
    # A ClusterIP needs some route: the lookup happens before it is translated to a pod's address.
    run_command(
        "ip", "route", "replace", place.service_network, "via", place.gateway, namespace=namespace
    )
    run_command("ip", "link", "set", place.bridge_device, "master", bridge_name(place.lab))
    run_command("ip", "link", "set", place.bridge_device, "up")


def disconnect_region(place: RegionAddresses, processes: Processes, control: Path) -> None:
    """Stops the region's cable, even if a killed run started it without writing its pid file."""
    processes.stop("cable", grace=0)
    kill_processes(pids_with_argument(str(control)))
    control.unlink(missing_ok=True)
    run_command("ip", "link", "del", place.bridge_device, check=False)


def _has_device(name: str, namespace: str | None = None) -> bool:
    return bool(run_command("ip", "link", "show", name, check=False, namespace=namespace))


def _has_both_cable_ends(place: RegionAddresses) -> bool:
    """Returns whether both TAP devices exist; the region's may not be moved or renamed yet."""
    return _has_device(place.bridge_device) and (
        _has_device("wan0", place.namespace_name)
        or _has_device(place.region_device, place.namespace_name)
        or _has_device(place.region_device)
    )


# One question, of type A; server and name are arguments. An answer counts when its code is 0 (no error)
# and it has a record.
_RESOLVE = """
import socket, struct, sys
query = struct.pack("!6H", 7, 0x0100, 1, 0, 0, 0)
query += b"".join(bytes([len(part)]) + part.encode() for part in sys.argv[2].split("."))
query += bytes([0]) + struct.pack("!2H", 1, 1)
with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asking:
    asking.settimeout(1)
    asking.sendto(query, (sys.argv[1], 53))
    identity, flags, _, answers = struct.unpack("!4H", asking.recv(512)[:8])
sys.exit(0 if identity == 7 and flags & 15 == 0 and answers else 1)
"""


def can_resolve(namespace: str, server: str, name: str) -> bool:
    """Returns whether a DNS server, asked from inside a namespace, has an address for the name."""
    command = ["nsenter", f"--net=/run/netns/{namespace}", sys.executable, "-c", _RESOLVE]
    done = subprocess.run([*command, server, name], capture_output=True, check=False, timeout=30)
    return done.returncode == 0


def call_in_namespace[Result](namespace: str, work: Callable[[], Result]) -> Result:
    """Calls `work` in a network namespace, and returns its result. Sockets that it creates stay there.

    It runs in a temporary thread, since setns(2) changes only the calling thread.
    """

    def enter_and_call() -> Result:
        with Path(f"/run/netns/{namespace}").open("rb") as file:
            os.setns(file, os.CLONE_NEWNET)
        return work()

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(enter_and_call).result()


@dataclass(frozen=True)
class Impairment:
    """What a region's cable does to packets.

    Attributes:
        round_trips: round trip time to other regions, in milliseconds, by region.
        loss: share of packets lost, 0 to 1.
        is_cut: whether all packets are dropped silently, in both directions.
    """

    round_trips: Mapping[str, float]
    loss: float = 0.0
    is_cut: bool = False


def apply_impairment(
    control: Path, wanted: Impairment, places: Mapping[str, RegionAddresses]
) -> dict[str, Any]:
    """Applies an impairment to a cable, and returns the cable's report.

    A packet between two regions crosses both their cables, each way: a cable's delay is a quarter of
    the round trip.
    """
    delays = [
        {"network": network, "microseconds": round(milliseconds * 250)}
        for region, milliseconds in wanted.round_trips.items()
        for network in _region_networks(places[region])
    ]
    return _request_cable(control, {"delays": delays, "loss": wanted.loss, "hole": wanted.is_cut})


def cable_report(control: Path) -> dict[str, Any]:
    """Returns the cable's rules and counters."""
    return _request_cable(control, None)


def _region_networks(place: RegionAddresses) -> Sequence[str]:
    return (f"{place.node_ip}/32", place.pool)


def _request_cable(control: Path, request: Mapping[str, Any] | None) -> dict[str, Any]:
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as connection:
            connection.settimeout(5)
            connection.connect(str(control))
            connection.sendall((json.dumps(request) if request else "").encode() + b"\n")
            answer = json.loads(connection.makefile().readline())
    except OSError as error:
        raise LabError(
            f"The cable at {control} does not answer ({error.strerror or 'no word in 5 s'}).",
            f"Run '{COMMAND} up' again.",
        ) from error
    if "error" in answer:
        raise LabError(f"The cable refused: {answer['error']}.", "Give another value.")
    return answer
