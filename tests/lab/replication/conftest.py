"""Two regions that replicate queues, on a lab of their own, which all tests of this area share."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.lab.fenced import running_stack
from tests.lab.replication.estate import Replicated


@pytest.fixture(scope="package")
def regions(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Replicated]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("WARREN_BACKUP_PASSWORD", "of the lab")
        with running_stack(tmp_path_factory.mktemp("replication"), Replicated) as estate:
            yield estate


@pytest.fixture
def stack(regions: Replicated, refusals_are_expected: None) -> Replicated:
    """The regions with east as primary and no application's queue, whatever an earlier test has left."""
    regions.reset()
    return regions
