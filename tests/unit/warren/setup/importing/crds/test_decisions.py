"""Each key of the operators' CRDs has a decision, and the import does what the decision says."""

import copy
import json

import pytest

from tests.unit.warren.setup.importing.brought_files import Import, manifest
from tests.unit.warren.setup.importing.conversion import ONE_REGION
from tests.unit.warren.setup.importing.crds.keys import DECISIONS, KEYS, expand, list_decided
from warren.setup.importing.known_keys import UNKNOWN_KEY_REASON

SECRETS = {
    "login": {"username": "it", "password": "example"},
    "upstream": {"uri": "amqps://a:b@partner.example"},
    "second-upstream": {"uri": "amqps://a:b@second.example"},
    "shovel": {"srcUri": "amqps://a:b@partner.example", "destUri": "amqps://a:b@second.example"},
    "second-shovel": {
        "srcUri": "amqps://a:b@third.example",
        "destUri": "amqps://a:b@second.example",
    },
}


def build_object(kind, name, /, **spec):
    return manifest(kind, name, "rabbitmq.com/v1beta1", spec=spec)


def build_surroundings(kind):
    """Returns the objects that the samples of a kind refer to."""
    if kind in ("RabbitmqCluster", "Vhost"):
        return []
    objects = []
    for vhost in ("shop", "other"):
        declared = {"vhost": vhost, "durable": True}
        objects += [build_object("Queue", name, **declared) for name in ("work", "done")]
        objects.append(build_object("Exchange", "events", type="topic", **declared))
    for user in ("till", "scale", "it"):
        objects.append(build_object("Permission", user, user=user, vhost="shop"))
        objects += [build_object("User", user)] * ((kind, user) != ("User", "it"))
    return objects


def write_key(spec, key, value):
    *parents, last = expand(key).split(".")
    for part in parents:
        is_list = part.endswith("[]")
        spec = spec.setdefault(part[:-2], [{}])[0] if is_list else spec.setdefault(part, {})
    spec[last] = copy.deepcopy(value)


@pytest.fixture
def import_keys(tmp_path):
    def import_keys(kind, keys):
        spec = copy.deepcopy(DECISIONS[kind].get("base", {}))
        for key, value in keys.items():
            write_key(spec, key, value)
        named = (spec.get(key, {}).get("name") for key in ("uriSecret", "importCredentialsSecret"))
        secrets = [manifest("Secret", name, stringData=SECRETS[name]) for name in named if name]
        objects = [*build_surroundings(kind), *secrets, build_object(kind, "it", **spec)]
        file = tmp_path / "objects.yaml"
        file.write_text("\n---\n".join(map(json.dumps, objects)))
        return Import(file, target=ONE_REGION)

    return import_keys


def read_path(values, path):
    """Returns the value at a path of the stack; None if there is none."""
    try:
        for part in expand(path).split("/"):
            values = values[int(part) if isinstance(values, list) else part]
    except LookupError:
        return None
    return values


def test_each_key_of_the_crds_has_one_decision():
    decided = sorted(f"{kind} {key}" for kind in DECISIONS for key in list_decided(kind))
    assert decided == sorted(KEYS.read_text("utf-8").splitlines())


@pytest.mark.parametrize("kind", [kind for kind in DECISIONS if "carried" in DECISIONS[kind]])
def test_a_carried_key_reaches_its_setting(kind, import_keys):
    without, wrong = import_keys(kind, {}).values, {}
    for key, (sample, path, *rest) in DECISIONS[kind]["carried"].items():
        expected, needed = (*rest, *(sample, {})[len(rest) :])
        found = import_keys(kind, {**needed, key: sample})
        value = read_path(found.values, path)
        if (
            value != expected
            or value == read_path(without, path)
            or UNKNOWN_KEY_REASON in found.report
        ):
            wrong[key] = (value, found.left_out)
    assert wrong == {}


@pytest.mark.parametrize("kind", DECISIONS)
def test_a_key_that_is_left_out_is_reported_with_its_own_reason(kind, import_keys):
    decisions, wrong = DECISIONS[kind], {}
    for reason, keys in decisions["left_out"].items():
        for key in keys:
            given = {key: decisions.get("samples", {}).get(key, "sample")}
            for prefix, others in decisions.get("beside", {}).items():
                given |= others if key.startswith(prefix) else {}
            found = import_keys(kind, given)
            if (
                reason not in found.report
                or UNKNOWN_KEY_REASON in found.report
                or "sample" in json.dumps(found.values)
            ):
                wrong[key] = found.left_out
    assert wrong == {}


@pytest.mark.parametrize("kind", [kind for kind in DECISIONS if "identifies" in DECISIONS[kind]])
def test_a_key_that_identifies_an_object_is_not_unknown(kind, import_keys):
    names = {
        key: "persistence" if "CLAIM" in key else "rabbitmq"
        for key in DECISIONS[kind]["identifies"]
    }
    found = import_keys(kind, names)
    assert found.values == import_keys(kind, {}).values
    assert UNKNOWN_KEY_REASON not in found.report
