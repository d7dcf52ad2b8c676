"""Which plugins brokers may have, by their image, and which protocols fencing works with."""

from __future__ import annotations

from typing import Any

import pytest
from pydantic import ValidationError

from tests.support.dev_values import collect_errors, stack_with_shape
from warren.components.settings.models.broker.broker import (
    Broker,
    enabled_plugins,
    enabled_protocol_ports,
)


def broker(*plugins: str, **settings: Any) -> Broker:
    return Broker.model_validate({"plugins": plugins, **settings})


def test_plugins_are_added_to_those_that_are_always_on() -> None:
    assert enabled_plugins(broker("rabbitmq_top", "rabbitmq_shovel")) == enabled_plugins(
        broker()
    ) | {"rabbitmq_top"}


@pytest.mark.parametrize(
    "image",
    [
        "rabbitmq:4.3-management",
        "docker.io/library/rabbitmq:4.3.5",
        "registry.example.com:5000/library/rabbitmq:4.3",
        "rabbitmq@sha256:" + 64 * "a",
    ],
)
def test_the_official_image_has_its_own_plugins_only(image: str) -> None:
    with pytest.raises(ValidationError, match="did you mean 'rabbitmq_mqtt'"):
        broker("rabbitmq_mqt", image=image)
    with pytest.raises(ValidationError, match=r"not in the image .* see docs/rabbitmq.md"):
        broker("acme_audit", image=image)


def test_another_image_may_have_any_plugin() -> None:
    image = "registry.example.com/team/rabbitmq:4.3"
    delayed = broker("rabbitmq_delayed_message_exchange", image=image)
    assert "rabbitmq_delayed_message_exchange" in enabled_plugins(delayed)
    assert delayed.warnings == []
    (warning,) = broker("rabbitmq_stomb", image=image).warnings
    assert warning[0] == ("plugins", 0)
    assert "did you mean 'rabbitmq_stomp'" in warning[1]


@pytest.mark.parametrize(
    ("plugin", "found"),
    [
        ("rabbitmq_mqtt", {"mqtts": 8883}),
        # They need others, which RabbitMQ enables with them.
        ("rabbitmq_web_mqtt", {"mqtts": 8883, "web-mqtt": 15676}),
        ("rabbitmq_stream_management", {"streams": 5551}),
        ("rabbitmq_web_stomp", {"stomps": 61614, "web-stomp": 15673}),
        ("rabbitmq_top", {}),
    ],
)
def test_plugin_enables_its_protocol_ports(plugin: str, found: dict[str, int]) -> None:
    assert enabled_protocol_ports(broker(plugin)) == found


def test_mqtt_max_connections_is_reserved_with_fencing() -> None:
    values = stack_with_shape()
    values["broker"]["plugins"] = ["rabbitmq_mqtt"]
    values["broker"]["configuration"]["additional"] = {"mqtt.max_connections": 1000}
    assert any(
        "mqtt.max_connections: fencing sets this key" in line for line in collect_errors(values)
    )
