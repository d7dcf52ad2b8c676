"""A replicated stack hears nothing of the standby copies."""

import pytest

from tests.support.words import COPY_WORDS
from warren.components.prometheus.dashboards import list_dashboards


@pytest.mark.parametrize("kind", ["replication", "copy"])
def test_only_dashboards_of_a_stack_with_copies_show_them(kind: str) -> None:
    panels = [panel for item in list_dashboards(frozenset([kind])) for panel in item.panels()]
    text = " ".join(f"{panel.title} {panel.description} {panel.no_data_text}" for panel in panels)
    assert bool(COPY_WORDS.search(text)) is (kind == "copy")
