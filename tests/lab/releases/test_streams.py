"""Streams that a release has written keep their readers through the upgrade and a switchover."""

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
from tests.lab.replication.tariffs import read_tariff, retain_tariff
from tests.lab.waiting import poll_until
from tests.releases import BASELINE, COMMITS
from tests.support.series import fit_to_series
from tests.support.stream_client import Stream
from warren.clients.stack.queues import SMALLEST_JUMP
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.images import DEBIAN_SERIES
from warren.plan.comparison.versions import checkout

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


class Upgraded(Replicated):
    """One broker in each region."""

    def adapt(self, config) -> None:
        super().adapt(fit_to_series(config, DEBIAN_SERIES))
        config["warren:regions"]["east"]["broker"] = {"replicas": 1}

    def deploy(self, code: Path, epoch=1) -> None:
        self.write_stack_file("east", epoch)
        warren(code, self.directory, "up", stack="roles")
        shown = warren(code, self.directory, "outputs", "--json", "--show-secrets", stack="roles")
        # Today's commands refuse an older release's outputs, of which the test needs only the logins.
        self.outputs = parse_stack_outputs(json.loads(shown) | {"version": BASELINE})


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
            stack.deploy(exits.enter_context(checkout(ROOT, COMMITS[BASELINE])))
            stack.deploy(ROOT)
            wait_for_more({"orders": confirmed}, 20)
        assert json.loads(stack.run("backup", "verify", "--json"))["queues"]
        poll_until(lambda: "shop/readings up to" in str(stack.status_now()), stack.status_now)
        stack.switch_over("west")
        assert log.resume(west) == bodies[1000:]
        with stack.channel("west") as channel:
            assert confirmed <= {body for _, _, body in consume_all(channel, "orders")}


def test_jumped_offsets_and_retained_messages_survive_an_upgrade_and_a_switchover(
    tmp_path, monkeypatch
):
    monkeypatch.setenv("WARREN_BACKUP_PASSWORD", "of the lab")
    stack, log = Upgraded(tmp_path), Stream("readings")
    east, west = StreamRegion(stack, "east"), StreamRegion(stack, "west")
    with contextlib.ExitStack() as exits:
        exits.callback(stack.lab.down)
        stack.deploy(exits.enter_context(checkout(ROOT, COMMITS["0.10.0"])))
        with stack.channel("east") as channel:
            channel.queue_declare(log.name, durable=True, arguments=STREAM)
        log.publish(east, make_bodies("before", 100))
        stack.wait_until_replicated("west", "east")
        # Until the next deployment, the project runs the release's commands.
        stack.lose("east", "west")
        log.publish(west, [b"jumped"])
        stack.lab.heal("east")
        stack.switch_over("east", "failback")
        remembered, body = log.read(east)[-1]
        assert (body, remembered // SMALLEST_JUMP) == (b"jumped", 2)
        log.store_after(east, body)
        with publishing_to(stack, log.name, STREAM) as confirmed:
            wait_for_more({log.name: confirmed}, 20)
            stack.deploy(exits.enter_context(checkout(ROOT, COMMITS[BASELINE])), epoch=3)
            retain_tariff(stack, "east", b"31")
            poll_until(lambda: read_tariff(stack, "east") == [b"31"])
            stack.deploy(ROOT, epoch=3)
            wait_for_more({log.name: confirmed}, 20)
        in_east = log.read(east, remembered)
        assert confirmed <= {body for _, body in in_east}
        stack.switch_over("west")
        log.publish(west, [b"new"])
        *copied, (offset, body) = log.read(west, remembered)
        assert (copied, body) == (in_east, b"new")
        assert offset // SMALLEST_JUMP == 2, "the stream has jumped again"
        assert log.resume(west) == log.read_bodies(west, remembered)
        assert read_tariff(stack, "west") == [b"31"]
