"""The regions of the tests of maintenance, on a lab of their own."""

from tests.lab.maintenance.conftest import figures, site

__all__ = ["figures", "site"]
