"""Fixtures of the tests of the clients."""

from tests.support.faulty_servers import black_hole

__all__ = ["black_hole"]
