"""What a release's own program exports for a stack, like `pulumi stack output --json --show-secrets`, with
stand-ins for what is only known after `up`: `python -P exported.py CHECKOUT STACK`."""

from __future__ import annotations

import json
import sys
from pathlib import Path


def main(checkout: str, stack: str) -> str:
    """The outputs as JSON."""
    sys.path.insert(0, str(Path(__file__).parents[2]))
    from warren.components.settings.models.clouds import registry
    from warren.plan.comparison.description import DummyHandler
    from warren.plan.sdk.program import run_program
    from warren.project.project import read_project
    from warren.project.release_modules import load_release_components
    from warren.values import mask_secrets, reveal_secrets

    handler = DummyHandler(registry.address_types())
    load_release_components(Path(checkout))
    found = run_program(read_project(Path(checkout), stack), handler, dry_run=True).outputs
    return json.dumps(mask_secrets(reveal_secrets(found)), indent=1, sort_keys=True)


if __name__ == "__main__":
    sys.stdout.write(main(*sys.argv[1:]) + "\n")
