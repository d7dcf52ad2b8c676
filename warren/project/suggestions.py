"""Commands in messages: they can be pasted, and act on the stack of the run that printed them."""

from __future__ import annotations

import contextlib
import shlex
import shutil
import sys
from collections.abc import Collection, Generator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from warren.components.shared.argument_names import Wording
from warren.lab import COMMAND as LAB_COMMAND

CARRIED = ("--stack", "--cwd", "--engine", "--break-glass", "--kubeconfig", "--namespace")
"""The options that say which stack is meant, and how it is reached."""

UNKNOWN_STACK = "STACK"
"""Stands for the stack of a run with --break-glass or --context alone, so that a pasted command is
refused rather than run on the default stack."""

_LAB = "python -m lab"

_PULUMI: Mapping[str, Collection[str]] = {
    **dict.fromkeys(
        ("cancel", "config", "destroy", "preview", "refresh", "up"), ("--stack", "--cwd")
    ),
    "install": ("--cwd",),
}


@dataclass
class CommandRun:
    """A run of the command line.

    Attributes:
        options: its values of those in `CARRIED`.
        accepted: the options of each of warren's commands.
        contexts: its values of `--context`.
        declared_by: the class that declares the stack in a program of the user's own; None for a stack file.
    """

    options: Mapping[str, str]
    accepted: Mapping[str, Collection[str]]
    contexts: Sequence[str] = ()
    declared_by: str | None = None


class KubernetesContext(Protocol):
    """A context, and its kubeconfig; None if that is the user's own, or no file."""

    context: str
    kubeconfig_file: Path | None


# No context variable: worker threads would not inherit it.
_runs: list[CommandRun] = []


@contextlib.contextmanager
def record_run(run: CommandRun) -> Generator[None]:
    """Gives the run's options to the commands that any thread suggests meanwhile."""
    _runs.append(run)
    try:
        yield
    finally:
        _runs.remove(run)


def mark_own_program(declared_by: str) -> None:
    """Has the run suggest pulumi for deployments from now on, and name this class's arguments."""
    for run in _runs:
        run.declared_by = declared_by


def get_wording() -> Wording:
    """Returns the names that the run's project has for the settings."""
    return Wording(_runs[-1].declared_by if _runs else None)


def name_setting(path: str) -> str:
    """Returns a stack file's key, or the argument that the run's program has for it."""
    return get_wording().name_key(path)


def name_project() -> str:
    """Returns where the run's project has its settings: "stack file" or "program"."""
    return get_wording().source


def is_option_accepted(command: str, option: str) -> bool:
    """Returns whether one of warren's commands takes an option. Outside of a run, all do."""
    return all(option in run.accepted.get(command, ()) for run in _runs[-1:])


def suggest_command(command: str) -> str:
    """Adds the run's options that the command takes and lacks, and its program's path if a shell needs it.

    Call it when the message is made, not when a module is loaded: outside of a run it adds nothing.

    Args:
        command: `warren ...`, `python -m lab ...` or `pulumi ...`. Free text in it, such as a queue's name,
            is quoted with `shlex.quote`; the settings allow only plain words for regions.
    """
    run = next(reversed(_runs), None)
    if run is None:
        return command
    return _complete_command(
        run, "pulumi up" if run.declared_by and command == "warren up" else command
    )


def suggest_repair() -> str:
    """Returns `warren up` for any kind of project: Pulumi repairs nothing inside the brokers."""
    return _complete_command(_runs[-1], "warren up") if _runs else "warren up"


def _complete_command(run: CommandRun, command: str) -> str:
    words = shlex.split(command)
    present = {"--stack" if word == "-s" else word.partition("=")[0] for word in words}
    added = [
        shlex.join(option) for option in _select_options(run, words) if option[0] not in present
    ]
    if command.startswith(_LAB):
        command = LAB_COMMAND + command.removeprefix(_LAB)
    return _locate_program(" ".join([command, *added]))


def suggest_kubectl(cluster: KubernetesContext, namespace: str, arguments: str = "") -> str:
    """Makes a kubectl command for a cluster and a namespace; "" is no namespace."""
    file = cluster.kubeconfig_file
    options = [
        *(["--kubeconfig", _shorten_path(file)] if file else []),
        *(["--context", cluster.context] if cluster.context else []),
        *(["--namespace", namespace] if namespace else []),
    ]
    return f"{shlex.join(['kubectl', *options])} {arguments}".rstrip()


def _select_options(run: CommandRun, words: list[str]) -> list[tuple[str, str]]:
    """Selects the run's options that a command takes."""
    options = dict(run.options)
    if words[:3] == _LAB.split():
        return [("--state-dir", str(Path(options["--cwd"], ".lab")))] if "--cwd" in options else []
    commands = _PULUMI if words[0] == "pulumi" else run.accepted
    accepted = commands.get(words[1], ()) if len(words) > 1 else ()
    needs_no_stack = "--break-glass" in options or run.contexts
    if needs_no_stack and "--break-glass" not in accepted:
        options.setdefault("--stack", UNKNOWN_STACK)
    given = [(name, options[name]) for name in CARRIED if name in options]
    given += [("--context", context) for context in run.contexts]
    return [option for option in given if option[0] in accepted]


def _locate_program(command: str) -> str:
    """Adds the path of the virtual environment if the shell would not find the program by name."""
    program, _, rest = command.partition(" ")
    # Not resolved: an environment's python is a link to another one, which lacks its packages.
    own = Path(sys.executable).parent / program
    if not own.exists():
        return _locate_program(f"python -m {command}") if program == "warren" else command
    found = shutil.which(program)
    if found is not None and _is_same_program(Path(found).absolute(), own):
        return command
    return f"{shlex.quote(_shorten_path(own))} {rest}"


def _is_same_program(found: Path, own: Path) -> bool:
    """Follows links to scripts, but not to interpreters."""
    return found == own or (not own.is_symlink() and found.samefile(own))


def _shorten_path(file: Path) -> str:
    """Makes a path relative where it is below the current directory."""
    here = Path.cwd()
    if not file.is_relative_to(here):
        return str(file)
    found = str(file.relative_to(here))
    return found if "/" in found else f"./{found}"
