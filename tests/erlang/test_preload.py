"""What a broker loads before it starts (`components/erlang/apps/warren_broker/priv/preload.eval`)."""

from __future__ import annotations

import pytest

from tests.erlang.toolchain import Erlang
from warren.components.shared.kubernetes import ERLANG

PRELOAD = ERLANG / "apps/warren_broker/priv/preload.eval"

APPLICATIONS = {
    "rabbit": ["kernel", "ra"],
    "ra": ["stdlib"],
    "rabbitmq_shovel": ["rabbit", "amqp_client"],
    "amqp_client": ["rabbit"],
    "rabbitmq_mqtt": ["rabbit"],
}
"""Of a made-up RabbitMQ, each with a module of its name, and what each needs."""

SAY = (
    '[io:format("~s ", [M]) || M <- [rabbit, ra, rabbitmq_shovel, amqp_client, rabbitmq_mqtt], '
    'code:is_loaded(M) =/= false], io:format("~p", [os:getenv("ERL_AFLAGS")]), halt().'
)


def files(plugins: str) -> dict[str, str]:
    found = {"preload.eval": PRELOAD.read_text(), "enabled_plugins": plugins}
    for name, needs in APPLICATIONS.items():
        keys = f'[{{vsn, "1"}}, {{modules, [{name}]}}, {{applications, [{", ".join(needs)}]}}]'
        found[f"plugins/{name}-1/ebin/{name}.app"] = f"{{application, {name}, {keys}}}.\n"
        found[f"{name}.erl"] = f"-module({name}).\n"
    return found


@pytest.mark.parametrize(
    ("plugins", "loaded"),
    [
        # Its needs too, but for the large ones; no plugin that is off; and nothing is left for children.
        ("[rabbitmq_shovel].\n", "rabbit ra rabbitmq_shovel false"),
        # Where it fails, the node starts as it would have.
        ("[rabbitmq_shovel\n", "false"),
    ],
)
def test_modules_of_enabled_plugins_are_preloaded(
    erlang: Erlang, plugins: str, loaded: str
) -> None:
    script = (
        "erlc *.erl; for name in *.beam; do mv $name plugins/${name%.beam}-1/ebin; done; "
        "export ERL_LIBS=$PWD/plugins RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/enabled_plugins; "
        f"""ERL_AFLAGS="-s file eval $PWD/preload.eval" erl -noshell -eval '{SAY}'"""
    )
    with erlang.workspace(files(plugins)) as space:
        done = space.run(script)
    assert (done.code, done.output.strip()) == (0, loaded)
