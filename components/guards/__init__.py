"""Checks that run under any engine before a stack changes, and the handling of lost regions."""

from warren.components.guards.guard import Owner, RefusedError, guard_component, guard_update
from warren.components.guards.protection import Protection

__all__ = ["Owner", "Protection", "RefusedError", "guard_component", "guard_update"]
