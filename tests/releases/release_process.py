"""Calls the functions of `any_release.py` in a process with a release's code."""

import contextlib
import pickle
import subprocess
import sys
from pathlib import Path

from tests.releases import any_release
from tests.support.paths import ROOT
from warren.plan.comparison.versions import checkout


@contextlib.contextmanager
def start_release(commit):
    """Yields a function that takes one of those functions and its arguments, and returns the result."""
    script = Path(any_release.__file__).read_text("utf-8")
    with (
        checkout(ROOT, commit) as root,
        subprocess.Popen(
            [sys.executable, "-c", script], cwd=root, stdin=subprocess.PIPE, stdout=subprocess.PIPE
        ) as process,
    ):

        def call(function, *arguments):
            pickle.dump((function.__name__, arguments), process.stdin)
            process.stdin.flush()
            return pickle.load(process.stdout)  # noqa: S301

        yield call
