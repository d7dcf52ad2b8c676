"""The topology that `warren drill` needs (docs/drills.md, "A drill")."""

from __future__ import annotations

from typing import Any

from benchmarks.traffic import VHOST


def add_drill_topology(topology: dict[str, Any]) -> None:
    """Adds an exchange, a queue and a user for the drill's probe, and keeps the existing users."""
    vhost = topology["vhosts"][VHOST]
    vhost["exchanges"]["drill"] = {"type": "topic"}
    vhost["queues"]["drill"] = {"type": "quorum"}
    vhost["bindings"].append({"exchange": "drill", "queue": "drill", "routing_key": "#"})
    # The default users, which a stack only gets while it declares none.
    usual = {name: {"role": name} for name in ("producer", "consumer")}
    rights = {VHOST: {"write": "^drill$", "read": "^drill$"}}
    users = topology.setdefault("users", usual)
    users["drill"] = {"role": "application", "permissions": rights}
