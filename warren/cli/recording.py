"""The class of all commands: it records the options of a run."""

from __future__ import annotations

from pathlib import Path
from typing import Any, cast

from typer.core import TyperCommand, TyperGroup

from warren.cli.common import print_notice
from warren.cli.default_stack import choose_stack
from warren.cli.durations import METAVAR
from warren.cli.own_programs import refuse_stack_file_command
from warren.components.shared.durations import format_duration
from warren.project.own_program import read_own_project
from warren.project.project import list_stacks
from warren.project.suggestions import CARRIED, CommandRun, record_run

_NEW_STACK_COMMANDS = ("init", "import")


class RecordingCommand(TyperCommand):
    """A command whose options are recorded while it runs, for the commands that its messages suggest."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # So that the help shows a default as it is typed.
        for param in self.params:
            if param.metavar == METAVAR and isinstance(param.default, int | float):
                param.default = format_duration(param.default)

    # typer does not export the class of this context.
    def invoke(self, ctx: Any) -> Any:
        commands = cast("TyperGroup", ctx.find_root().command).commands
        accepted = {
            name: {flag for param in command.params for flag in param.opts}
            for name, command in commands.items()
        }
        self._choose_stack(ctx)
        has_own_program = self._detect_own_program(ctx)
        contexts = ctx.params.get("contexts") or ()
        # Until the stack's outputs name the class, only the words that fit every program are used.
        declared_by = "Estate" if has_own_program else None
        with record_run(CommandRun(self._read_options(ctx), accepted, contexts, declared_by)):
            if has_own_program:
                refuse_stack_file_command(self.name or "")
            return super().invoke(ctx)

    def _choose_stack(self, ctx: Any) -> None:
        """Chooses the stack if `--stack` is missing, and says which unless that is evident."""
        params = ctx.params
        if "stack" not in params or ctx.get_parameter_source("stack").name != "DEFAULT":
            return
        if self.name in _NEW_STACK_COMMANDS or params.get("break_glass"):
            return
        directory = Path(params["cwd"])
        stacks = list_stacks(directory)
        if params.get("contexts"):
            # The contexts say which stack is meant, and Pulumi may have selected another.
            if len(stacks) == 1 and read_own_project(directory.resolve(), params["stack"]):
                params["stack"] = stacks[0]
            return
        choice = choose_stack(directory)
        params["stack"] = choice.stack
        is_destructive = "yes" in params
        if choice.reason or (is_destructive and choice.stack in stacks and len(stacks) > 1):
            print_notice(choice.line)

    def _detect_own_program(self, ctx: Any) -> bool:
        """Returns whether the project has a program of its own."""
        if not {"cwd", "stack", "engine"} <= ctx.params.keys() and self.name != "aws-policy":
            return False
        directory = Path(ctx.params["cwd"]).resolve()
        if ctx.params.get("break_glass"):
            return False
        return read_own_project(directory, ctx.params["stack"]) is not None

    def _read_options(self, ctx: Any) -> dict[str, str]:
        """Reads the options that were given, and the default stack if the run uses it."""
        options = {
            flag: str(ctx.params[param.name])
            for param in self.params
            for flag in param.opts
            if flag in CARRIED and ctx.get_parameter_source(param.name).name != "DEFAULT"
        }
        needs_no_stack = "--break-glass" in options or ctx.params.get("contexts")
        if "stack" in ctx.params and not needs_no_stack:
            options["--stack"] = ctx.params["stack"]
        if "--cwd" in options and Path(options["--cwd"]).resolve() == Path.cwd():
            del options["--cwd"]
        return options
