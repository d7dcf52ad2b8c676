"""What a broker's Erlang evaluates before RabbitMQ starts."""

from __future__ import annotations

from warren.components.rabbitmq.broker import client_ca
from warren.components.rabbitmq.broker.names import CONFIG_DIRECTORY
from warren.components.shared.erlang_archive import strip_comments
from warren.components.shared.kubernetes import ERLANG

_APPLICATION = ERLANG / "apps/warren_broker"

STOP_MODULE = "warren_broker_stop"
"""The module that the preStop hook calls."""

_RETAINED = "warren_broker_retained"
_NEEDED_BY_RETAINED = tuple(f"{_RETAINED}_{name}" for name in ("files", "peer", "server", "table"))


def render_preload_files(
    *,
    trusts_client_ca: bool,
    guards_vhosts: bool = False,
    awaits_links: bool = False,
    shares_retained: bool = False,
) -> dict[str, str]:
    """Returns `preload.eval`, and the modules that it compiles and starts."""
    starts = {client_ca.MODULE: client_ca.START_ARGUMENTS} if trusts_client_ca else {}
    if guards_vhosts:
        starts["warren_broker_logins"] = ""
    if awaits_links:
        starts["warren_broker_links"] = ""
    if shares_retained:
        starts[_RETAINED] = ""
    starts |= {
        "warren_broker_delays": "",
        "warren_broker_external": "",
        "warren_broker_garbage": "",
        "warren_broker_members": "",
        "warren_broker_parameters": "",
        "warren_broker_permissions": "",
    }
    needed = _NEEDED_BY_RETAINED if shares_retained else ()
    modules = ["warren_broker_boot", *needed, *starts, STOP_MODULE]
    expressions = "".join(
        f'{{ok, _, Beam{number}}} = compile:file("{CONFIG_DIRECTORY}/{module}.erl", [binary, report]),\n'
        f'{{module, _}} = code:load_binary({module}, "{module}.erl", Beam{number})'
        + (f",\n{module}:start({starts[module]}).\n\n" if module in starts else ".\n\n")
        for number, module in enumerate(modules)
    )
    return {
        "preload.eval": expressions + (_APPLICATION / "priv/preload.eval").read_text("utf-8"),
        **{
            f"{module}.erl": strip_comments((_APPLICATION / f"src/{module}.erl").read_text("utf-8"))
            for module in modules
        },
    }
