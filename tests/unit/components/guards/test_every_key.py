"""No key of the schema destroys data without a refusal or a danger in `--against`, and no other is refused.

A key is planned in full only if it changes a plain input of a guarded resource. `make soak` plans all keys.
"""

from __future__ import annotations

import importlib
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache

import pytest

from tests.unit.components.guards.constructed import (
    AUTHORITY,
    AUTOSCALER,
    GUARDED,
    construct_resources,
)
from tests.unit.components.guards.schema_keys import (
    ROOT,
    STACK,
    TABLE,
    Change,
    Json,
    find_change,
    has_one_value,
    list_keys,
)
from warren.components.guards import RefusedError
from warren.components.guards.update_check import UpdateCheck
from warren.components.settings.models.clouds import registry
from warren.components.shared.engine_protocol import READ_STATE
from warren.components.state.deployed import DeployedState
from warren.plan.comparison.compare import Comparison, compare_descriptions
from warren.plan.comparison.description import DummyHandler, describe_run
from warren.plan.offline import PlanHandler
from warren.plan.sdk.program import run_program
from warren.plan.state import StateEntry
from warren.project.project import Project
from warren.values import reveal_secrets

KEYS = [name for name in list_keys() if not has_one_value(name)]
SETBACKS = (
    "older than the last upgrade",
    "older than the last rotation",
    "would not be promoted",
    "can't shrink",
    "would become a standby",
)
"""Refusals of a lower series, generation or size, of another primary at the same epoch, and of a lock-out."""
DROPS_MESSAGES = '"messages/'
"""In the refusal of a limit, which destroys no resource."""


@dataclass(frozen=True)
class Planned:
    """A stack as `--against` describes it, and as the state that its `up` would leave."""

    description: Json
    handler: PlanHandler
    state: DeployedState


def make_project(stack: Json) -> Project:
    return Project(ROOT, "warren", STACK, {f"warren:{key}": value for key, value in stack.items()})


def plan_stack(stack: Json) -> Planned:
    return _plan_once(json.dumps(stack))


@cache
def _plan_once(stack: str) -> Planned:
    result = run_program(
        make_project(json.loads(stack)), DummyHandler(registry.address_types()), dry_run=True
    )
    entries = {
        one.urn: StateEntry(
            one.urn, one.type, one.name, one.parent, one.custom, "id", one.inputs, {}
        )
        for one in result.registrations
    }
    handler = PlanHandler(entries, guarded=True)
    resources = handler.invoke(READ_STATE, {})["outputs"]
    state = DeployedState(
        {urn: reveal_secrets(one["outputs"]) for urn, one in resources.items()}, skips_lost=True
    )
    return Planned(describe_run(result, "salt"), handler, state)


@cache
def _fingerprint_base(stack: str) -> Json:
    return construct_resources(make_project(json.loads(stack)), None).fingerprint


def _list_vhosts(description: Json) -> Iterator[tuple[str, str]]:
    for item in description["resources"]:
        document = item["inputs"].get("stringData", {}).get("definitions.json", ())
        yield from ((item["urn"], key) for key in document if key.startswith("vhosts["))


def _count_brokers(description: Json) -> dict[str, tuple[str, int]]:
    """Returns each StatefulSet's name and the most pods that it may have, by URN."""
    resources = description["resources"]
    most = {
        x["name"]: x["inputs"]["spec"]["maxReplicas"] for x in resources if x["type"] == AUTOSCALER
    }
    return {
        x["urn"]: (x["name"], most.get(x["name"]) or x["inputs"]["spec"]["replicas"])
        for x in resources
        if x["type"].endswith(":StatefulSet")
    }


def _list_node_names(description: Json) -> dict[str, list[str]]:
    """Returns the name by which each StatefulSet's brokers find their data, by URN."""
    sets = (x for x in description["resources"] if x["type"].endswith(":StatefulSet"))
    return {x["urn"]: re.findall(r"rabbit@\$\(POD_NAME\)[\w.-]+", json.dumps(x)) for x in sets}


def find_destroyed(before: Json, after: Json, found: Comparison) -> dict[str, list[str]]:
    """Returns what a change destroys, each with the URNs whose danger would tell of it. It asks no guard."""
    destroyed = {
        f"{one.type.rpartition(':')[2]} {one.name} is {one.kind}": [one.urn]
        for one in found.differences
        if one.kind in ("removed", "replaced")
        # Running brokers get a new cookie.
        and not (one.kind == "replaced" and one.name.endswith("-cookie"))
        and (one.type in GUARDED or f"{AUTHORITY}${one.type}::" in one.urn)
    }
    for urn, vhost in set(_list_vhosts(before)) - set(_list_vhosts(after)):
        destroyed.setdefault(f"{vhost} is removed", []).append(urn)
    names = _list_node_names(after)
    for urn, old in _list_node_names(before).items():
        if names.get(urn, old) != old:
            destroyed[f"{urn.rpartition('::')[2]} has other node names"] = [urn]
    counts = _count_brokers(after)
    for urn, (name, count) in _count_brokers(before).items():
        if urn in counts and counts[urn][1] < count:
            scalers = [x.urn for x in found.differences if (x.type, x.name) == (AUTOSCALER, name)]
            destroyed[f"{name} has fewer brokers"] = [urn, *scalers]
    return destroyed


def read_refusal(change: Change) -> str:
    """Runs the whole program on the state before the change."""
    try:
        run_program(make_project(change.after), plan_stack(change.before).handler, dry_run=True)
    except RefusedError as error:
        return str(error)
    return ""


