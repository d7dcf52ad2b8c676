"""A plugin that the image lacks is not taken for a misspelling of another one."""

import pytest

from tests.unit.warren.setup.importing.brought_files import VALUES, Import


def test_the_delayed_exchange_gets_no_hint_of_another_plugin():
    found = Import("masstransit-redelivery.json")
    assert "did you mean" not in found.report
    assert "Mnesia" in found.left_out["broker.plugins[0]"]


@pytest.mark.parametrize("plugin", ["rabbitmq_lvc_exchange", "rabbitmq_message_timestamp"])
def test_a_community_plugin_gets_no_hint_of_another_plugin(write, plugin):
    report = Import(write({**VALUES, "extraPlugins": plugin})).report
    assert "did you mean" not in report
    assert "an image of your own" in report
