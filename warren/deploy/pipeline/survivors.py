"""Finds the way to a failover's surviving regions in the repository alone, without Pulumi's state."""

from __future__ import annotations

import subprocess
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from warren.components.settings.models.clouds.registry import list_clouds
from warren.components.settings.models.clouds.sign_in import SignIn, WrittenRegion
from warren.deploy.pipeline.github import annotate
from warren.project.declared_roles import read_lost_regions
from warren.project.own_program import read_own_project
from warren.project.project import Project, read_project
from warren.values import is_unknown, mapping_at

_SIGN_IN_SECONDS = 120


@dataclass(frozen=True)
class _Survivors:
    """The sign-in of each region that the repository tells of, and the brokers' namespace."""

    sign_ins: Mapping[str, SignIn] = field(default_factory=dict[str, SignIn])
    namespace: object = None


def sign_in_to_survivors(stack: str, to: str, *lost: str) -> list[str]:
    """Gets a Kubernetes context of the new primary, and returns the options that lead a command there."""
    own = read_own_project(Path.cwd(), stack)
    project = own or read_project(Path.cwd(), stack)
    survivors = _ask_program(project, to) if own else _read_stack_file(project, to)
    way = survivors.sign_ins.get(to)
    if way is None or not _run_sign_in(way):
        annotate(
            "warning",
            f"The job has found no context of {to}, so it tries the context '{to}'. If that fails, add such "
            "a context to the environment's secret KUBECONFIG_TEXT, and start the workflow again.",
        )
        way = SignIn(to)
    options = [f"--context={to}={way.context}"]
    # The new primary's record has the kubeconfigs of the other clusters that warren has created.
    options += [
        f"--context={name}={other.context}"
        for name, other in survivors.sign_ins.items()
        if name not in (to, *lost, *read_lost_regions(project)) and not other.commands
    ]
    if way.kubeconfig:
        options.append(f"--kubeconfig={way.kubeconfig}")
    if isinstance(survivors.namespace, str):
        options.append(f"--namespace={survivors.namespace}")
    return options


def _read_stack_file(project: Project, to: str) -> _Survivors:
    settings = mapping_at(project.section("regions"), to)
    way = _describe_sign_in(WrittenRegion(project.name, project.stack, to, settings))
    return _Survivors({to: way} if way else {}, project.section("namespace"))


def _ask_program(project: Project, to: str) -> _Survivors:
    """Runs the program offline, and reads the Kubernetes provider of each member."""
    # These load Pulumi's SDK, which a stack file does not need.
    from warren.plan.offline import PlanHandler
    from warren.plan.sdk.program import run_program

    try:
        run = run_program(project, PlanHandler({}), dry_run=True)
    except Exception as error:  # no fault of the user's program may stop a failover
        annotate("warning", f"The program does not run offline: {type(error).__name__}.")
        return _Survivors()
    clusters = run.declarations.clusters if run.declarations else {}
    targets = [item for item in clusters.values() if item.region == to and item.settings.dr.standby]
    if len(targets) != 1:
        return _Survivors()
    target = targets[0]
    by_urn = {item.urn: item for item in run.registrations}
    providers = {
        item.name: by_urn[item.provider]
        for item in run.registrations
        if item.type == "kubernetes:apps/v1:StatefulSet" and item.provider in by_urn
    }
    sign_ins: dict[str, SignIn] = {}
    for name in target.settings.dr.voters:
        provider = providers.get(target.prefix + name)
        access = _select_known_texts(provider.inputs) if provider else {}
        if provider is None or "context" not in access:
            continue
        region = WrittenRegion(project.name, project.stack, name, {"cloud": "existing", **access})
        if created := run.declarations.regions.get(provider.name):
            settings = {**_select_known_texts(vars(created)), **created.model_dump(include={"api"})}
            region = replace(region, settings=settings, cluster_name=access["context"])
        if way := _describe_sign_in(region):
            sign_ins[name] = way
    return _Survivors(sign_ins, target.settings.namespace)


def _select_known_texts(values: Mapping[str, Any]) -> dict[str, str]:
    """Leaves out secrets, unknown values, and the dummy values for Outputs, which are subclasses of `str`."""
    return {
        key: value for key, value in values.items() if type(value) is str and not is_unknown(value)
    }


def _describe_sign_in(region: WrittenRegion) -> SignIn | None:
    for cloud in list_clouds():
        if cloud.key == region.settings.get("cloud") and cloud.describe_sign_in:
            return cloud.describe_sign_in(region)
    return None


def _run_sign_in(way: SignIn) -> bool:
    """Runs the runbook's commands, and returns whether they have succeeded."""
    script = "\n".join([*way.job_login, *way.commands])
    print(script, flush=True)
    try:
        subprocess.run(["bash", "-ec", script], check=True, timeout=_SIGN_IN_SECONDS)
    except subprocess.SubprocessError:
        return False
    return True
