"""The lab's own parts in Go, by their own tests."""

from __future__ import annotations

import os
import subprocess

import pytest

from warren.lab import parts

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


def test_go_tests_of_the_lab_pass() -> None:
    """The cable delays, loses and swallows; addresses are given out once; policies become rules; what
    follows the API looks at each change, and again after a failure."""
    packages = ["./balancer", "./cable", "./firewall", "./follow"]
    done = subprocess.run(
        # As the parts are built, so that their compiled packages serve here too.
        ["go", "test", *parts.GO_FLAGS, "-vet=off", *packages],
        cwd=parts.SOURCE,
        env={**os.environ, "CGO_ENABLED": "0"},
        capture_output=True,
        text=True,
        check=False,
        timeout=3600,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.count("ok ") == len(packages), done.stdout
