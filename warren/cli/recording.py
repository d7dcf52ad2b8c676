"""Records the options of a run, for the commands that its messages suggest."""

from __future__ import annotations

from pathlib import Path
from typing import Any, cast

from typer.core import TyperCommand, TyperGroup

from warren.runtime.suggestions import CARRIED, Run, record_run


class RecordingCommand(TyperCommand):
    """A command whose options are recorded while it runs."""

    # typer does not export the class of this context.
    def invoke(self, ctx: Any) -> Any:
        """Runs the command."""
        commands = cast("TyperGroup", ctx.find_root().command).commands
        accepted = {
            name: {flag for param in command.params for flag in param.opts}
            for name, command in commands.items()
        }
        with record_run(Run(self._read_options(ctx), accepted)):
            return super().invoke(ctx)

    def _read_options(self, ctx: Any) -> dict[str, str]:
        """Reads the options that were given, and the default stack if the run uses it."""
        options = {
            flag: str(ctx.params[param.name])
            for param in self.params
            for flag in param.opts
            if flag in CARRIED and ctx.get_parameter_source(param.name).name != "DEFAULT"
        }
        if "stack" in ctx.params and "--break-glass" not in options:
            options["--stack"] = ctx.params["stack"]
        if "--cwd" in options and Path(options["--cwd"]).resolve() == Path.cwd():
            del options["--cwd"]
        return options
