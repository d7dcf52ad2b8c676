"""A primary, a standby and a witness, on a lab of their own, which all tests of this area share."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.lab.automatic.estate import Voters
from tests.lab.fenced import running_stack


@pytest.fixture(scope="package")
def regions(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Voters]:
    with running_stack(tmp_path_factory.mktemp("automatic"), Voters) as estate:
        yield estate


@pytest.fixture
def voters(regions: Voters, refusals_are_expected: None) -> Voters:
    """The regions without a fault, when a lost primary would be replaced. Either one may be primary."""
    regions.settle()
    return regions
