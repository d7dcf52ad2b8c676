"""A reader's offset that a release has stored follows a switchover after the upgrade."""

from __future__ import annotations

import contextlib
import json
from pathlib import Path

import pytest

from tests.lab.conftest import ROOT
from tests.lab.releases.commands import warren
from tests.lab.releases.ledger import publishing_to, wait_for_more
from tests.lab.replication.estate import QUORUM, STREAM, Replicated, consume_all, create_volumes
from tests.lab.replication.messages import make_bodies
from tests.lab.replication.readers import StreamRegion
from tests.lab.waiting import poll_until
from tests.releases import COMMITS
from tests.support.stream_client import Stream
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.plan.comparison.versions import checkout

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


class Upgraded(Replicated):
    """One broker in each region."""

    def adapt(self, config) -> None:
        super().adapt(config)
        config["warren:regions"]["east"]["broker"] = {"replicas": 1}

    def deploy(self, code: Path) -> None:
        self.write_stack_file("east", 1)
        warren(code, self.directory, "up", stack="roles")
        shown = warren(code, self.directory, "outputs", "--json", "--show-secrets", stack="roles")
        self.outputs = parse_stack_outputs(json.loads(shown))


def test_reader_gets_exactly_its_backlog_after_an_upgrade_and_a_switchover(tmp_path, monkeypatch):
    monkeypatch.setenv("WARREN_BACKUP_PASSWORD", "of the lab")
    stack, log, bodies = Upgraded(tmp_path), Stream("readings"), make_bodies("m", 1500)
    east, west = StreamRegion(stack, "east"), StreamRegion(stack, "west")
    with contextlib.ExitStack() as exits:
        exits.callback(stack.lab.down)
        old = exits.enter_context(checkout(ROOT, COMMITS["0.9.0"]))
        stack.deploy(old)
        create_volumes(stack)
        with stack.channel("east") as channel:
            channel.queue_declare(log.name, durable=True, arguments=STREAM)
        for start, end in ((0, 500), (500, 1000)):
            log.publish(east, bodies[start:end])
            log.store_after(east, bodies[end - 1])
        log.publish(east, bodies[1000:])
        with publishing_to(stack, "orders", QUORUM) as confirmed:
            wait_for_more({"orders": confirmed}, 20)
            warren(old, tmp_path, "backup", stack="roles")
            stack.deploy(ROOT)
            wait_for_more({"orders": confirmed}, 20)
        assert json.loads(stack.run("backup", "verify", "--json"))["queues"]
        poll_until(lambda: "shop/readings up to" in str(stack.status_now()), stack.status_now)
        stack.switch_over("west")
        assert log.resume(west) == bodies[1000:]
        with stack.channel("west") as channel:
            assert confirmed <= {body for _, _, body in consume_all(channel, "orders")}
