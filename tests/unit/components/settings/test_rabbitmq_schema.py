"""The data file of a release, from an installation's schemas."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from scripts import rabbitmq_schema

APPLICATION = """{application, %s, [{description, "x"}, {applications, [kernel,%s]}]}."""

RABBIT = """
%% {mapping, "commented.out", "rabbit.x", []}.
{mapping, "heartbeat", "rabbit.heartbeat", [{datatype, integer}]}.
{mapping,
 "max_connections", "rabbit.connection_max",
  [{datatype, integer}, {alias, "connection_max"}]}.
{translation, "rabbit.heartbeat", fun(_) -> 1 end}.
"""

STOMP = """
{mapping, "stomp.listeners.ssl.$name", "rabbitmq_stomp.ssl_listeners", []}.
{include_partial, {rabbit, "listen"},
    [{prefix, "stomp.listen"}, {disable_with, none}, {exclude, ["fd"]}]}.
"""

LISTEN = """
{mapping, "backlog", "backlog", [{datatype, integer}]}.
{mapping, "fd", "fd", [{datatype, integer}]}.
"""


def installation(root: Path) -> Path:
    files = {
        "rabbit-4.9.1/ebin/rabbit.app": APPLICATION % ("rabbit", "ranch"),
        "rabbit-4.9.1/priv/schema/rabbit.schema": RABBIT,
        "rabbit-4.9.1/priv/schema/listen.partial": LISTEN,
        "ranch-2.3.0/ebin/ranch.app": APPLICATION % ("ranch", "stdlib"),
        "rabbitmq_stomp-4.9.1/ebin/rabbitmq_stomp.app": APPLICATION % ("rabbitmq_stomp", "rabbit"),
        "rabbitmq_stomp-4.9.1/priv/schema/rabbitmq_stomp.schema": STOMP,
        "rabbitmq_web_stomp-4.9.1/ebin/rabbitmq_web_stomp.app": APPLICATION
        % ("rabbitmq_web_stomp", "rabbitmq_stomp"),
    }
    for name, text in files.items():
        file = root / "lib/rabbitmq_server-4.9.1/plugins" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, "utf-8")
    return root


def test_schema_file_lists_keys_and_plugins(tmp_path: Path) -> None:
    assert rabbitmq_schema.main([str(installation(tmp_path)), "--to", str(tmp_path)]) == 0
    assert json.loads((tmp_path / "rabbitmq-4.9.json").read_text("utf-8")) == {
        "release": "4.9.1",
        "keys": ["connection_max", "heartbeat", "max_connections"],
        "plugins": {
            "rabbitmq_stomp": {
                "needs": [],
                "keys": ["stomp.listen", "stomp.listen.backlog", "stomp.listeners.ssl.$name"],
            },
            "rabbitmq_web_stomp": {"needs": ["rabbitmq_stomp"], "keys": []},
        },
    }


def test_directory_without_rabbitmq_is_refused(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert rabbitmq_schema.main([str(tmp_path), "--to", str(tmp_path)]) == 1
    assert "has 0 installations of RabbitMQ" in capsys.readouterr().err
    assert list(tmp_path.iterdir()) == []
