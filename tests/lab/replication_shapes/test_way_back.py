"""A running stack turns the replication off, as docs/stock-rabbitmq.md says."""

from __future__ import annotations

from typing import Any

import pytest

from tests.lab.fenced import running_stack
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import EVERYTHING, USER, Replicated, consume_all
from tests.lab.replication.messages import make_bodies, publish

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

QUEUES = {
    "untyped": {},
    "ranked": {"x-max-priority": 10},
    "lazy": {"x-queue-type": "classic", "x-queue-mode": "lazy"},
}
RELAXED = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration"


class Leaving(Replicated):
    """Two regions of one broker each, after so many steps of the way back."""

    steps = 0

    def adapt(self, config: dict[str, Any]) -> None:
        stock = {"default_queue_type": "classic", "convert_classic_queues": False}
        vhost = stock if self.steps else {}
        users = {USER: {"role": "application", "permissions": {VHOST: EVERYTHING}}}
        config["warren:topology"] = {"vhosts": {VHOST: vhost}, "users": users}
        if self.steps == 2:
            config["warren:dr"]["shape"] = "none"
            del config["warren:dr"]["fence"], config["warren:dr"]["replicate"]
            config["warren:broker"]["configuration"]["additional"] = {RELAXED: True}
            config["warren:accept_loss"] = ["vhost/warren.replication"]


def test_messages_stay_and_applications_declare_as_before_without_the_replication(
    tmp_path, refusals_are_expected
):
    with running_stack(tmp_path, Leaving) as stack:
        for steps in range(3):
            if steps:
                stack.steps = steps
                stack.up("east", 1)
            with stack.channel("east") as channel:
                for name, arguments in QUEUES.items():
                    channel.queue_declare(name, durable=True, arguments=arguments)
                    publish(channel, name, make_bodies(str(steps), 20))

        plugins = stack.ctl("east", "eval", "rabbit_plugins:active().")
        assert "rabbitmq_management" in plugins
        assert "warren_replication" not in plugins
        expected = sorted(body for steps in range(3) for body in make_bodies(str(steps), 20))
        with stack.channel("east") as channel:
            for name in QUEUES:
                assert stack.get("east", "queues", VHOST, name)["type"] == "quorum"
                assert sorted(body for _, _, body in consume_all(channel, name)) == expected
