"""What `down` and the removal of a region say of its messages."""

import re
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.unit.warren.recover.estate import KNOWN
from warren.deploy import removal
from warren.errors import WarrenError


@pytest.mark.parametrize(("offsets", "said"), [(5, "5"), (0, "unknown"), (2 * 10**10, "unknown")])
def test_down_counts_a_streams_messages_and_not_its_jump(monkeypatch, offsets, said):
    def list_streams(path):
        """RabbitMQ 4.3.6 gives a stream's length only with the statistics."""
        stream = {"vhost": "shop", "name": "log", "type": "stream", "state": "running"}
        return [stream if "disable_stats" in path else stream | {"messages": offsets}]

    region = SimpleNamespace(management=lambda: nullcontext(SimpleNamespace(get=list_streams)))
    monkeypatch.setattr(removal, "LiveRegion", lambda *_: region)
    outputs = replace(KNOWN, regions={"east": KNOWN.regions["east"]})
    assert list(removal.describe_held_messages(outputs, Path())) == [f"east: shop/log ({said})"]


def test_region_is_not_removed_with_messages_that_only_warrens_queues_have(monkeypatch):
    held = ["warren.copy.west.orders", "warren.leftovers.work", "warren.tee.west.shovel:one"]
    queues = [
        {"vhost": "shop", "name": name, "type": "quorum", "state": "running", "messages": 5}
        for name in (*held, "warren.heartbeats")
    ]
    management = SimpleNamespace(get=lambda _: queues)
    region = SimpleNamespace(management=lambda: nullcontext(management))
    monkeypatch.setattr(removal, "LiveRegion", lambda *_: region)
    with pytest.raises(WarrenError) as refusal:
        removal.refuse_region_loss(KNOWN, ["east"], "prod", Path())
    assert re.findall(r"shop/(\S+) \(5\)", refusal.value.message) == held
