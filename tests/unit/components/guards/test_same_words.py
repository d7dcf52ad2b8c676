"""A stack file and components with the same words get the same definitions, refusals and warnings.

The two are compared with each other. `WARREN_SEEDS="7 8"` chooses other seeds.
"""

import json
import os
import re
from collections import defaultdict

import pytest

from tests.unit.components.guards.drawn_messaging import VHOST, draw_messaging
from tests.unit.components.guards.updates import Update
from warren.components.settings import SettingsError
from warren.components.shared.document_compression import unpacked
from warren.values import reveal_secrets

_SET = "federation-upstream-set"
_KEY_NAMES = re.compile(
    r"links\[\d+\]|link '\S+'|the (VirtualHost|Failover|cluster)'s |the replication"
)

SEEDS = [int(seed) for seed in os.environ.get("WARREN_SEEDS", "").split()] or [
    *range(3),
    *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(3, 60)),
]


def run(program):
    text, config = program
    return Update().run(text, config=config)


def list_definitions(update, users):
    """Returns each region's objects in the vhost and its users, whichever Secrets have them."""
    found = set()
    for region, sections in read_documents(update).items():
        sets = defaultdict(set)
        for one in filter(is_set, sections["parameters"]):
            sets[one["name"]] |= {json.dumps(member, sort_keys=True) for member in one["value"]}
        found |= {
            f"{region} {section} {describe_object(item, sets)}"
            for section, items in sections.items()
            for item in items
            if is_compared(section, item, users) and not is_set(item)
        }
        found.add(f"{region} converts {list_converting(sections['global_parameters'])}")
    return found


def list_converting(parameters):
    """Returns the vhosts that convert classic queues, from the two parameters that the plugin reads."""
    values = {one["name"]: one["value"] for one in parameters}
    replication = json.loads(values.get("warren_replication", "{}"))
    return sorted({*replication.get("converting", ()), *values.get("warren_converting", ())})


def read_documents(update):
    """Returns the lists of all Secrets with definitions, by region and section."""
    documents = defaultdict(lambda: defaultdict(list))
    for secret in update.registered.values():
        texts = reveal_secrets(secret.inputs).get("stringData") or {}
        if "definitions.json" in texts and not secret.name.endswith("-boot"):
            region = next(name for name in ("east", "west", "asia") if name in secret.provider)
            for section, items in json.loads(unpacked(texts["definitions.json"])).items():
                documents[region][section] += items if isinstance(items, list) else ()
    return documents


def is_set(item):
    """Upstream sets have other names in the two, and several link objects add members to one."""
    return item.get("component") == _SET


def is_compared(section, item, users):
    """A link object has a user of its own, where a stack file has one for each pair of regions."""
    if section in ("users", "permissions", "topic_permissions"):
        return item.get("user", item.get("name")) in users
    return item.get("name" if section == "vhosts" else "vhost") == VHOST


def describe_object(item, sets):
    """Leaves out hashes, and the names of a link's certificate files."""
    if name := item.get("definition", {}).get(_SET):
        item = item | {"definition": item["definition"] | {_SET: sorted(sets[name])}}
    text = json.dumps({key: item[key] for key in item if key != "password_hash"}, sort_keys=True)
    return re.sub(r"(certfile|keyfile)=[^&\"]+", r"\1", text)


def summarize(messages):
    """Returns how each message begins after its key, without the names of keys and remedies, which differ."""
    summaries = set()
    for message in messages:
        text = re.sub(r"^((\S+|link '\S+'|the VirtualHost's \S+): )+", "", message.strip())
        text = re.split(r"; |, but ", _KEY_NAMES.sub("", text))[0]
        summaries.add(" ".join(re.findall(r"(?<![\w.])[a-z0-9]+(?![\w]|\.\w)", text)[:8]))
    return summaries


def list_refusals(program):
    with pytest.raises(SettingsError) as refusal:
        run(program)
    return summarize(str(refusal.value).splitlines()[1:])


@pytest.mark.parametrize("seed", SEEDS)
def test_components_get_the_definitions_and_warnings_of_a_stack_file(seed):
    drawn, _ = draw_messaging(seed)
    stack_file, components = run(drawn.write_stack_file()), run(drawn.write_components())
    expected = list_definitions(stack_file, drawn.users)
    assert any(" parameters " in line for line in expected)
    assert (list_definitions(components, drawn.users), summarize(components.warnings)) == (
        expected,
        summarize(stack_file.warnings),
    )


@pytest.mark.parametrize("seed", SEEDS)
def test_components_are_refused_for_a_reason_of_the_stack_file(seed):
    _, refused = draw_messaging(seed)
    assert refused
    for drawn in refused:
        reasons = list_refusals(drawn.write_components())
        assert reasons & list_refusals(drawn.write_stack_file()), drawn
