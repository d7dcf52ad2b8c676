"""Checks that a runner can reach a stack: `python -m warren.setup.new_project.runner_check prod LABEL`.

The APIs of clusters that the stack makes answer named ranges alone, and GitHub's own runners have addresses
that nobody can name. Without this check the first Kubernetes object would time out, half an hour later.
"""

from __future__ import annotations

import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any, cast

from warren.project.yaml_values import parse_yaml

REMEDY = (
    "give the repository a variable RUNNER, and for a branch's preview RUNNER_PREVIEW, with the label of a "
    "runner whose addresses api.authorized names (docs/pipeline.md#runner)"
)


def restricted_regions(config: Mapping[str, Any]) -> list[str]:
    """Returns the regions whose Kubernetes API accepts only listed address ranges."""
    regions = cast("dict[str, Any]", config.get("warren:regions") or {})
    return [name for name, region in regions.items() if "api" in (region or {})]


def _list_restricted_clusters(stack: str) -> list[str]:
    """Returns the same of a program of components, which it runs offline."""
    from warren.project.own_program import read_own_project

    project = read_own_project(Path.cwd(), stack)
    if project is None:
        return []
    from warren.plan.declarations import read_declarations  # it loads Pulumi's SDK

    try:
        regions = read_declarations(project).regions
    except Exception as error:  # with its providers and secrets, the program may well run
        print(
            f"::warning::The runner is not checked: offline, the program raises {type(error).__name__}."
        )
        return []
    apis = {name: region.model_dump(include={"api"}).get("api") for name, region in regions.items()}
    return [name for name, api in apis.items() if api and "0.0.0.0/0" not in api["authorized"]]


def main(stack: str, runner: str, command: str = "") -> int:
    """Prints an error in GitHub's format if the runner cannot reach a cluster; returns the exit code.

    Args:
        stack: the stack's name.
        runner: label of the repository's own runner; "" for GitHub's.
        command: the workflow's. A renewal must not run the user's program, and a failover has no time to.
    """
    file = Path(f"Pulumi.{stack}.yaml")
    config = cast("dict[str, Any]", parse_yaml(file.read_text("utf-8")).get("config") or {})
    regions = restricted_regions(config)
    if not runner and "warren:regions" not in config and command in ("preview", "up", "drift"):
        regions = _list_restricted_clusters(stack)
    if runner or not regions:
        return 0
    print(f"::error::The clusters of {', '.join(regions)} do not let this runner in; {REMEDY}")
    return 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:4]))
