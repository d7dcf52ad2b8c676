"""The regions of the tests of maintenance, on a lab of their own."""

from tests.lab.maintenance.conftest import figures, site, stack_text

__all__ = ["figures", "site", "stack_text"]
