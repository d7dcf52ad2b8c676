"""The regions of the tests of roles, on a lab of their own."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.lab.fenced import Roles, running_stack
from tests.lab.roles.conftest import stack

__all__ = ["stack"]


@pytest.fixture(scope="module")
def regions(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Roles]:
    """Deleted before the next file starts its three regions: two cores can't run both beside another area."""
    with running_stack(tmp_path_factory.mktemp("faults"), Roles) as estate:
        yield estate
