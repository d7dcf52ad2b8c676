"""Names as RabbitMQ takes them, through everything that they are a part of."""

import json
import re
from urllib.parse import unquote, urlsplit

import pika
import pytest
import yaml

from tests.support.dev_values import dev
from tests.support.samples import mark_others_as_soak
from tests.unit.components.estates import built
from warren.components.settings import parse
from warren.components.settings.models.topology.permissions import ALL_BUT_LINK_OBJECTS
from warren.components.settings.models.topology.users import config_name, object_name

AWKWARD = [
    "Shop.Contracts:OrderSubmitted",
    "Dead letters",
    "/production",
    "a/b",
    "svc@example.com",
    'it\'s 100% "quoted"',
    "näive (Größe)",
    "日本",
    r"^a|b(c)[d]{2}$.*+?\w",
    "{{ $x }} ${y} #~&",
    " leading and trailing ",
    "é" * 100,
]
MIXED = r""" A.b:c/d@e's 1% "ä日" ^a|b(c)[d]{2}$.*+?\w {{ $x }} ${y} #~& """
"""Every kind of character of those in one name."""
DNS = r"[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"


def stack(name):
    """The stack `dev` with one vhost, in which everything has that name."""
    values = dev()
    values["topology"] = {
        "vhosts": {
            name: {
                "exchanges": {name: {}},
                "queues": {name: {"max_length": 5, "exposed_to_links": True}, f"{name}.dead": {}},
                "bindings": [{"exchange": name, "queue": name}],
                "policies": {name: {"pattern": "dead$", "definition": {"max-length": 1}}},
            }
        },
        "users": {
            name: {"role": "producer", "password": "given"},
            f"{name}.reader": {"role": "consumer"},
            # Beside it, the roles list their names.
            "framework": {
                "role": "application",
                "permissions": {name: {"configure": ALL_BUT_LINK_OBJECTS}},
            },
        },
    }
    ends = {"from": "east", "to": "west", "vhost": name}
    values["links"] = [
        {**ends, "exchanges": "."},
        {
            **ends,
            "kind": "shovel",
            "name": "audit",
            "mode": "copy",
            "source": {"exchange": name},
            "destination": {"queue": f"{name}.dead"},
        },
    ]
    return values


@pytest.fixture(
    scope="module", params=mark_others_as_soak([MIXED, *AWKWARD], MIXED, "/production", "é" * 100)
)
def name(request):
    return request.param


@pytest.fixture(scope="module")
def recording(name):
    return built(stack(name), {config_name(name): "a given password"})


def fits(pattern, name):
    """As `rabbit_re` searches: by bytes."""
    return re.search(pattern.encode(), name.encode()) is not None


def test_rights_and_policies_match_the_name_and_no_other(name, recording):
    others = [*({*AWKWARD} - {name}), f"{name}x", f"x{name}", name[:-1], name[1:], "warren.x"]
    whole = recording.definitions("east")
    rights = {item["user"]: item for item in whole["permissions"]}
    policies = {item["name"]: item for item in whole["policies"]}
    policies |= {item["name"]: item for item in recording.definitions("west")["policies"]}
    patterns = [
        rights[name]["write"],
        policies[f"warren.queue.{name}"]["pattern"],
        policies[f"warren.federation.{name}"]["pattern"],
    ]
    for pattern in patterns:
        assert fits(pattern, name)
        assert [other for other in others if fits(pattern, other)] == []
    assert fits(rights[f"{name}.reader"]["read"], f"{name}.dead")
    assert {item["vhost"] for item in whole["permissions"]} == {name}


def test_a_links_user_reads_its_own_queues_and_the_linked_exchange(name, recording):
    (right,) = (
        item
        for item in recording.definitions("east")["permissions"]
        if item["user"] == "link:east.west:1"
    )
    for own in (name, "warren.tee.west.shovel:audit"):
        assert fits(right["read"], own), own
    for other in (f"{name}.dead", "warren.tee.north.shovel:audit"):
        assert not fits(right["read"], other), other
    assert fits(right["configure"], f"federation: {name} -> warren-test-west A")
    assert not fits(right["configure"], f"federation: {name} -> warren-test-north A")


def test_link_uris_encode_the_vhost_and_link_names_differ(name, recording):
    uris = [
        item["value"][key]
        for item in recording.definitions("west")["parameters"]
        for key in ("uri", "src-uri")
        if key in item["value"]
    ]
    assert len(uris) == 2
    assert {unquote(urlsplit(uri).path[1:]) for uri in uris} == {name}
    names = [link.name for link in parse(stack(name), "dev").links]
    assert [link.count(":") for link in names] == [1, 3]


def test_awkward_user_names_give_valid_secret_and_resource_names(name, recording):
    secret = recording.find_one("Secret", f"east-user-{object_name(name)}").inputs
    assert re.fullmatch(DNS, secret["metadata"]["name"])
    assert len(secret["metadata"]["name"]) <= 253
    assert (secret["stringData"]["username"], secret["stringData"]["virtual-host"]) == (name, name)
    for uri in (secret["stringData"]["uri"], secret["stringData"]["global-uri"]):
        parsed = pika.URLParameters(uri)
        assert parsed.virtual_host == name
        assert parsed.credentials == pika.PlainCredentials(name, "a given password")
    names = {item.inputs["metadata"]["name"] for item in recording.find("Secret")}
    assert all(re.fullmatch(DNS, found) for found in names)
    assert not [item.name for item in recording.resources if "::" in item.name]


def test_monitoring_and_agents_know_the_queue(name, recording):
    texts = {
        key: text
        for item in recording.resources
        for field in ("data", "stringData")
        for key, text in (item.inputs.get(field) or {}).items()
        if isinstance(text, str)
    }
    jobs = yaml.safe_load(texts["prometheus.yaml"])["scrape_configs"]
    (kept,) = [
        rule["regex"]
        for job in jobs
        for rule in job.get("metric_relabel_configs", ())
        if rule["action"] == "keep"
    ]
    assert re.fullmatch(kept, f"{name};{name}")
    assert not re.fullmatch(kept, f"{name};{name}x")
    absent = [
        json.loads(found)
        for text in texts.values()
        for found in re.findall(
            r'absent\(warren:link_lag_seconds\{link=("(?:\\.|[^"\\])*")', _exprs(text)
        )
    ]
    assert {link.name for link in parse(stack(name), "dev").links} >= set(absent)
    assert absent
    agents = [
        json.loads(text) for text in texts.values() if text.startswith("{") and '"beats"' in text
    ]
    assert {"vhost": name, "queue": name} in agents[0]["queues"]


def _exprs(text):
    """The expressions of a file of rules."""
    if not text.startswith("groups:") and '"groups"' not in text:
        return ""
    groups = yaml.safe_load(text)["groups"]
    return "\n".join(rule["expr"] for group in groups for rule in group["rules"])
