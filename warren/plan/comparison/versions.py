"""Checks out a git reference, and describes each version in a separate process."""

from __future__ import annotations

import atexit
import gc
import importlib
import json
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Generator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any, cast

import pulumi

from warren.components.shared.engine_protocol import IS_BASE
from warren.errors import WarrenError
from warren.plan.comparison.description import describe_project
from warren.project.project import read_project
from warren.project.release_modules import load_release_components, refuse_older_components
from warren.project.suggestions import suggest_command

TIMEOUT_SECONDS = 300


@contextmanager
def checkout(directory: Path, reference: str) -> Generator[Path]:
    """Extracts the files of a reference to a temporary directory, without changing the working tree.

    Raises:
        WarrenError: there is no such reference.
    """
    commit = _resolve_commit(directory, reference)
    with tempfile.TemporaryDirectory(prefix="warren-") as work:
        archive = _run_git(directory, "archive", "--format=tar", commit)
        if archive.returncode:
            raise WarrenError(
                f"git can't export the files of '{reference}': {_git_error_message(archive)}.",
                "Fetch it again, or choose another reference.",
            )
        subprocess.run(["tar", "-x", "-C", work], input=archive.stdout, check=True)
        yield Path(work)


def _resolve_commit(directory: Path, reference: str) -> str:
    """Returns the commit hash of a reference. Only the hash is passed to other commands.

    `git archive` would read a reference such as `--output=FILE` as an option. `--end-of-options` prevents
    this here (gitcli(7)), and anything that is not a commit is refused.

    Raises:
        WarrenError: there is no such commit, no repository or no git.
    """
    wanted = f"{reference}^{{commit}}"
    result = _run_git(directory, "rev-parse", "--verify", "--quiet", "--end-of-options", wanted)
    if result.returncode == 0:
        return result.stdout.decode().strip()
    why = f" ({_git_error_message(result)})" if result.stderr.strip() else ""
    raise WarrenError(
        f"git has no commit '{reference}' in {directory}{why}.",
        "Choose a branch, tag or commit; in a shallow clone, fetch it first.",
        2,
    )


def _run_git(directory: Path, *arguments: str) -> subprocess.CompletedProcess[bytes]:
    try:
        return subprocess.run(["git", *arguments], cwd=directory, capture_output=True, check=False)
    except FileNotFoundError:
        raise WarrenError(
            "git is not on PATH, and --against needs it.",
            "Install git, or plan without --against.",
            2,
        ) from None


def _git_error_message(done: subprocess.CompletedProcess[bytes]) -> str:
    """Returns git's error message in one line."""
    text = " ".join(done.stderr.decode("utf-8", "replace").split())
    return text.removeprefix("fatal: ").rstrip(".")


def describe_in_subprocess(
    directory: Path,
    stack: str,
    name: str,
    salt: str,
    addresses: Mapping[str, str],
    *,
    check_policies: bool = False,
    is_base: bool = False,
) -> dict[str, Any]:
    """Describes a version in a separate process, since a process can only import one version of a module.

    Args:
        directory: the version's files.
        name: the version's name in error messages.
        salt: see `describe_project`; passed by standard input, so that process lists do not show it.
        addresses: see `describe_project`.
        check_policies: see `describe_project`.
        is_base: whether it is the earlier version, which may have what the later one has to mend.

    Raises:
        WarrenError: the version can't be planned.
    """
    refuse_older_components(directory, name)
    script = (
        "import json, sys\n"
        "sys.path.insert(0, sys.argv[1])\n"
        "from warren.plan.comparison.versions import describe_here\n"
        "print(describe_here(**json.load(sys.stdin)))\n"
    )
    tool = str(Path(__file__).parents[3])
    done = subprocess.run(
        # -P: do not import `warren` from the working directory, which is the version's own.
        [sys.executable, "-P", "-c", script, tool],
        input=json.dumps(
            {
                "directory": str(directory),
                "stack": stack,
                "salt": salt,
                "addresses": dict(addresses),
                "check_policies": check_policies,
                "is_base": is_base,
            }
        ),
        cwd=directory,
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_SECONDS,
    )
    if done.returncode:
        last = (done.stderr.strip().splitlines() or ["it ended without a message"])[-1]
        raise _cannot_plan_error(stack, name, re.sub(r"^[\w.]*(Error|Exception): ", "", last), 1)
    answer = cast("dict[str, Any]", json.loads(done.stdout.splitlines()[-1]))
    if "error" in answer:
        raise _cannot_plan_error(stack, name, answer["error"], answer["exit_code"])
    return answer


def _cannot_plan_error(stack: str, name: str, reason: str, exit_code: int) -> WarrenError:
    return WarrenError(
        f"Stack '{stack}' of {name} can't be planned: {reason.rstrip('.')}.",
        "Fix that version's settings or program first.",
        exit_code,
    )


def describe_here(
    directory: str,
    stack: str,
    salt: str,
    addresses: Mapping[str, str],
    *,
    check_policies: bool,
    is_base: bool,
) -> str:
    """Returns the description as JSON. Runs the version's own components with this version's engine.

    Errors in the version's settings are returned as `error` and `exit_code`.
    """
    gc.disable()
    if check_policies:
        # The policies are this version's, and need this version's components.
        importlib.import_module("warren.plan.policies")
    load_release_components(Path(directory))
    # The process ends after this, so skip the last garbage collection.
    atexit.register(gc.freeze)
    try:
        project = read_project(Path(directory), stack)
        if is_base:
            project = replace(project, config={**project.config, IS_BASE: True})
        return json.dumps(describe_project(project, salt, addresses, check_policies=check_policies))
    except WarrenError as error:
        return json.dumps({"error": str(error), "exit_code": error.exit_code})
    except pulumi.ConfigMissingError as error:
        options = shlex.join([*(["--secret"] if error.secret else []), error.key, "--stack", stack])
        command = suggest_command(f"pulumi config set {options}")
        text = f"Pulumi.{stack}.yaml lacks {error.key}, which the program requires; run `{command}`"
        return json.dumps({"error": text, "exit_code": 2})
    except Exception as error:
        if type(error).__name__ not in (
            "SettingsError",
            "ArgumentError",
        ):  # the version's own class
            raise
        # `except` can't name the version's own class. Its text is the error message for users.
        (text,) = error.args
        return json.dumps({"error": text, "exit_code": 2})
