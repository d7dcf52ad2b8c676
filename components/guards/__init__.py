"""Checks that any engine meets before it changes a stack, and what keeps Pulumi out of lost regions."""

from components.guards.guard import RefusedError, guard_update
from components.guards.protection import Protection

__all__ = ["Protection", "RefusedError", "guard_update"]
