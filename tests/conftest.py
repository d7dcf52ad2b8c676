"""What all tests begin with."""

from __future__ import annotations

import signal
from pathlib import Path

import hypothesis
import pytest

from tests.support.event_loop import ensure_event_loop
from tests.support.patience import PATIENCE

UNIT_TESTS = Path(__file__).parent / "unit"

pytest_plugins = ["tests.support.default_run", "tests.support.overhead", "tests.support.skipped"]

# A busy machine is no fault, and what is tried is the same each time; `make soak` looks further.
hypothesis.settings.register_profile("warren", deadline=None, derandomize=True)
hypothesis.settings.load_profile("warren")


@pytest.fixture(autouse=True)
def _event_loop() -> None:
    ensure_event_loop()


def pytest_configure() -> None:
    """A shell's background commands ignore Ctrl-C, and so would whatever a test starts to try that."""
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Ends a unit test that hangs. Its fixtures have no limit, since some of them install tools."""
    if not config.pluginmanager.hasplugin("timeout"):  # requirements.txt has no pytest-timeout
        return
    for item in items:
        if item.path.is_relative_to(UNIT_TESTS) and not item.get_closest_marker("soak"):
            item.add_marker(pytest.mark.timeout(PATIENCE, func_only=True))


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: object) -> object:
    from tests.support.scheduling import Scheduling  # requirements.txt has no xdist

    return Scheduling(config, log)
