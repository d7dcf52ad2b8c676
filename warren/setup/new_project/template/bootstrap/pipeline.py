"""What the bootstrap knows of the stack and of its repository on GitHub."""

import json
import re
import shlex
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pulumi
import yaml

STACK = pulumi.Config().get("stack") or "prod"
STACK_FILE = f"Pulumi.{STACK}.yaml"
ISSUER = "https://token.actions.githubusercontent.com"
ENVIRONMENTS = {
    "deploy": [STACK],
    "renew": [f"{STACK}-renew"],
    "read": [f"{STACK}-read"],
    "preview": [f"{STACK}-preview"],
}
"""The GitHub environments whose jobs get each role."""
READ_ONLY = ("read", "preview")
"""These roles differ in the clusters alone, where the preview of a branch may read no Secret."""


@dataclass(frozen=True)
class Repository:
    owner: str
    owner_id: str
    name: str
    id: str

    def list_subjects(self, environment: str) -> list[str]:
        """Returns both subjects that a job's token may have.

        A repository that was created, renamed or moved after 15 July 2026 sends the one with IDs.
        """
        return [
            f"repo:{self.owner}/{self.name}:environment:{environment}",
            f"repo:{self.owner}@{self.owner_id}/{self.name}@{self.id}:environment:{environment}",
        ]


def read_repository() -> Repository:
    text = pulumi.Config().get("repository") or ""
    if match := re.fullmatch(r"([\w-]+)@([0-9]+)/([\w.-]+)@([0-9]+)", text):
        return Repository(*match.groups())
    raise pulumi.RunError(
        "repository: must be OWNER@ID/NAME@ID. Run: pulumi config set repository "
        r"""$(gh api 'repos/{owner}/{repo}' --jq '"\(.owner.login)@\(.owner.id)/\(.name)@\(.id)"')"""
    )


def read_stack_file() -> dict[str, Any]:
    return yaml.safe_load(Path("..", STACK_FILE).read_text("utf-8"))


def ask_program(cloud: str) -> dict[str, dict[str, Any]]:
    """Returns the regions that a program of components creates."""
    command = [sys.executable, "-m", "warren.plan.declarations", STACK, cloud]
    done = subprocess.run(command, cwd="..", capture_output=True, text=True, check=False)
    if done.returncode:
        raise pulumi.RunError(done.stderr)
    return json.loads(done.stdout.splitlines()[-1])


def read_regions(cloud: str, owner_key: str) -> dict[str, dict[str, Any]]:
    """Returns the stack's regions on a cloud, which must share one account, subscription or project."""
    every = read_stack_file()["config"].get("warren:regions") or ask_program(cloud)
    regions = {name: region for name, region in every.items() if region.get("cloud") == cloud}
    if len({region.get(owner_key) for region in regions.values()}) != 1:
        raise pulumi.RunError(
            f"{STACK_FILE}: the bootstrap needs regions on {cloud} with the same `{owner_key}`. For "
            "several, change the bootstrap, or create the roles by hand (warren docs clouds)."
        )
    return regions


def parse_secrets_provider(form: str) -> tuple[str, ...]:
    """Returns the values of a form's <parts> in the stack's `secretsprovider`, which names the key.

    There are none after `pulumi config set state elsewhere`: another cloud's bootstrap has state and key.
    """
    if pulumi.Config().get("state") == "elsewhere":
        return ()
    pattern = re.sub(r"<\w+>", lambda _: r"([\w/-]+)", re.escape(form))
    if match := re.fullmatch(pattern, read_stack_file().get("secretsprovider") or ""):
        return match.groups()
    raise pulumi.RunError(
        f"{STACK_FILE}: write `secretsprovider: {form}`. If another cloud's bootstrap has the state, run: "
        "pulumi config set state elsewhere"
    )


def require_other_location(location: str, taken: Sequence[str], key: str) -> None:
    if location in taken:
        raise pulumi.RunError(
            f"{key}: the stack has a region in {location}, and a failover needs the state after that "
            "region is lost. Write another location."
        )


def require_settings(regions: Mapping[str, Any], key: str, *values: str) -> None:
    """Refuses a stack file whose regions don't name what the bootstrap creates."""
    for name, region in regions.items():
        given = region.get(key)
        for value in values:
            if value not in (given if isinstance(given, list) else [given]):
                raise pulumi.RunError(
                    f"{STACK_FILE}: add {value} to regions.{name}.{key}, or to that Cluster's {key}."
                )


def export_commands(
    repository: Repository,
    backend: pulumi.Input[str] | None,
    variables: Mapping[str, Mapping[str, pulumi.Input[str]]],
    first: Sequence[Sequence[pulumi.Input[str]]] = (),
) -> None:
    """Exports the commands that give each role's environments their variables, and create the stack."""
    repo = f"{repository.owner}/{repository.name}"
    commands: list[Sequence[pulumi.Input[str]]] = [*first]
    common = {} if backend is None else {"PULUMI_BACKEND_URL": backend}
    for role, environments in ENVIRONMENTS.items():
        for environment in environments:
            place = ["--repo", repo, "--env", environment]
            for name, value in {**common, **variables[role]}.items():
                commands.append(["gh", "variable", "set", name, *place, "--body", value])
    if backend is not None:
        key = read_stack_file()["secretsprovider"]
        commands += [
            ["pulumi", "login", backend],
            ["pulumi", "stack", "select", "--create", STACK, "--secrets-provider", key],
        ]
    lines = pulumi.Output.all(*(pulumi.Output.all(*words).apply(shlex.join) for words in commands))
    pulumi.export("commands", lines.apply("\n".join))
