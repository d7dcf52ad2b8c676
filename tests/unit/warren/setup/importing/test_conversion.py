"""An imported RabbitMQ behaves as it did, or the report says how it differs."""

import copy
import json
from contextlib import suppress

import pytest

from benchmarks.importing import generate_definitions
from tests.unit.warren.setup.importing.command import FILES
from tests.unit.warren.setup.importing.conversion import QUEUE, converted
from warren.components.settings.rules.topology import PERMIT
from warren.errors import WarrenError
from warren.project import yaml_file, yaml_values
from warren.setup.importing import files, standby
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource

ROUTED = {"queues": [QUEUE], "bindings": [{"source": "amq.topic", "destination": "work"}]}
HTTP_LOGIN = "auth_backends.1 = http\nauth_http.user_path = https://192.0.2.1/user"


def policy(name, priority, definition, applied="all"):
    found = {"name": name, "pattern": "", "priority": priority, "definition": definition}
    return found | {"apply-to": applied}


@pytest.mark.parametrize(
    ("policies", "effective"),
    [
        ([policy("ttl", 0, {"message-ttl": 5}), policy("ha", 1, {"ha-mode": "all"})], {}),
        ([policy("a", 0, {"message-ttl": 1}), policy("b", 0, {"expires": 2})], {"expires": 2}),
        ([policy("a", -5, {"message-ttl": 1}, "classic_queues")], {"message-ttl": 1}),
    ],
)
def test_a_converted_queue_keeps_the_policy_that_applied(policies, effective):
    found = converted(**ROUTED, policies=policies)[0].topology.vhosts["/"].policies
    winner = max(found.values(), key=lambda item: item.priority)
    assert winner.definition == effective | {"delivery-limit": -1}
    assert found[policies[0]["name"]].definition == policies[0]["definition"]


@pytest.mark.parametrize(("version", "lifted"), [("3.13.7", True), ("4.1.0", False)])
def test_quorum_queues_keep_their_delivery_limit(version, lifted):
    settings, _ = converted(rabbit_version=version, queues=[QUEUE | {"type": "quorum"}])
    assert bool(settings.topology.vhosts["/"].policies) == lifted


def test_unusual_but_valid_definitions_are_imported():
    cap = {"name": "cap", "component": "operator_policy", "value": policy("", 0, {"max-length": 9})}
    settings, report = converted(
        original_vhost_name="shop",
        exchanges=[{"name": "amq.topic", "type": "topic"}, {"name": "any", "type": "x-random"}],
        queues=[
            QUEUE,
            {"name": "t", "durable": False, "arguments": {"x-dead-letter-exchange": "x"}},
        ],
        bindings=[*ROUTED["bindings"], {"source": "any", "destination": "work", "arguments": []}],
        parameters=[cap],
        users=[{"name": "admin", "password": "p"}, {"name": "ops", "tags": "monitoring"}],
        permissions=[{"user": "admin", "read": ".*"}],
    )
    assert "Left out" not in report
    assert set(settings.topology.vhosts["shop"].exchanges) == {"any", "x"}
    assert set(settings.topology.users) == {"imported-admin", "ops"}
    assert settings.broker.plugins == ["rabbitmq_random_exchange"]
    assert settings.broker.configuration.additional[PERMIT] is True
    assert [link.kind for link in settings.links] == ["replication"] * 2


def test_no_default_replaces_what_is_refused_and_all_is_reported():
    settings, report = converted(
        exchanges=[{"name": "last", "type": "x-lvc"}],
        queues=[QUEUE | {"type": "stream"}, QUEUE],
        bindings=[
            {"source": "last", "destination": "work"},
            {"source": "amq.topic", "destination": "work", "routing_key": "k" * 300},
        ],
        permissions=[{"user": "gone\x1b"}],
        qeues=[QUEUE],
    )
    vhost = settings.topology.vhosts["/"]
    assert (vhost.exchanges, vhost.bindings) == ({}, [])
    for name in (
        "last: type",
        "from 'last'",
        "from 'amq.topic'",
        "gone\\x1b",
        "qeues",
        "first 'work'",
    ):
        assert name in report.partition("Left out")[2]


def test_rabbitmq_conf_keys_are_converted_to_their_settings():
    settings, report = converted(
        "default_user = app\ndefault_pass = x\ndefault_permissions.read = ^a\nheartbeat = $(BEAT)\n"
        "disk_free_limit.relative = 1.5\nvm_memory_high_watermark.absolute = 2GiB\n"
        "mqtt.subscription_ttl = 60000\nauth_backends.1 = cache\nauth_cache.cached_backend = http\n"
        "auth_http.user_path = https://192.0.2.1/user\nauth_http.ssl_options.cacertfile = /ca\n"
        "auth_backends.2.authn = ldap",
        **ROUTED,
    )
    conf, logins = settings.broker.configuration, settings.broker.authentication
    assert (conf.disk_free_limit, conf.vm_memory_high_watermark) == ("6144Mi", 0.625)
    assert conf.additional["mqtt.max_session_expiry_interval_seconds"] == 60
    assert (logins.backends, logins.servers, logins.ports) == (["http"], ["192.0.2.1/32"], [443])
    assert settings.topology.users["app"].permissions["/"].read == "^a"
    assert all(key in report for key in ("heartbeat", "cacertfile", "2.authn"))
    assert settings.dr.replicates_queues


@pytest.mark.parametrize(
    "limit", [(yaml_values, "MAX_VALUES"), (yaml_file, "MAX_BYTES"), (standby, "MAX_OBJECT_BYTES")]
)
def test_a_topology_that_no_stack_can_hold_is_refused(limit, monkeypatch):
    monkeypatch.setattr(*limit, 100)
    with pytest.raises(WarrenError, match=r"20 .*queues.* a stack of its own"):
        converted(**generate_definitions(20))


@pytest.mark.parametrize("value", [None, 7, "(", [[1]], {"a": {}}], ids=repr)
def test_any_value_anywhere_gives_settings_or_a_sentence(value):
    whole = json.loads((FILES / "definitions-3.13.json").read_text("utf-8"))
    for section, items in list(whole.items())[1:]:
        number = min(1, len(items) - 1)
        for key in items[number]:
            document = copy.deepcopy(whole)
            document[section][number][key] = value
            with suppress(WarrenError):
                converted(**document)


def test_lists_of_kubectl_and_enabled_plugins_are_read(tmp_path):
    queue = {"apiVersion": "rabbitmq.com/v1beta1", "kind": "Queue", "spec": QUEUE}
    source = ImportSource()
    for text in (
        json.dumps({"kind": "List", "items": [queue]}),
        "[rabbitmq_mqtt,\n rabbitmq_top].\n",
    ):
        (tmp_path / "file").write_text(text)
        files.read_file(tmp_path / "file", source, Notes())
    assert source.definitions["queues"][0]["name"] == "work"
    assert source.plugins == ["rabbitmq_mqtt", "rabbitmq_top"]
