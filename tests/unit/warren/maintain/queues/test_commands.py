"""What `warren queues` and `warren ui` do without a broker. tests/brokers has the rest."""

import base64
import json
import socket
from pathlib import Path
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

from warren.cli.app import app
from warren.clients.streams import ExecResult
from warren.errors import WarrenError
from warren.maintain.queues import calls, regions
from warren.maintain.queues.listing import Connection, Queue
from warren.maintain.queues.redrive import Redrive, run_redrive
from warren.maintain.queues.text import format_listing
from warren.maintain.queues.ui import serve_ui
from warren.project.stopping import Stop
from warren.recover.detection.roles import Role

EAST = SimpleNamespace(
    name="east", cluster=None, namespace="", pods=["rabbitmq-0"], fetch_agent_state=lambda: None
)
SUMMARY = {"total": 30, "unseen": 20, "ending": None, "fates": [["sent", "w\xc3\xb6rk", 10]]}


def encode_line(kind, value):
    return f"{kind}: {base64.b64encode(json.dumps(value).encode()).decode()}\n".encode()


@pytest.mark.parametrize(
    ("line", "text"),
    [
        ("show", "need a queue"),
        ("list dead", "takes none"),
        ("--limit 1", "--limit is only for show and redrive"),
        ("show dead --into work", "--into is only for redrive"),
        ("show dead --dry-run", "--dry-run is only for redrive"),
        ("show dead --limit 101", "at most 100"),
        ("show caf\udce9", "must be UTF-8"),
    ],
)
def test_wrong_arguments_are_refused_before_a_region_is_asked(line, text, tmp_path):
    done = CliRunner().invoke(app, ["queues", *line.split(), "--cwd", str(tmp_path)])
    assert (done.exit_code, text in done.stderr) == (2, True), done.stderr


def test_a_name_neither_steers_the_terminal_nor_forges_a_row():
    queues = [
        Queue("shop", "a\nb\x1b[2J", "quorum", "running", 1363, 2, 1, 7300.0),
        Queue("shop", "lost", "quorum", "minority", None, None, None),
    ]
    connection = Connection("clerk", "shop", "AMQP 0-9-1", "running", "10.0.0.1:5", "x\ry")
    assert format_listing("east", queues, [connection]).split("\n") == [
        "east: 2 queues",
        "  VHOST  QUEUE          TYPE              MESSAGES  UNACKED  CONSUMERS  OLDEST",
        r"  shop   a\x0Ab\x1B[2J  quorum            1,363     2        1          2h",
        "  shop   lost           quorum, minority  ?         ?        ?          -",
        "",
        "east: 1 connection",
        "  USER   VHOST  PROTOCOL    STATE    FROM        CLIENT",
        r"  clerk  shop   AMQP 0-9-1  running  10.0.0.1:5  x\x0Dy",
    ]


def test_ctrl_c_stops_a_redrive_at_its_next_report_even_if_that_comes_in_pieces(monkeypatch):
    stop, replies = Stop(), []

    def exec_in_pod(*_, reply, **__):
        for _attempt in range(2):
            replies.append(b"".join(reply(bytes([one])) for one in encode_line("report", SUMMARY)))
            stop.set()
        reply(encode_line("answer", SUMMARY | {"ending": ["stopped", ""]}))
        return ExecResult(0, "", "")

    monkeypatch.setattr(calls, "exec_in_pod", exec_in_pod)
    result = run_redrive(EAST, Redrive("shop", "dead"), stop, print)
    assert replies == [b"continue\n", b"stop\n"]
    assert (result.sent, result.error.exit_code) == ({"wörk": 10}, 130)


def test_a_lost_connection_keeps_the_count_of_what_was_sent(monkeypatch):
    def exec_in_pod(*_, reply, **__):
        reply(encode_line("report", SUMMARY))
        raise ConnectionResetError

    monkeypatch.setattr(calls, "exec_in_pod", exec_in_pod)
    result = run_redrive(EAST, Redrive("shop", "dead"), Stop(), print)
    assert result.sent == {"wörk": 10}
    assert "may have been sent" in result.error.message


def build_role(epoch, primary, *, is_open):
    return Role(epoch, primary, is_open, is_open, "", 0, {})


@pytest.mark.parametrize(
    ("roles", "named", "chosen", "asked"),
    [
        ({"east": build_role(1, "east", is_open=True)}, None, "east", ["east"]),
        ({"east": None}, None, "east", ["east"]),
        ({"west": None}, "west", "west", ["west"]),
        ({"west": build_role(2, "west", is_open=True)}, None, "west", ["east", "west"]),
        (
            {"east": build_role(2, "west", is_open=False), "west": None},
            *(None, "west", ["east", "west"]),
        ),
        ({"west": build_role(1, "east", is_open=False)}, None, "error", ["east", "west"]),
    ],
    ids=["open", "no fence", "named", "lost primary", "replaced primary", "no primary"],
)
def test_the_primary_is_found_after_a_failover_that_the_state_lacks(
    monkeypatch, roles, named, chosen, asked
):
    opened = []

    def open_live_region(_outputs, name, _directory):
        opened.append(name)
        if name not in roles:
            raise WarrenError("error", "")
        return name

    monkeypatch.setattr(regions, "LiveRegion", open_live_region)
    monkeypatch.setattr(regions, "fetch_role", roles.get)
    outputs = SimpleNamespace(regions={"east": 0, "west": 0}, primary="east", epoch=1, lost=[])
    try:
        found = regions.open_region(outputs, named, Path())
    except WarrenError as error:
        found = error.message
    assert (found, opened) == (chosen, asked)


def test_a_port_that_is_taken_is_refused_before_a_user_exists():
    with (
        socket.create_server(("127.0.0.1", 0)) as taken,
        pytest.raises(WarrenError, match="--port"),
    ):
        serve_ui(EAST, taken.getsockname()[1], print, print)
