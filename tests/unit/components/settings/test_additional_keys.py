"""Keys of rabbitmq.conf: which are certain to be wrong, by series and release, and which only warn."""

from __future__ import annotations

import pytest
from pydantic import ValidationError

from tests.support.dev_values import dev_with_changes
from warren.components.settings import parse
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.rabbitmq.releases import load_releases
from warren.components.settings.rules.warnings import list_warnings


def broker(image: str, *keys: str) -> Broker:
    version = ".".join(image.partition(":")[2].split("-")[0].split(".")[:2])
    additional = dict.fromkeys(keys, 1)
    return Broker.model_validate(
        {"image": image, "version": version, "configuration": {"additional": additional}}
    )


@pytest.mark.parametrize(
    ("image", "key"),
    [
        ("rabbitmq:4.3", "net_ticktime"),
        ("rabbitmq:4.3", "deprecated_features.permit.transient_nonexcl_queues"),
        ("rabbitmq:4.3", "tcp_listen_options.backlog"),  # from a part that schemas share
        ("rabbitmq:4.3", "max_channels_per_connection"),
        ("rabbitmq:4.4", "policies.max_name_length"),
        # It came with a patch release of 4.0, later than the one that warren knows.
        ("rabbitmq:4.0", "management.delegate_count"),
        ("rabbitmq:4.2", "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration"),
    ],
)
def test_a_key_that_the_series_has_is_accepted(image: str, key: str) -> None:
    assert broker(image, key).warnings == []


@pytest.mark.parametrize(
    ("image", "key"),
    [
        # Of a series whose keys are known.
        ("rabbitmq:4.3", "federation.shutdown.timeout"),
        ("rabbitmq:4.3.5-management", "federation.shutdown.timeout"),
        ("rabbitmq:4.0", "federation.shutdown.timeout"),
        # Of a later series.
        ("rabbitmq:4.3.9", "policies.max_name_length"),
        # A known key, misspelt.
        ("rabbitmq:4.2", "net_tick_time"),
    ],
)
def test_a_key_is_refused_where_it_is_certain_to_be_unknown(image: str, key: str) -> None:
    with pytest.raises(ValidationError, match="has no such key, and would not start"):
        broker(image, key)


@pytest.mark.parametrize(
    ("image", "key"),
    [
        ("rabbitmq:4.1", "federation.shutdown.timeout"),  # 4.1.8 has it
        ("rabbitmq:4.5", "net_tick_time"),
        ("rabbitmq:4.3.99", "policies.max_name_length"),
        ("rabbitmq:4.4.99-management", "net_tick_time"),
    ],
)
def test_a_key_that_a_release_may_have_warns(image: str, key: str) -> None:
    ((loc, text),) = broker(image, key).warnings
    assert loc == ("configuration", "additional", key)
    assert "warren does not know this key" in text


@pytest.mark.parametrize(
    "key",
    [
        "management.listeners.tcp.1",
        "prometheus.listeners.tcp.1",
        "runtime_parameters.global.max_value_size",
    ],
)
def test_a_key_of_4_4_does_not_undo_what_warren_sets(key: str) -> None:
    with pytest.raises(ValidationError, match=r"warren .*sets"):
        broker("rabbitmq:4.4", key)


def test_a_key_of_a_plugin_that_is_off_names_the_plugin() -> None:
    """RabbitMQ starts with it, so it is no error."""
    key = "broker.configuration.additional.auth_ldap.port"
    values = dev_with_changes("broker/configuration/additional", {"auth_ldap.port": 389})
    assert [text for text in list_warnings(parse(values)) if text.startswith(key)] == [
        f"{key}: has no effect, since the plugin rabbitmq_auth_backend_ldap is off; add it to "
        "broker.plugins, or remove the key"
    ]
    # What an enabled plugin needs is on too.
    key = "management_agent.filter_aggregated_queue_metrics_pattern"
    assert broker("rabbitmq:4.3", key).warnings == []


def test_region_specific_key_warns_at_its_path() -> None:
    additional = {"mqtt.prefetch": 5}
    values = dev_with_changes("regions/east/broker", {"configuration": {"additional": additional}})
    (told,) = [text for text in list_warnings(parse(values)) if "mqtt" in text]
    assert told.startswith(
        "regions.east.broker.configuration.additional.mqtt.prefetch: has no effect"
    )


def test_release_schema_lists_plugin_dependencies() -> None:
    newest = load_releases()[-1]
    assert newest.plugins["rabbitmq_web_mqtt"] == {"rabbitmq_mqtt"}
    assert "rabbitmq_web_dispatch" in newest.with_dependencies(["rabbitmq_top"])
