"""Runs the program with each stack file, under mocks. `pytest` needs no cluster and no cloud account."""

from functools import partial
from pathlib import Path

import pytest
import yaml

from warren import testing

PROJECT = Path(__file__).parent
OTHER_STACKS: dict[str, dict[str, object]] = {}
"""Sample outputs for each `StackReference`, such as {"acme/clusters/east": {"kubeconfig": "..."}}."""


@pytest.mark.parametrize("file", sorted(PROJECT.glob("Pulumi.*.yaml")), ids=lambda file: file.name)
def test_every_region_gets_the_declared_queues(file: Path) -> None:
    config = yaml.safe_load(file.read_text("utf-8")).get("config", {})
    project = yaml.safe_load((PROJECT / "Pulumi.yaml").read_text("utf-8"))["name"]
    vhosts = config.get("warren:topology", {}).get("vhosts", {})

    run = partial(
        testing.run_program,
        PROJECT / "__main__.py",
        config=config,
        project=project,
        stack=file.stem.removeprefix("Pulumi."),
        stacks=OTHER_STACKS,
    )
    try:
        stack = run()
    except testing.MissingStackError:
        stack = run(preview=True)  # in which that stack's outputs are unknown

    assert stack.resources
    if "warren:regions" not in config:
        return  # a program of components has its queues in its code, so add your own assertions
    for region in [config["warren:dr"]["primary"], *config["warren:dr"].get("standby", [])]:
        declared = {
            (name, key)
            for name, vhost in vhosts.items()
            for key, queue in vhost.get("queues", {}).items()
            if region in ((queue or {}).get("regions") or [region])
        }
        queues = stack.read_definitions(region).get("queues", [])
        assert declared <= {(queue["vhost"], queue["name"]) for queue in queues}
