"""Two open regions of three brokers each."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.lab.copies.estate import Unfenced
from tests.lab.fenced import running_stack


@pytest.fixture(scope="package")
def unfenced_stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Unfenced]:
    with running_stack(tmp_path_factory.mktemp("unfenced"), Unfenced) as estate:
        estate.lab.delay("east", "west", 60)
        yield estate
