"""The plugin's source, as the brokers' pods and the check of their image get it."""

from __future__ import annotations

from warren.components.kubernetes import SourcePlugin, read_erlang_program

NAME = "warren_replication"


def replication_plugin(*, watchdog: bool = False) -> SourcePlugin:
    """Returns the plugin; with `watchdog` it has the modules of the fence inside the broker too."""
    more = read_erlang_program("warren_watchdog") if watchdog else {}
    modules = {name: text for name, text in more.items() if name.endswith(".erl")}
    return SourcePlugin(NAME, {**read_erlang_program(NAME), **modules})
