"""The plugin's source, as the brokers' pods and the check of their image get it."""

from __future__ import annotations

from warren.components.shared.kubernetes import (
    SourcePlugin,
    pack_erlang_program,
    read_erlang_modules,
)

NAME = "warren_replication"


def replication_plugin(*, watchdog: bool = False) -> SourcePlugin:
    """Returns the plugin; with `watchdog` it has the modules of the fence inside the broker too."""
    more = read_erlang_modules("warren_watchdog") if watchdog else {}
    return SourcePlugin(NAME, pack_erlang_program(NAME, more))
