"""Checks pulumi's state before a run: pending operations of killed runs, and protected resources."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, cast

from warren.components.shared.engine_protocol import SAFEGUARD
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command

if TYPE_CHECKING:
    from pulumi import automation

UPSERT = {"PULUMI_K8S_UPSERT_EXISTING_OBJECTS": "true"}
"""Lets the Kubernetes provider take over objects that are there already; it refuses them otherwise,
which is what keeps a second stack from being deployed over a first."""

_STACK = "pulumi:pulumi:Stack"
"""Type of the resource whose outputs are the stack's."""

_ADOPTABLE_TYPES = ("kubernetes:", "random:", "tls:")
"""Types that are safe to create again: named objects, and values that exist only in the state."""


def advise_unprotect() -> str:
    """Says how to delete what is protected."""
    return (
        f"First set regions.<region>.protect: false, and run `{suggest_command('warren up')}`. Then run "
        "the command again."
    )


@dataclass(frozen=True)
class StateSummary:
    """The facts from pulumi's state that a run needs before it starts.

    Attributes:
        protected: URNs of resources that must not be deleted.
        adoptable_creates: pending creations of resources that the next run can adopt.
        cloud_creates: URNs of the other pending creations. They may exist in a cloud, under an unknown ID.
        primary: the primary region after the last run; "" if there was none.
        safeguards: those of `protected` that protect a component only by default.
    """

    protected: list[str]
    adoptable_creates: list[str]
    cloud_creates: list[str]
    primary: str = ""
    safeguards: Sequence[str] = ()

    def report_pending_creates(self, refresh: str, progress: Progress) -> None:
        """Prints the pending creations, and for which of them the user has to run the command `refresh`."""
        if self.adoptable_creates:
            progress(
                f"the last run was killed while it created {', '.join(self.adoptable_creates)}: "
                "existing objects are adopted"
            )
        if self.cloud_creates:
            progress(
                f"the last run was killed while it created {', '.join(self.cloud_creates)}: check in "
                f"the cloud whether they exist, and pass their IDs to `{refresh}`; otherwise they "
                "may be created twice"
            )

    def refuse_protected(self) -> None:
        """Refuses to destroy a stack of which something is protected, other than by default.

        pulumi would find out only when it comes to that resource, with others gone already.
        """
        if protected := [urn for urn in self.protected if urn not in self.safeguards]:
            raise WarrenError(
                f"{len(protected)} protected resource(s) would be deleted, such as {protected[0]}.",
                advise_unprotect(),
            )


def read_state_summary(stack: automation.Stack) -> StateSummary:
    workspace = cast("automation.LocalWorkspace", stack.workspace)
    result = workspace.pulumi_command.run(
        ["stack", "export", "--stack", stack.name], workspace.work_dir, workspace.env_vars
    )
    deployment = cast("dict[str, Any]", json.loads(result.stdout).get("deployment") or {})
    resources = cast("list[dict[str, Any]]", deployment.get("resources") or [])
    protected = [item["urn"] for item in resources if item.get("protect")]
    outputs = [item.get("outputs") or {} for item in resources if item["type"] == _STACK]
    names: list[str] = []
    foreign: list[str] = []
    for operation in deployment.get("pending_operations") or []:
        resource = operation["resource"]
        if operation["type"] != "creating":
            continue
        if resource["type"].startswith(_ADOPTABLE_TYPES):
            names.append(f"{resource['type']} {resource['urn'].rpartition('::')[2]}")
        else:
            foreign.append(resource["urn"])
    primary = str(outputs[0].get("primary", "")) if outputs else ""
    safeguards = [
        item["urn"] for item in resources if item["type"] == SAFEGUARD and item.get("protect")
    ]
    return StateSummary(protected, names, foreign, primary, safeguards)


def release_safeguards(stack: automation.Stack, urns: Sequence[str]) -> None:
    """Unprotects the safeguards, until the next update."""
    workspace = cast("automation.LocalWorkspace", stack.workspace)
    for urn in urns:
        command = ["state", "unprotect", urn, "--yes", "--stack", stack.name]
        workspace.pulumi_command.run(command, workspace.work_dir, workspace.env_vars)
