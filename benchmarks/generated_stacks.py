"""Stack files of any number of regions on the three clouds, made from the production stack's."""

from __future__ import annotations

from copy import deepcopy
from itertools import permutations
from pathlib import Path
from typing import Any, cast

import yaml

ROOT = Path(__file__).parent.parent
STACKS = ROOT / "tests" / "stacks"
"""The project with the stacks that are measured: those in `ROOT` belong to the user."""

CLOUD_REGIONS: dict[str, tuple[str, ...]] = {
    "aws": (
        "us-east-1", "us-west-2", "eu-west-1", "eu-central-1",
        "ap-south-1", "ap-southeast-1", "ca-central-1", "sa-east-1",
    ),
    "azure": (
        "westeurope", "northeurope", "eastus", "westus2",
        "uksouth", "francecentral", "japaneast", "southeastasia",
    ),
    "gcp": (
        "asia-northeast1", "us-east1", "us-central1", "us-west1",
        "europe-west1", "europe-west3", "europe-north1", "asia-south1",
    ),
}  # fmt: skip
MAX_REGIONS = 3 * len(CLOUD_REGIONS["aws"])


def build_stack_config(regions: int) -> dict[str, Any]:
    """Returns the config of a stack with `regions` regions: groups of three, one on each cloud.

    The regions of a group are linked with each other, and the first of each further group with the
    primary. So the number of links grows linearly, and each region has few peers.

    Args:
        regions: a multiple of three, up to `MAX_REGIONS`.
    """
    if regions % 3 or not 3 <= regions <= MAX_REGIONS:
        raise ValueError(f"{regions} is no multiple of three from 3 to {MAX_REGIONS}")
    text = (STACKS / "Pulumi.prod.yaml").read_text("utf-8")
    result = cast("dict[str, Any]", yaml.safe_load(text)["config"])
    given: dict[str, Any] = result["warren:regions"]
    # A shape would join every region to every other.
    result["warren:dr"]["shape"] = "none"
    for key in ("replicate", "automatic"):
        del result["warren:dr"][key]
    (vhost,) = result["warren:topology"]["vhosts"]
    terms = {"kind": "federation", "vhost": vhost, "exchanges": "^orders$"}
    patterns = [{**terms, "from": a, "to": b} for a, b in permutations(given, 2)]
    primary = str(result["warren:dr"]["primary"])
    generated: dict[str, Any] = {}
    links: list[dict[str, Any]] = []
    for group in range(regions // 3):
        names = {name: f"{name}{group}" if group else name for name in given}
        for number, (name, spec) in enumerate(given.items()):
            region = deepcopy(spec)
            place = "location" if region["cloud"] == "azure" else "region"
            region[place] = CLOUD_REGIONS[region["cloud"]][group]
            region["network"]["cidr"] = f"10.{10 + 3 * group + number}.0.0/16"
            if region["cloud"] == "aws":
                # The primary allows every group's ranges, which exceeds the default quota.
                region["network"]["security_group_rules"] = 500
            generated[names[name]] = region
        group_links = [
            {**link, "from": names[link["from"]], "to": names[link["to"]]} for link in patterns
        ]
        links += group_links
        if group:
            pair = (primary, names[primary])
            links += [{**group_links[0], "from": a, "to": b} for a, b in (pair, pair[::-1])]
    result["warren:regions"], result["warren:links"] = generated, links
    result["warren:dr"]["standby"] = [name for name in generated if name != primary]
    return result


def write_stack_project(directory: Path, regions: int) -> str:
    """Writes a project with this repository's program and a generated stack.

    Returns:
        The stack's name.
    """
    (directory / "Pulumi.yaml").write_text((ROOT / "Pulumi.yaml").read_text("utf-8"), "utf-8")
    (directory / "__main__.py").write_text((ROOT / "__main__.py").read_text("utf-8"), "utf-8")
    stack = f"of{regions}"
    content = yaml.safe_dump({"config": build_stack_config(regions)}, sort_keys=False)
    (directory / f"Pulumi.{stack}.yaml").write_text(content, "utf-8")
    return stack
