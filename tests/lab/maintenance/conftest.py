"""A lab of its own for each file of maintenance tests, and their figures."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.dev_stack import EMBEDDED
from tests.lab.maintenance.site import Site
from warren.lab.api import Lab
from warren.lab.images import DEBIAN_SERIES, DEFAULT_RABBITMQ

DEBIAN_STACK = Path(__file__).with_name("stack.yaml").read_text()
STACK = DEBIAN_STACK.replace(f"rabbitmq:{DEBIAN_SERIES}", f"rabbitmq:{DEFAULT_RABBITMQ}").replace(
    "[east, west] }", f"[east, west], rabbitmq: ['{DEFAULT_RABBITMQ}'] }}"
)


@pytest.fixture(scope="module")
def stack_text() -> str:
    return STACK


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory, stack_text: str) -> Iterator[Site]:
    directory = tmp_path_factory.mktemp("maintenance")
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    (directory / "Pulumi.dev.yaml").write_text(stack_text)
    try:
        done = warren("up", *EMBEDDED, cwd=directory)
        assert done.returncode == 0, done.stderr[-3000:]
        yield Site(directory)
    finally:
        Lab(directory / ".lab").down()


@pytest.fixture
def figures(capsys: pytest.CaptureFixture[str]) -> Iterator[list[str]]:
    found: list[str] = []
    yield found
    with capsys.disabled():
        print("", *found, sep="\n")
