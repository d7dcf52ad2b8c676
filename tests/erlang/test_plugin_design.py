"""The plugin keeps the rules of its README, which a port to another RabbitMQ relies on."""

from __future__ import annotations

import re

import pytest

from tests.erlang.code import REPLICATION

SOURCES = {
    file.stem.removeprefix("warren_replication_"): re.sub(r"%%.*", "", file.read_text())
    for file in REPLICATION.list_files("src")
}

OWNERS = {
    r"rabbit_fifo\w*": {"fifo", "commands"},
    r"ra_(?!system)\w+": {"raft"},
    r"osiris\w*": {"osiris", "writer"},
    r"khepri\w*|rabbit_khepri|rabbit_db_\w+": {"metadata", "dead_end"},
    r"rabbit_quorum_queue": {"confirms"},
    r"rabbit_reader|rabbit_direct|rabbit_connection_tracking": {"alarms", "parking", "stomp"},
    # A module in a variable is in no list of imports, so warren_replication_layouts has to name it.
    r"[A-Z]\w*": {"fifo", "dead_end", "primary_links"},
}
"""By a pattern of RabbitMQ's private modules, the modules of the plugin that may call them."""


@pytest.mark.parametrize(("private", "owners"), OWNERS.items(), ids=OWNERS)
def test_a_private_module_of_rabbitmq_is_called_only_by_its_owners(private, owners):
    call = re.compile(rf"(?<![\w?])(?:{private}):[a-z]\w*\(")
    assert {name for name, text in SOURCES.items() if call.search(text)} == owners


def test_no_clause_catches_everything_and_drops_the_reason():
    assert [name for name, text in SOURCES.items() if re.search(r"\b_:_\s*->", text)] == []
