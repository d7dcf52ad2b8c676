"""A stack with standby copies gets one warning, which says what to write."""

import pytest

from tests.unit.components.settings.replicated import build_replicating_stack
from warren.components.settings import parse
from warren.components.settings.rules.copies_hooks import list_copies_warnings


@pytest.mark.parametrize(("dr", "default"), [({}, "both"), ({"fence": False}, "exchanges")])
def test_shape_without_replicate_is_told_the_line_that_keeps_its_links(dr, default):
    values = build_replicating_stack(**dr)
    del values["dr"]["replicate"]
    settings = parse(values, "dev")
    [warning] = list_copies_warnings(settings, values)
    assert "dr.replicate: queues" in warning
    assert "docs/replay.md" in warning
    assert warning.endswith(f"dr.replicate: {default}")

    values["dr"]["replicate"] = default
    assert parse(values, "dev").links == settings.links
    [warning] = list_copies_warnings(parse(values, "dev"), values)
    assert "deprecated" in warning
    assert "is not set" not in warning


def test_replicated_stack_gets_no_warning_of_copies():
    values = build_replicating_stack()
    assert list_copies_warnings(parse(values, "dev"), values) == []
