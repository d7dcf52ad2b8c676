"""A lab of its own for each file, so that no two of them run at once."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.lab.copies.estate import Copied
from tests.lab.fenced import running_stack


@pytest.fixture(scope="module")
def stack(
    tmp_path_factory: pytest.TempPathFactory, refusals_are_expected: None
) -> Iterator[Copied]:
    with running_stack(tmp_path_factory.mktemp("copies"), Copied) as estate:
        yield estate
