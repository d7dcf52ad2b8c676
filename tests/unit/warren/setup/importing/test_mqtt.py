"""Sessions of MQTT clients stay out of the stack."""

import pytest

from tests.unit.warren.setup.importing.brought_files import Import
from tests.unit.warren.setup.importing.conversion import converted


@pytest.mark.parametrize("others", [(), ("mqtt-enabled_plugins",)])
def test_sessions_do_not_become_objects_of_the_stack(others):
    found = Import("mqtt-sessions.json", *others)
    assert "meter1" not in found.text
    assert [*found.left_out] == ["1 queue of MQTT sessions in vhost 'shop'"]
    assert found.broker["plugins"] == ["rabbitmq_mqtt"]
    assert found.broker["configuration"]["additional"]["mqtt.durable_queue_type"] == "quorum"


def test_only_the_plugins_own_queues_are_left_out():
    names = ("mqtt-subscription-aqos0", "mqtt-will-a", "mqtt-subscription-audit")
    settings, _ = converted(queues=[{"name": name} for name in names])
    assert [*settings.topology.vhosts["/"].queues] == ["mqtt-subscription-audit"]
