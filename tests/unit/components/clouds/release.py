"""Keeps what this release registers for a region on each cloud, for later ones to be held against.

python -m tests.unit.components.clouds.release 2027-01
"""

import json
import sys
from pathlib import Path

from tests.support.cloud_regions import CLOUDS
from tests.unit.components.clouds.plans import plan

FOLDER = Path(__file__).parent / "releases"


def document() -> str:
    """A resource a line, by cloud."""
    clouds = {
        cloud: ",\n".join(
            json.dumps({"urn": item.urn, "inputs": item.inputs}, sort_keys=True)
            for item in plan(cloud, True).custom()
        )
        for cloud in CLOUDS
    }
    return "{" + ",\n".join(f'"{name}": [\n{lines}\n]' for name, lines in clouds.items()) + "}\n"


if __name__ == "__main__":
    (FOLDER / f"{sys.argv[1]}.json").write_text(document(), "utf-8")
