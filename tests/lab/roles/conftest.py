"""Two fenced regions of one broker each, on a lab of their own, which all tests of roles share."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.lab.fenced import Roles, running_stack


@pytest.fixture(scope="package")
def regions(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Roles]:
    with running_stack(tmp_path_factory.mktemp("roles"), Roles) as estate:
        yield estate


@pytest.fixture(scope="module")
def stack(regions: Roles, refusals_are_expected: None) -> Roles:
    """The regions as at their start, but for the epoch, whatever another file's tests have left."""
    regions.begin()
    return regions
