"""A broker with an imported topology exports the original definitions, but for the reported changes."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.lab.definitions import Broker
from tests.lab.messaging import Estate
from tests.support.random_settings import PREFIX
from warren.components.settings import parse
from warren.components.settings.models.topology.permissions import ALL_BUT_LINK_OBJECTS
from warren.components.shared.json_types import JsonObject
from warren.components.topology import LinkDefinitions, build_definitions
from warren.setup.importing.convert import convert_to_stack
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource
from warren.setup.new_project.contexts import KubeContext
from warren.setup.new_project.stack import NewStackOptions

pytestmark = pytest.mark.lab


FILE = Path(__file__).parents[2] / "unit/warren/setup/importing/files/definitions-3.13.json"
VHOST, TILL, REPORT = (f"{PREFIX}-{name}" for name in ("shop", "till", "report"))


def import_definitions(original: JsonObject) -> JsonObject:
    """The definitions that the topology job gives the brokers of the imported stack."""
    source = ImportSource()
    source.add_definitions(original)
    result = convert_to_stack(
        source, NewStackOptions({"east": KubeContext("east")}, "rabbit.test"), "dev", Notes()
    )
    topology = parse(result.values, "dev").topology
    passwords = dict.fromkeys(topology.users, "of-a-scratch-user")
    hashes = {name: secret.value for name, secret in result.secrets.items()}
    return dict(
        build_definitions(topology, topology.users, passwords, LinkDefinitions(), hashes=hashes)
    )


def normalize_document(document: JsonObject) -> dict[tuple[str, str], JsonObject]:
    """The test's objects by section and name, with one spelling of what means the same."""
    found: dict[tuple[str, str], JsonObject] = {}
    for section, items in json.loads(json.dumps(document)).items():
        for item in items if isinstance(items, list) else ():
            if item.get("vhost", item.get("name")) not in (VHOST, TILL, REPORT):
                continue
            name = item.get("name") or item.get("user") or f"{item['source']}>{item['destination']}"
            # A vhost's limits are among the parameters too.
            found[section, name] = {} if section == "vhosts" else item
            if section == "queues":
                item["type"] = item["arguments"].pop("x-queue-type", item.get("type", "classic"))
            elif section == "exchanges":
                item.setdefault("internal", False)
            elif section == "permissions":
                item |= {key: item[key] or "^$" for key in ("configure", "write", "read")}
            elif section == "users" or item.get("component") == "vhost-limits":
                key = "limits" if section == "users" else "value"
                item[key] = {limit: most for limit, most in item[key].items() if most != -1}
            if isinstance(item.get("tags"), str):
                item["tags"] = list(filter(None, item["tags"].split(",")))
    return found


def test_the_broker_exports_the_original_definitions(estate: Estate) -> None:
    text = FILE.read_text("utf-8")
    for name in ("shop", "till", "report"):
        text = text.replace(f'"{name}"', f'"{PREFIX}-{name}"')
    with Broker(estate, "east").scratch() as broker:
        done = broker.take(import_definitions(json.loads(text)))
        assert done.code == 0, done.stdout + done.stderr
        found = normalize_document(broker.exported())
    wanted = normalize_document(json.loads(text))
    # What the report lists as left out, and as changed.
    del wanted["permissions", "guest"], wanted["policies", "ha"], wanted["parameters", "to-partner"]
    wanted["queues", "orders"]["type"] = wanted["queues", "archive"]["type"] = "quorum"
    wanted["permissions", TILL]["write"] = ALL_BUT_LINK_OBJECTS
    wanted["users", TILL]["tags"] = ["management"]
    for key in ("password_hash", "hashing_algorithm"):
        wanted["users", REPORT][key] = found["users", REPORT][key]
    wanted["parameters", "longest"]["value"]["definition"]["overflow"] = "drop-head"
    del wanted["policies", "ttl"]
    ttl, unlimited = {"message-ttl": 60000}, {"delivery-limit": -1}
    for name, pattern, kind, priority, keys in (
        ("warren-default", ".*", "quorum_queues", -101, unlimited),
        ("no-delivery-limit", ".*", "quorum_queues", 0, unlimited),
        ("ttl [classic]", "^orders", "classic_queues", 1, ttl),
        ("ttl [quorum]", "^orders", "quorum_queues", 1, ttl | unlimited),
        ("ttl (quorum)", "^orders", "quorum_queues", 2, ttl | unlimited),
        (
            "warren.queue.orders",
            "^(orders)$",
            "queues",
            100,
            ttl | unlimited | {"overflow": "drop-head"},
        ),
    ):
        wanted["policies", name] = {
            **{"vhost": VHOST, "name": name, "pattern": pattern, "priority": priority},
            **{"apply-to": kind, "definition": keys},
        }
    assert found == wanted
