"""Previews of small changes are short, and a refused plugin keeps no broker from starting."""

from __future__ import annotations

import contextlib
import logging
import re
from collections.abc import Generator, Iterator

import pytest

from tests.lab.kube import delete_pod
from tests.pulumi.conftest import REGIONS, needs_pulumi, needs_root
from tests.pulumi.team import STACK, Team, list_preview_lines
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

UP = "pulumi up --yes --skip-preview"
PREVIEW = "pulumi preview --diff"
WAIT_FOR_HEALTH = f".venv/bin/warren status --stack {STACK} --wait"


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Team]:
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    team = Team(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("regions")))
    team.run(f"pulumi stack init {STACK}")
    try:
        team.lab.up(REGIONS)
        team.run(f"{UP} && {WAIT_FOR_HEALTH}")
        team.read_outputs()
        yield team
    finally:
        team.lab.down()


@contextlib.contextmanager
def add_function(team: Team, module: str, body: str) -> Generator[None]:
    """Makes a new release of a module, with one more exported function."""
    [file] = team.directory.glob(f"components/erlang/apps/*/src/{module}.erl")
    before = file.read_text()
    file.write_text(before.replace("-export([", "-export([added/0, ", 1) + f"added() -> {body}.\n")
    try:
        yield
    finally:
        file.write_text(before)


def test_one_more_queue_is_a_short_preview_with_its_name_and_arguments(team: Team) -> None:
    queue = "topology.vhosts.shop.queues.invoices"
    with team.change_config({f"{queue}.type": "quorum", f"{queue}.max_length": 5000}):
        lines = list_preview_lines(team.run(PREVIEW))
    [added] = [line for line in lines if "invoices" in line]
    assert added.split(maxsplit=2) == ["+", queue, '{"max_length": 5000, "type": "quorum"}']
    assert len(lines) < 60


@pytest.mark.parametrize(
    ("module", "limit"), [("warren_agent_log", 50), ("warren_replication_wire", 240)]
)
def test_new_release_of_a_program_is_a_short_preview_that_names_it(
    team: Team, module: str, limit: int
) -> None:
    with add_function(team, module, "ok"):
        said = team.run(PREVIEW)
    programs = set(re.findall(r"(warren_[a-z]+)-[0-9a-f]{10}\.json", said))
    assert programs == {module.rpartition("_")[0]}
    print(f"{module}: {len(said.splitlines())} lines, {len(said)} characters")
    assert len(list_preview_lines(said)) < limit
    assert max(map(len, said.splitlines())) < 300


def test_broker_restarts_after_a_refused_plugin_and_after_that_change_is_undone(team: Team) -> None:
    with add_function(team, "warren_replication_wire", "rabbit:no_such_function()"):
        assert "image-check" in team.run(UP, code=None)
    delete_pod(team, "west", "rabbitmq-0", 0)
    team.run(UP)
    delete_pod(team, "west", "rabbitmq-0", 0)
