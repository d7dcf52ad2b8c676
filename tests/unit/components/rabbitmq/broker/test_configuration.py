"""rabbitmq.conf: TLS only, keys by version, and nothing of ours overridden."""

import pytest

from warren.components.rabbitmq.broker.configuration import (
    FAILURE_DETECTION,
    memory_for_rabbitmq,
    render_inter_node_tls,
    render_rabbitmq_conf,
)
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.broker.pod import build_broker_environment
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.rabbitmq.releases import load_releases
from warren.components.settings.values import parse_major_minor


def conf(**settings):
    # Image and series are one: another series takes another image.
    image = f"rabbitmq:{settings.get('version', '4.3')}-management"
    broker = Broker.model_validate({"image": image, **settings})
    text = render_rabbitmq_conf(broker, BrokerNames("rabbitmq"), "c")
    return dict(line.split(" = ", 1) for line in text.splitlines())


def test_a_silent_broker_is_given_up_soon_unless_the_stack_says_otherwise_or_may_have_mnesia():
    assert conf()["net_ticktime"] == "5"
    assert conf(configuration={"additional": {"net_ticktime": 30}})["net_ticktime"] == "30"
    assert not FAILURE_DETECTION.keys() & conf(version="4.2").keys()


def test_only_cli_tools_wait_longer_than_erlang_does_for_a_lost_broker():
    variables = build_broker_environment(Broker(), BrokerNames("rabbitmq"))
    patient = [item.name for item in variables if "net_setuptime" in (item.value or "")]
    assert patient == ["RABBITMQ_CTL_ERL_ARGS"]


def test_clients_and_nodes_use_only_verified_tls() -> None:
    keys = conf()
    assert keys["listeners.tcp"] == "none"
    assert not [key for key in keys if key.startswith(("management.tcp", "prometheus.tcp"))]
    assert keys["ssl_options.verify"] == "verify_peer"
    assert "tlsv1.1" not in keys.values()
    assert render_inter_node_tls().count("{verify,verify_peer}") == 2
    assert "{fail_if_no_peer_cert,true}" in render_inter_node_tls()


@pytest.mark.parametrize(
    ("version", "discovery", "partitions"),
    [("4.0", True, True), ("4.1", False, True), ("4.2", False, True), ("4.3", False, False)],
)
def test_config_keys_match_the_rabbitmq_series(
    version: str, discovery: bool, partitions: bool
) -> None:
    keys = conf(version=version)
    assert ("cluster_formation.k8s.host" in keys) is discovery
    assert ("cluster_partition_handling" in keys) is partitions


def test_queues_grow_to_three_members_where_brokers_join_by_themselves() -> None:
    prefix = "quorum_queue.continuous_membership_reconciliation."
    assert not [key for key in conf() if key.startswith(prefix)]
    found = conf(autoscaling={"max_replicas": 5})
    grown = {key.removeprefix(prefix): x for key, x in found.items() if key.startswith(prefix)}
    assert grown == {"enabled": "true", "target_group_size": "3", "auto_remove": "false"}


def test_rabbitmq_counts_on_less_than_the_pod_has() -> None:
    gib = 2**30
    assert memory_for_rabbitmq("4Gi") == 4 * gib - 4 * gib // 5
    assert memory_for_rabbitmq("64Gi") == 62 * gib


@pytest.mark.parametrize(
    ("key", "value", "said"),
    [
        # What opens what is closed.
        ("management.tcp.port", 15672, "management.tcp.port"),
        ("prometheus.tcp.port", 15692, "prometheus.tcp.port"),
        ("listeners.tcp.1", 5672, "listeners.tcp.1"),
        ("ssl_options.versions.3", "tlsv1.1", "ssl_options.versions.3"),
        ("auth_mechanisms.3", "ANONYMOUS", "auth_mechanisms.3"),
        ("mqtt.x", "1\nlisteners.tcp.default = 5672", "mqtt.x"),
        ("management.listener.port", 15672, "management.listener.port"),  # an older name
        ("loopback_users.guest", False, "loopback_users.guest"),
        ("default_user", "guest", "default_user"),
        ("auth_backends.1", "rabbit_auth_backend_dummy", "auth_backends.1"),
        # Ports that the network policies open between brokers.
        ("distribution.listener.port_range.min", 30000, "warren sets"),
        ("stream.replication.port_range.max", 7000, "warren sets"),
        # Data beside the volume.
        ("raft.data_dir", "/tmp/raft", "volume"),  # noqa: S108
        ("stream.data_dir", "/tmp/stream", "volume"),  # noqa: S108
        # What asks the brokers would be refused, or find nothing.
        ("proxy_protocol", True, "remove the key"),
        ("management.path_prefix", "/rabbit", "remove the key"),
        ("management.disable_basic_auth", True, "remove the key"),
        ("prometheus.authentication.enabled", True, "remove the key"),
        # And every key that is rendered.
        *(
            (key, "x", "warren sets|for each vhost")
            for key in {**conf(), **conf(version="4.0")}
            if key not in FAILURE_DETECTION
        ),
    ],
)
def test_additional_keys_cannot_override_managed_ones(key, value, said):
    with pytest.raises(ValueError, match=said) as caught:
        Broker.model_validate({"configuration": {"additional": {key: value}}})
    assert key in str(caught.value)


@pytest.mark.parametrize("version", ["4.0", "4.3"])
def test_rabbitmq_has_every_key_that_is_set(version: str) -> None:
    (release,) = [
        found for found in load_releases() if found.version[:2] == parse_major_minor(version)
    ]
    for settings in ({}, {"autoscaling": {"max_replicas": 5}}):
        keys = conf(version=version, configuration={"log_format": "json"}, **settings)
        assert [key for key in keys if release.find_key(key) is None] == []


def test_json_log_format_is_rendered() -> None:
    assert "log.console.formatter" not in conf()
    assert conf(configuration={"log_format": "json"})["log.console.formatter"] == "json"
    details = {
        "log.console.formatter": "json",
        "log.console.formatter.json.field_map": "verbosity:v time msg domain file line pid level:-",
        "log.console.formatter.time_format": "epoch_usecs",
        "log.connection.level": "warning",
    }
    assert details.items() <= conf(configuration={"additional": details}).items()


def test_additional_keys_are_rendered() -> None:
    assert conf(configuration={"additional": {"mqtt.prefetch": 10}})["mqtt.prefetch"] == "10"
