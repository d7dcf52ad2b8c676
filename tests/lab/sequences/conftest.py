"""The regions of the tests of roles, on a lab of their own."""

from tests.lab.roles.conftest import regions, two

__all__ = ["regions", "two"]
