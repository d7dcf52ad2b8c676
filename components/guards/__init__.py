"""Checks that run under any engine before a stack changes, and the handling of lost regions."""

from warren.components.guards.guard import guard_component, guard_update
from warren.components.guards.protection import Protection
from warren.components.guards.update_check import Owner
from warren.components.state.claims import RefusedError

__all__ = ["Owner", "Protection", "RefusedError", "guard_component", "guard_update"]
