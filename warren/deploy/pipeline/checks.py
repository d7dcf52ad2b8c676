"""Decides whether a job may go on, and how a failover is made."""

from __future__ import annotations

import subprocess
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Literal

from warren.deploy.outputs import load_outputs
from warren.deploy.pipeline.github import annotate, fetch_subject
from warren.deploy.pipeline.locks import LockHeldError, build_stale_error, settle_lock
from warren.deploy.pipeline.state import StateLostError, check_state, read_deployed_commit
from warren.errors import WarrenError
from warren.project.own_program import read_own_project
from warren.project.yaml_values import parse_yaml
from warren.values import value_at


def check_update(stack: str, unlock: str) -> None:
    """Checks that the working copy may be deployed. `unlock` as for `settle_lock`.

    Raises:
        WarrenError: a failover is not merged, or the stack stays locked.
    """
    epoch = _read_epoch(stack, "HEAD")
    listing = ("for-each-ref", "--format=%(refname:lstrip=3)", "refs/remotes/origin/failover/")
    for branch in _run_git(*listing).split():
        if (newer := _read_epoch(stack, f"refs/remotes/origin/{branch}")) > epoch:
            raise WarrenError(
                f"warren:dr.epoch: main has epoch {epoch}, but the branch {branch} has {newer}.",
                "Merge that branch first. If its failover has changed no region, delete the branch.",
            )
    if lock := settle_lock(stack, unlock):
        raise build_stale_error(stack, lock, "up")


def choose_failover(
    stack: str, unlock: str, *, must_update: bool, to: str = "", lost: str = ""
) -> Literal["update", "command", "without-state"]:
    """Chooses an update only if it would deploy nothing but the roles, or if the operator asks for one.

    Raises:
        WarrenError: a run in progress keeps the lock, or the update that was asked for can't start.
    """
    try:
        reason = _find_lock_obstacle(stack, unlock, must_update=must_update)
        check_state(stack)
    except StateLostError as error:
        if must_update:
            remedy = (
                "An update needs the state. Start this workflow again without --field update=true"
            )
            raise WarrenError(error.message, remedy) from None
        annotate("warning", f"{error.message}\nSo the command fails over without the state.")
        return "without-state"
    if not must_update:
        reason = reason or _find_update_obstacle(stack, to, lost)
    if reason is None:
        return "update"
    annotate("notice", f"{reason} So the command fails over, which changes only the roles.")
    return "command"


def _find_lock_obstacle(stack: str, unlock: str, *, must_update: bool) -> str | None:
    try:
        if lock := settle_lock(stack, unlock):
            raise build_stale_error(stack, lock, "failover")
    except WarrenError as error:
        if must_update or isinstance(error, LockHeldError | StateLostError):
            raise
        return error.message
    return None


def _find_update_obstacle(stack: str, to: str, lost: str) -> str | None:
    try:
        if read_deployed_commit(stack) != _run_git("rev-parse", "HEAD").strip():
            return "The head of main is not known to be deployed."
        if _has_roles_in_code(stack, to, lost):
            return "The roles stand in the program, where only a person can change them."
    except WarrenError as error:
        return error.message
    return None


def _has_roles_in_code(stack: str, to: str, lost: str) -> bool:
    """Asks the surviving region, since a program need not read the `warren:dr` that its config has."""
    project = read_own_project(Path.cwd(), stack)
    if project is None:
        return False
    if project.section("dr") is None:
        return True
    return not load_outputs(Path.cwd(), stack, "auto", regions=[to], skipped=[lost]).roles_key


def check_sign_ins(stack: str, outcomes: Mapping[str, str]) -> None:
    """Reports the clouds whose sign-in step has failed.

    Args:
        outcomes: of the steps, by cloud.

    Raises:
        WarrenError: one has failed, and no lost region explains that.
    """
    failed = [cloud for cloud, outcome in outcomes.items() if outcome == "failure"]
    if not failed:
        return
    subject = "this job's environment"
    with suppress(WarrenError):
        subject = f"the subject {fetch_subject()}"
    session = " and allows a session of the role-duration-seconds above" if "AWS" in failed else ""
    error = WarrenError(
        f"The sign-in to {' and '.join(failed)} failed; its step has the cloud's answer.",
        f"Check the environment's variables, and that the role trusts {subject}{session}.",
    )
    if not _has_lost_region(stack):
        raise error
    annotate("warning", f"{error} The job goes on, since the roles name a lost region.")


def _has_lost_region(stack: str) -> bool:
    project = read_own_project(Path.cwd(), stack)
    if project is None or project.section("dr") is not None:
        return bool(_read_dr(Path(f"Pulumi.{stack}.yaml").read_text("utf-8"), "lost"))
    from warren.plan.declarations import read_declarations  # it loads Pulumi's SDK

    return read_declarations(project).has_lost_region


def _read_epoch(stack: str, commit: str) -> int:
    """Returns 1, the default, also for a commit without the stack file."""
    with suppress(subprocess.CalledProcessError):
        return int(str(_read_dr(_run_git("show", f"{commit}:Pulumi.{stack}.yaml"), "epoch") or 1))
    return 1


def _read_dr(stack_file: str, key: str) -> object:
    return value_at(parse_yaml(stack_file), "config", "warren:dr", key)


def _run_git(*arguments: str) -> str:
    command = ["git", *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout
