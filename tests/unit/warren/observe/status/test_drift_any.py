"""What brokers hold against what is declared, whatever it is: by hypothesis."""

from __future__ import annotations

from hypothesis import assume, given, settings
from hypothesis import strategies as st

from tests.unit.warren.observe.status.documents import (
    Document,
    binding_entry,
    exchange_entry,
    held,
    parameter_entry,
    permission_entry,
    policy_entry,
    queue_entry,
    user_entry,
)
from warren.observe.status.drift import find_drift

NAMES = st.text(max_size=4) | st.sampled_from(["orders", "a b", "ä/€", "'", "{name}", "%2F", "[]"])
VALUES = st.booleans() | st.integers(0, 9) | NAMES
ARGUMENTS = st.dictionaries(NAMES, VALUES, max_size=2)
SETS = st.sets(NAMES, max_size=3)


@st.composite
def documents(draw: st.DrawFn) -> Document:
    """Any document, with names that are none in the settings."""
    made: Document = {
        "vhosts": [
            {"name": name, "metadata": {"default_queue_type": "quorum"}} for name in draw(SETS)
        ],
        "users": [user_entry(name, *draw(SETS)) for name in draw(SETS)],
    }
    vhosts = [item["name"] for item in made["vhosts"]]
    pairs = [(vhost, name) for vhost in vhosts for name in draw(SETS)]
    return made | {
        "permissions": [
            permission_entry(user["name"], vhost, draw(NAMES))
            for vhost in vhosts
            for user in made["users"]
        ],
        "parameters": [
            parameter_entry("shovel", name, vhost, draw(ARGUMENTS)) for vhost, name in pairs
        ],
        "policies": [policy_entry(name, "queues", draw(ARGUMENTS), vhost) for vhost, name in pairs],
        "exchanges": [
            exchange_entry(name, vhost, draw(ARGUMENTS), internal=draw(st.booleans()))
            for vhost, name in pairs
        ],
        "queues": [queue_entry(name, vhost, "quorum", draw(ARGUMENTS)) for vhost, name in pairs],
        "bindings": [
            binding_entry(to, name, vhost, draw(NAMES), draw(ARGUMENTS))
            for vhost, name in pairs
            for to in ("queue", "exchange")
        ],
    }


@settings(max_examples=100)
@given(documents(), st.integers(0, 99))
def test_a_document_that_was_imported_is_no_drift(document: Document, seed: int) -> None:
    assert find_drift(document, held(document, seed)) == []


@settings(max_examples=100)
@given(documents(), st.data())
def test_any_deleted_object_is_the_only_drift(document: Document, data: st.DataObject) -> None:
    sections = [name for name, items in document.items() if items]
    assume(sections)
    live = held(document)
    section = data.draw(st.sampled_from(sections))
    live[section].remove(data.draw(st.sampled_from(live[section])))
    found = find_drift(document, live)
    assert [(item.kind, item.state) for item in found] == [(section, "missing")]


@settings(max_examples=100)
@given(documents(), st.data())
def test_any_changed_field_is_drift(document: Document, data: st.DataObject) -> None:
    changeable = {
        "users": ["password_hash", "hashing_algorithm", "tags"],
        "permissions": ["configure", "write", "read"],
        "parameters": ["value"],
        "policies": ["pattern", "apply-to", "priority", "definition"],
        "exchanges": ["type", "durable", "arguments"],
        "queues": ["arguments"],
    }
    sections = [name for name in changeable if document[name]]
    assume(sections)
    live = held(document)
    section = data.draw(st.sampled_from(sections))
    item = data.draw(st.sampled_from(live[section]))
    key = data.draw(st.sampled_from(changeable[section]))
    item[key] = {"something": "else"} if isinstance(item[key], dict) else ["something else"]
    found = find_drift(document, live)
    assert [(one.kind, one.state) for one in found] == [(section, "changed")]
