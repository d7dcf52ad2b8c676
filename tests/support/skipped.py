"""A pytest plugin that keeps skipped tests from passing unseen.

The file `WARREN_SKIPPED` gets a line with each skipped test's reason, for the last lines of `make test`.
A reason that matches the pattern `WARREN_REQUIRE`, such as `root|pulumi`, fails the run.
"""

import os
import re
from pathlib import Path

import pytest


def pytest_sessionfinish(session: pytest.Session) -> None:
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    if reporter is None or hasattr(session.config, "workerinput"):
        return
    reasons = [
        re.sub(r"(?i)^(skipped: )+", "", report.longrepr[2])
        for report in reporter.stats.get("skipped", ())
    ]
    if path := os.environ.get("WARREN_SKIPPED"):
        with Path(path).open("a", encoding="utf-8") as file:
            file.writelines(f"{reason}\n" for reason in reasons)
    required = os.environ.get("WARREN_REQUIRE")
    for reason in dict.fromkeys(reasons):
        if required and re.search(required, reason):
            reporter.line(f"\nWARREN_REQUIRE forbids this reason to skip: {reason}", red=True)
            session.exitstatus = pytest.ExitCode.TESTS_FAILED
