"""What `down` and the removal of a region say of streams."""

from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.unit.warren.recover.estate import KNOWN
from warren.deploy import removal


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
