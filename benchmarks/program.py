"""CPU time of the README's program under mocks, relative to that with the release before.

`python -m benchmarks.program [PAIRS]` prints it without a lab. The mocks answer as in an update, so the
program knows every value, as it does in a preview without changes. Pulumi's CLI and providers do not run.
"""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

from benchmarks.generated_stacks import ROOT
from benchmarks.intervals import format_ratio
from benchmarks.processes import measure_command
from tests.releases import BASELINE, COMMITS
from tests.support.pages import read_blocks
from warren.plan.comparison.versions import checkout

PAIRS = 5
ROLES = {"primary": "east", "standby": ["west"]}

AS_UNDER_PULUMI = """
import pulumi
from warren.components.shared.garbage_collection import reduce_garbage_collection
reduce_garbage_collection()
"""
"""Does what importing the components does only under Pulumi's own engine."""

UPDATE = f"""
from warren.testing import run_program
run_program("__main__.py", config={{"warren:dr": {ROLES!r}}})
"""


def compare_with_baseline(pairs: int) -> None:
    (program,) = read_blocks("README.md", "python")
    with (
        tempfile.TemporaryDirectory(prefix="warren-") as work,
        checkout(ROOT, COMMITS[BASELINE]) as release,
    ):
        Path(work, "__main__.py").write_text(program, "utf-8")
        scripts = (
            AS_UNDER_PULUMI + UPDATE,
            f"import sys; sys.path.insert(0, {str(release)!r})\n{UPDATE}",
        )
        # The first pair compiles the modules.
        _, *seconds = (
            [measure_command([sys.executable, "-c", one], Path(work)).seconds for one in scripts]
            for _ in range(pairs + 1)
        )
    print(f"the README's program, relative to {BASELINE}: {format_ratio(seconds, 's of CPU time')}")


if __name__ == "__main__":
    compare_with_baseline(int(sys.argv[1]) if sys.argv[1:] else PAIRS)
