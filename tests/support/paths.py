"""The folders that tests read."""

from pathlib import Path

ROOT = Path(__file__).parents[2]

PROJECT = ROOT / "tests" / "stacks"
"""A project with the checkout's program and the tests' own stacks, `dev` and `prod`.

The stack files in `ROOT` belong to the user, who changes them to scale or to fail over.
"""

DEV_FILE = PROJECT / "Pulumi.dev.yaml"
PROD_FILE = PROJECT / "Pulumi.prod.yaml"
