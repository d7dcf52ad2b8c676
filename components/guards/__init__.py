"""Checks that run under any engine before a stack changes, and the handling of lost regions."""

from warren.components.guards.guard import Owner, guard_component, guard_update
from warren.components.guards.protection import Protection
from warren.components.state.claims import RefusedError

__all__ = ["Owner", "Protection", "RefusedError", "guard_component", "guard_update"]
