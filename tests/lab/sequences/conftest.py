"""The regions of the tests of roles, on a lab of their own."""

from tests.lab.roles.conftest import regions, stack

__all__ = ["regions", "stack"]
