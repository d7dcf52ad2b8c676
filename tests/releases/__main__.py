"""Keeps what a release leaves, for the tests of those after it: `python -m tests.releases 0.12.0`."""

from __future__ import annotations

import sys

from tests.releases import SUPPORTED, upgrades
from tests.releases.generated_files import format_released_files
from tests.releases.keeping import keep_release
from warren.setup.new_project.workflows import RELEASED_FILES


def main(release: str) -> None:
    """Keeps a release, and says what today's program would do to it, in texts to read."""
    keep_release(release)
    RELEASED_FILES.write_text(format_released_files(), "utf-8")
    for path, text in upgrades.answers().items():
        path.write_text(text, "utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in SUPPORTED:
        sys.exit(f"Name a release of tests/releases/__init__.py: {', '.join(SUPPORTED)}")
    main(sys.argv[1])
