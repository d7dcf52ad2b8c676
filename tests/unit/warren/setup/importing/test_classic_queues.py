"""What `init` and `import` do for applications that were written for classic queues."""

import json

import pytest

from tests.unit.warren.setup.importing.brought_files import OLD_SERIES, Import
from tests.unit.warren.setup.importing.conversion import ONE_REGION, TARGET
from warren.setup.importing import standby

CONVERTED = {"type": "quorum", "converted": True}
DELAY = {
    "x-message-ttl": 60000,
    "x-expires": 70000,
    "x-dead-letter-exchange": "mail",
    "x-dead-letter-routing-key": "",
}
SAMPLES = [
    ("delay-queue-that-expires.json", "delay_mail__60000_delay", DELAY, {"arguments": DELAY}),
    ("export-4.1-priority.json", "reports", {"x-max-priority": 5}, {"max_priority": 5}),
    (
        "master-locator.json",
        "orders.urgent",
        {"x-queue-master-locator": "client-local", "x-max-priority": 5},
        {"max_priority": 5},
    ),
    ("one-lazy-queue.json", "archive", {"x-queue-mode": "lazy"}, {}),
]
"""A file, one of its queues, that queue's arguments, and its settings when it is converted."""


@pytest.fixture
def import_vhost(tmp_path):
    def import_vhost(target, arguments=None, **document):
        document["queues"] = [{"name": "work", "arguments": arguments}]
        (tmp_path / "export.json").write_text(json.dumps(document))
        return Import(tmp_path / "export.json", target=target).vhosts["/"]

    return import_vhost


def make_policy(name, definition, priority=0, applied="all"):
    return {
        "name": name,
        "pattern": name,
        "priority": priority,
        "definition": definition,
        "apply-to": applied,
    }


@pytest.mark.parametrize(("file", "name", "_arguments", "settings"), SAMPLES)
def test_with_the_plugin_classic_queues_are_converted(file, name, _arguments, settings):
    found = Import(file)
    vhost = found.vhosts["shop"]
    assert vhost["queues"][name] == CONVERTED | settings
    assert not vhost.keys() & {"convert_classic_queues", "default_queue_type"}
    assert "even if they ask for classic" in found.report
    assert "No standby gets" not in found.protection


@pytest.mark.parametrize("target", [ONE_REGION, OLD_SERIES])
@pytest.mark.parametrize(("file", "name", "arguments", "_settings"), SAMPLES)
def test_without_the_plugin_special_queues_stay_classic(file, name, arguments, _settings, target):
    vhost = Import(file, target=target).vhosts["shop"]
    assert vhost["queues"][name] == {"type": "classic", "arguments": arguments}
    assert vhost["default_queue_type"] == "classic"


def test_nothing_is_converted_if_the_topology_prevents_replication(monkeypatch):
    monkeypatch.setattr(standby, "find_replication_obstacles", lambda *_: ["a cause"])
    found = Import("one-lazy-queue.json", "federated-dr.json")
    assert (list(found.values["regions"]), found.values["dr"]) == (["east"], {"primary": "east"})
    assert "dr: no standby in west: a cause" in found.report
    assert found.vhosts["shop"]["queues"]["archive"]["type"] == "classic"
    assert "even if they ask for classic" not in found.report + found.text
    assert "write ca unless" in found.report


EXPIRES = make_policy("work", {"expires": 1000})


@pytest.mark.parametrize(
    ("target", "document", "kind"),
    [
        (ONE_REGION, {"policies": [EXPIRES]}, "classic"),
        (ONE_REGION, {"policies": [make_policy("w", {"max-length": 1}, 1), EXPIRES]}, "quorum"),
        (
            ONE_REGION,
            {"parameters": [{"name": "p", "component": "operator_policy", "value": EXPIRES}]},
            "classic",
        ),
        (TARGET, {"policies": [EXPIRES]}, "quorum"),
        (TARGET, {"policies": [make_policy("w", {"overflow": "reject-publish-dlx"})]}, "classic"),
        (TARGET, {"arguments": {"x-overflow": "reject-publish-dlx"}}, "classic"),
        (
            TARGET,
            {
                "exchanges": [{"name": "x", "type": "x-local-random"}],
                "bindings": [{"source": "x", "destination": "work"}],
            },
            "classic",
        ),
    ],
)
def test_a_queue_stays_classic_only_if_it_would_behave_differently(
    import_vhost, target, document, kind
):
    assert import_vhost(target, **document)["queues"]["work"]["type"] == kind


def test_a_policy_for_classic_queues_reaches_those_that_are_converted_later(import_vhost):
    vhost = import_vhost(
        TARGET, policies=[make_policy("later", {"max-length": 1}, 0, "classic_queues")]
    )
    assert vhost["policies"]["later (quorum)"]["definition"]["max-length"] == 1


def test_an_exported_converted_queue_is_imported_as_its_application_declares_it(import_vhost):
    arguments = {
        "x-queue-type": "quorum",
        "x-warren-converted": True,
        "x-delivery-limit": -1,
        "x-warren-max-priority": 9,
    }
    vhosts = [{"name": "/", "default_queue_type": "quorum"}]
    assert import_vhost(TARGET, arguments)["queues"]["work"] == CONVERTED | {"max_priority": 9}
    alone = import_vhost(ONE_REGION, arguments, vhosts=vhosts)
    assert alone["queues"]["work"] == {"type": "classic", "arguments": {"x-max-priority": 9}}
    assert alone["default_queue_type"] == "classic"


def test_a_quorum_default_of_the_export_is_kept(import_vhost):
    vhosts = [{"name": "/", "default_queue_type": "quorum"}]
    assert import_vhost(ONE_REGION, vhosts=vhosts)["default_queue_type"] == "quorum"