def judge_refusal(refusal: str) -> list[str]:
    """Returns the fault in refusing a change that destroys nothing."""
    reasons = [line for line in refusal.splitlines() if line.startswith(("  - ", "warren:"))]
    is_setback = all(any(text in line for text in SETBACKS) for line in reasons)
    return [] if not refusal or (reasons and is_setback) else [f"nothing is destroyed: {refusal}"]


def judge_change(change: Change, refusal: str) -> tuple[list[str], list[str]]:
    """Returns what a change destroys, and the faults of the guards and of `--against`."""
    before, after = (plan_stack(stack).description for stack in (change.before, change.after))
    found = compare_descriptions(STACK, "main", before, after)
    destroyed = find_destroyed(before, after, found)
    dangerous = {one.urn for one in found.differences if one.dangerous}
    if not destroyed and DROPS_MESSAGES in refusal:
        return [], [] if dangerous else [f"no danger is shown: {refusal}"]
    if not destroyed:
        return [], judge_refusal(refusal)
    untold = [what for what, urns in destroyed.items() if dangerous.isdisjoint(urns)]
    return list(destroyed), [] if refusal else [f"{what} unannounced" for what in untold]


def construct_change(change: Change) -> tuple[bool, str]:
    """Returns whether a change touches a guarded resource, and the guards' refusal."""
    made = construct_resources(make_project(change.after), plan_stack(change.before).state)
    return made.fingerprint != _fingerprint_base(json.dumps(change.before)), made.refusal


def find_faults(change: Change) -> list[str]:
    """Judges a change; if it touches a guarded resource, also its undoing."""
    is_touching, refusal = construct_change(change)
    if not is_touching:
        return (
            judge_change(change, refusal)[1]
            if DROPS_MESSAGES in refusal
            else judge_refusal(refusal)
        )
    back = Change(change.after, change.before)
    undone = construct_resources(make_project(back.after), plan_stack(back.before).state)
    return [
        *judge_change(change, refusal)[1],
        *(f"when undone, {fault}" for fault in judge_change(back, undone.refusal)[1]),
    ]


@pytest.mark.parametrize("key", KEYS)
def test_each_key_announces_its_losses_and_is_not_refused_needlessly(key):
    assert find_faults(find_change(key)) == []


@pytest.mark.soak
@pytest.mark.parametrize("key", KEYS)
def test_full_plan_finds_no_loss_that_the_shortcut_misses(key):
    change = find_change(key)
    refusal = read_refusal(change)
    destroyed, faults = judge_change(change, refusal)
    is_touching, early_refusal = construct_change(change)
    assert faults == []
    assert early_refusal == refusal
    assert is_touching or not destroyed


def test_only_the_tags_of_unions_have_one_value():
    single = {name for name in list_keys() if has_one_value(name)} - set(TABLE["fixed"])
    assert {name.partition(".")[2] for name in single} == {"cloud", "kind"}


@pytest.mark.parametrize("key", TABLE["fixed"])
def test_a_key_that_is_listed_as_fixed_has_no_valid_change(key):
    with pytest.raises(LookupError, match="has no valid change"):
        find_change(key)


def test_the_table_has_no_row_for_a_key_that_is_gone():
    assert TABLE["changes"].keys() <= set(KEYS)
    assert TABLE["values"].keys() <= {name.partition(".")[2] for name in KEYS}


def test_a_key_without_a_valid_change_is_an_error(monkeypatch):
    monkeypatch.setitem(TABLE["changes"], "Broker.replicas", {"replicas": -1})
    with pytest.raises(LookupError, match=r"Broker\.replicas has no valid change"):
        find_change.__wrapped__("Broker.replicas")


@pytest.mark.parametrize("key", ["warren.namespace", "Topology.vhosts"])
def test_shortcut_is_refused_like_the_whole_program(key):
    change = find_change(key)
    assert construct_change(change) == (True, read_refusal(change))
    assert "would lose data" in read_refusal(change)


@pytest.mark.parametrize(
    ("key", "fault"),
    [
        ("warren.namespace", "Namespace east is replaced"),
        ("warren.namespace", "StatefulSet east is replaced"),
        ("Topology.vhosts", "vhosts[shop] is removed"),
        ("Topology.password_generations", "RandomPassword users-till is replaced"),
        ("Tls.ca_validity", "SelfSignedCert ca is replaced"),
        ("ExistingRegion.broker", "east has fewer brokers"),
        ("Broker.replicas", "when undone, east has fewer brokers"),
    ],
)
def test_checker_detects_a_loss_when_guards_and_dangers_are_off(monkeypatch, key, fault):
    monkeypatch.setattr(UpdateCheck, "check", lambda *_: None)
    monkeypatch.setattr(
        importlib.import_module(compare_descriptions.__module__), "list_consequences", lambda _: []
    )
    assert f"{fault} unannounced" in find_faults(find_change(key))


def test_a_refusal_of_a_harmless_key_is_reported(monkeypatch):
    def refuse(*_):
        raise RefusedError("No.")

    monkeypatch.setattr(UpdateCheck, "check", refuse)
    assert find_faults(find_change("Configuration.heartbeat")) == ["nothing is destroyed: No."]


def compare_key(key: str) -> Comparison:
    change = find_change(key)
    sides = (plan_stack(stack).description for stack in (change.before, change.after))
    return compare_descriptions(STACK, "main", *sides)


def test_neither_an_accepted_loss_nor_the_protection_shows_in_a_comparison():
    assert compare_key("warren.accept_loss").is_empty
    protected = compare_key("ExistingRegion.protect")
    assert "warren:guards:Protection" not in json.dumps(protected.to_json(unchanged=True))


def test_a_region_in_another_cloud_is_a_danger():
    (danger,) = compare_key("ExistingRegion.cloud").dangers
    assert danger.startswith("east moves to another cluster, cloud existing -> aws")
