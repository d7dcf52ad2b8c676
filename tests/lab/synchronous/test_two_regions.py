"""Two regions without a third voter, whose synchronous queue refuses without a standby."""

from __future__ import annotations

import pika
import pytest

from tests.lab.conftest import warren
from tests.lab.fenced import ARGUMENTS, Roles, running_stack
from tests.lab.messaging import VHOST
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

SETTING = {"queues": [{"vhost": VHOST}], "without_standby": "refuse", "timeout": "10s"}


def test_a_promoted_standby_refuses_until_the_stack_lets_it_go_on(tmp_path, refusals_are_expected):
    with running_stack(tmp_path, Roles, synchronous=SETTING) as stack:
        stack.publish_to("east", 20)
        stack.lab.cut("east")
        poll_until(lambda: not stack.hears("west", "east"))
        command = ("failover", "--to", "west", "--lost", "east", *ARGUMENTS)
        dry_run, done = (warren(*command, flag, cwd=tmp_path) for flag in ("--dry-run", "--yes"))
        print(dry_run.stdout, done.stdout, done.stderr)
        assert "Lost of synchronous queues: nothing" in dry_run.stdout
        assert "Synchronous queues lost nothing" in done.stdout
        assert stack.replica("west", "east")["restored"] == 20
        with pytest.raises(pika.exceptions.NackError):
            stack.publish_to("west", 1)

        going_on = {**SETTING, "without_standby": "continue"}
        stack.up("west", 2, lost=["east"], synchronous=going_on)
        poll_until(lambda: stack.takes("west"))
        stack.lab.heal("east")
        stack.up("west", 2, synchronous=SETTING)
        poll_until(lambda: stack.status_now()["failover"]["east"]["synchronous"], stack.status_now)
