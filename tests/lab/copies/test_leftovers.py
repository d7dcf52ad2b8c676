"""What a region holds that was primary: looked at, quarantined, brought back, thrown away."""

from __future__ import annotations

import contextlib
import json
import time
from typing import Any

import pika
import pytest

from tests.lab.conftest import warren
from tests.lab.copies.estate import Copied
from tests.lab.fenced import ARGUMENTS
from tests.lab.kube import run_in_broker
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
LEFT, DONE = 200, 150
"""Messages that the old primary has left over, and those that somebody settles after all."""


def test_leftovers_are_quarantined_brought_back_and_discarded(stack: Copied) -> None:
    def leftovers(*more: str) -> dict[str, Any]:
        arguments = ("leftovers", "--in", "east", "--json", *more, *ARGUMENTS)
        done = warren(*arguments, cwd=stack.directory)
        assert done.returncode == 0, done.stderr[-3000:]
        return dict(json.loads(done.stdout))

    def held() -> tuple[int, int]:
        (queue,) = leftovers()["queues"]
        return queue["messages"], queue["aside"]

    sent = {f"left-{number}": _sent(f"left-{number}", number) for number in range(LEFT)}
    poll_until(lambda: stack.takes("east"))
    with contextlib.closing(stack.connect("east", "consumer")) as connection:
        connection.channel().queue_purge(QUEUE)
    with contextlib.closing(stack.connect("east", "producer")) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for number, (name, properties) in enumerate(sent.items()):
            channel.basic_publish(EXCHANGE, f"left.{number}", name.encode(), properties)
    asked = ("leftovers", "--in", "east", "--set-aside", "--yes", *ARGUMENTS)
    refused = warren(*asked, cwd=stack.directory)
    assert refused.returncode == 1
    assert "east is open to applications" in refused.stderr
    stack.up("west", stack.fence("east")["epoch"] + 1)
    poll_until(lambda: not stack.fence("east")["reachable"])
    poll_until(lambda: held() == (LEFT, 0), held)

    began = time.monotonic()
    (quarantined,) = leftovers("--set-aside", "--yes")["results"]
    print(f"{LEFT} quarantined in {time.monotonic() - began:.1f} s")
    assert (quarantined["left"], quarantined["arrived"], quarantined["remaining"]) == (
        LEFT,
        LEFT,
        0,
    )
    assert held() == (0, LEFT)
    shown = leftovers("--show", "3")["messages"][f"{VHOST}/{QUEUE}"]
    assert [(item["message_id"], item["routing_key"]) for item in shown] == [
        (f"left-{number}", f"left.{number}") for number in range(3)
    ]
    # Nothing of it is drift, nor takes an `up` it away.
    stack.up("west", stack.fence("east")["epoch"], copies=[{"vhost": VHOST, "max_age": "26h"}])
    assert stack.status_now()["verdict"] == "healthy"
    assert held() == (0, LEFT)

    (back,) = leftovers("--bring-back", "--yes")["results"]
    assert (back["left"], back["arrived"], back["remaining"]) == (LEFT, LEFT, 0)
    with contextlib.closing(stack.connect("east", "reader")) as connection:
        channel = connection.channel()
        seen: dict[str, Any] = {}
        for method, properties, body in channel.consume(QUEUE, inactivity_timeout=5):
            if method is None or body is None:
                break
            name = body.decode()
            assert name not in seen
            seen[name] = method
            assert _own(properties) == _own(sent[name])
            assert method.routing_key == f"left.{name.partition('-')[2]}"
            if len(seen) == LEFT:
                break
        assert set(seen) == set(sent)
        for method in list(seen.values())[:DONE]:
            channel.basic_ack(method.delivery_tag)
    poll_until(lambda: held() == (LEFT - DONE, 0))
    leftovers("--set-aside", "--yes", "--queue", f"{VHOST}/{QUEUE}")
    assert leftovers("--discard", "--yes")["results"] == [
        {"name": f"{VHOST}/{QUEUE}", "discarded": LEFT - DONE}
    ]
    assert held() == (0, 0)
    rest = run_in_broker(
        stack, "east", "rabbitmqctl", "-q", "list_queues", "--vhost", VHOST, "name"
    )
    assert "warren.leftovers" not in rest


def _sent(name: str, number: int) -> pika.BasicProperties:
    return pika.BasicProperties(
        content_type="text/plain",
        headers={"number": number, "of": {"a": ["list"]}, "CC": ["other"]},
        delivery_mode=2,
        correlation_id="correlation",
        reply_to="reply",
        message_id=name,
        timestamp=1_700_000_000,
        type="leftover",
        user_id="producer",
        app_id="app",
    )


def _own(properties: Any) -> dict[str, Any]:
    """Without RabbitMQ's own count of deliveries, which messages that were shown have."""
    found = {key: value for key, value in vars(properties).items() if value is not None}
    own = {key: value for key, value in found["headers"].items() if not key.startswith("x-")}
    return found | {"headers": own}
