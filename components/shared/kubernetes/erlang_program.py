"""Erlang programs that their containers compile at start.

Such a program comes as packed source in a ConfigMap, and runs in the broker's image, which has the compiler.
So a deployment needs no local Erlang, and a recovery needs no second image.
"""

from __future__ import annotations

import functools
from collections.abc import Collection, Mapping
from pathlib import Path

from warren.components.shared.erlang_archive import pack_modules, strip_comments

ERLANG = Path(__file__).parents[2] / "erlang"
"""The OTP project with all programs."""

LOW_CPU_FLAGS = "+S 1:1 +SDcpu 1:1 +SDio 1 +A 1 +sbwt none +sbwtdcpu none +sbwtdio none"
"""Flags of `erl` for a program that does little: one thread of each kind, none of which waits busily."""


@functools.cache
def read_erlang_modules(application: str) -> Mapping[str, str]:
    """Returns an application's modules by file name."""
    files = sorted((ERLANG / "apps" / application).glob("src/*.erl"))
    return {file.name: file.read_text("utf-8") for file in files}


def pack_erlang_program(
    application: str, more_modules: Mapping[str, str] | None = None, *, only: Collection[str] = ()
) -> dict[str, str]:
    """Returns a ConfigMap's entries for an application: its packed modules, and what compiles them.

    That is the application's own escript in `priv`, or else the common one. The escript's name and arguments
    must stay, because running pods call it after an upgrade.

    Args:
        more_modules: modules to add or to replace, by file name.
        only: the file names of the modules to pack; by default all.
    """
    modules = {**read_erlang_modules(application), **(more_modules or {})}
    modules = {name: modules[name] for name in only or modules}
    own_scripts = (ERLANG / "apps" / application).glob("priv/*.escript")
    script = next(own_scripts, ERLANG / "scripts" / "compile.escript")
    return {
        script.name: strip_comments(script.read_text("utf-8")),
        "unpack.hrl": strip_comments((ERLANG / "scripts" / "unpack.hrl").read_text("utf-8")),
        **pack_modules(application, modules),
    }


def render_restart_loop(code: str, compiled: str, command: str, *, on_exit: str = "") -> str:
    """Returns a shell script that compiles and runs a program, and restarts it whenever it exits.

    Args:
        code: directory with the program.
        compiled: the directory for the compiled modules, which `command` has to name too.
        command: the command line that runs the program.
        on_exit: a shell command to run after the program has exited, or has failed to compile.
    """
    # A shell with process number 1 ends by no signal that it does not catch, and waits for no child then.
    # Erlang drops a signal while it boots, so the shell repeats the signal.
    return f"""
run() {{ "$@" & child=$!; wait $child; }}
trap 'while kill $child 2>/dev/null; do sleep 1; done & wait $child; exit 0' TERM INT
while :; do
  run env ERL_FLAGS= escript {code}/compile.escript {compiled} &&
    run {command}
{f"  {on_exit}{chr(10)}" if on_exit else ""}  run sleep 5
done
"""
