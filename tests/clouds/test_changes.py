"""`warren plan --against` says of each key of the clouds' settings what the provider would do."""

import re
from functools import cache

import pytest

from tests.clouds import azure
from tests.clouds.cases import CASES, TABLE, list_keys, make_project
from tests.clouds.changes import plan_changes
from tests.clouds.stacks import describe_stack
from tests.clouds.translation import translate
from warren.components.settings.models.clouds import registry
from warren.plan.comparison.compare import compare_descriptions

BRIDGED = [case for case in CASES if case.cloud != "azure"]
BASES = {stack: f"base {n}" for n, stack in enumerate(dict.fromkeys(x.before for x in BRIDGED))}
ONE_VALUE = {"gcp": {"naming.health_check.interval"}}
"""Keys that a cloud accepts a single value for."""

OPTIONS = {"protected from deletion", "kept when it is deleted"}
"""Pulumi's own options, which no provider hears of."""

WITH_A_NEW_NAME = {"gcp: region.network.cidr": ":ProjectSink::here"}
"""What changes only because Pulumi gives a replaced resource a new name, which OpenTofu does not."""


def parametrize(cases):
    return pytest.mark.parametrize("case", cases, ids=lambda case: case.name)


@cache
def describe(stack):
    return describe_stack(make_project(stack))


def compare_versions(case):
    return compare_descriptions("test", "main", describe(case.before), describe(case.after))


@pytest.fixture(scope="module")
def provider_plans(make_tofu, schemas, request):
    """What the providers do about the cases of the selected tests."""
    selected = [
        x.callspec.params for x in request.session.items if "provider_plans" in x.fixturenames
    ]
    versions = {
        x["case"].name: (x["case"].before, x["case"].after) for x in selected if "case" in x
    }
    versions |= {BASES[x["base"]]: (x["base"], x["base"]) for x in selected if "base" in x}
    translated = cache(lambda stack: translate(make_project(stack), schemas))
    pairs = {name: (translated(old), translated(new)) for name, (old, new) in versions.items()}
    return plan_changes(make_tofu, schemas, pairs)


@pytest.mark.parametrize("cloud", [item.key for item in registry.list_clouds() if item.replacing])
def test_every_key_has_a_case(cloud):
    covered = {case.key for case in CASES if case.cloud == cloud}
    assert cloud in TABLE
    assert list_keys(cloud) - covered == ONE_VALUE.get(cloud, set()), "add them to cases.yaml"


@pytest.mark.parametrize("base", BASES, ids=BASES.get)
def test_simulated_state_plans_no_change(provider_plans, base):
    kinds = provider_plans[BASES[base]]
    assert kinds
    assert {urn: kind for urn, kind in kinds.items() if kind != "same"} == {}


@parametrize(BRIDGED)
def test_comparison_agrees_with_the_providers_plan(provider_plans, case):
    ours = {
        item.urn: item.kind
        for item in compare_versions(case).differences
        if item.type.startswith(f"{case.cloud}:")
        and (item.kind != "changed" or {change.path for change in item.changes} - OPTIONS)
    }
    theirs = {urn: kind for urn, kind in provider_plans[case.name].items() if kind != "same"}
    if follower := WITH_A_NEW_NAME.get(case.name):
        theirs[next(urn for urn in provider_plans[case.name] if urn.endswith(follower))] = "changed"
    wrong = [
        f"{urn.rpartition('$')[2]}: {theirs.get(urn, 'same')}, not {ours.get(urn, 'same')}"
        for urn in sorted({*ours, *theirs})
        if ours.get(urn) != theirs.get(urn)
    ]
    assert wrong == []


@parametrize(BRIDGED)
def test_losing_a_cluster_key_or_zone_is_a_danger(provider_plans, case):
    # Buckets of backups are retained.
    holding = {type_ for type_, held in registry.data_holding_types().items() if held != "backups"}
    lost = {
        urn
        for urn, kind in provider_plans[case.name].items()
        if kind in ("replaced", "removed") and urn.split("::")[2].rpartition("$")[2] in holding
    }
    assert lost <= {item.urn for item in compare_versions(case).differences if item.dangerous}


@parametrize(CASES)
def test_comparison_reports_exactly_the_expected_dangers(case):
    comparison = compare_versions(case)
    dangerous = [item for item in comparison.differences if item.dangerous]
    told = {*comparison.dangers, *(text for item in dangerous for text in item.consequences)}
    assert [each for each in case.dangers if not any(re.search(each, x) for x in told)] == [], told
    assert bool(told) is bool(case.dangers), told


@parametrize([case for case in CASES if case.cloud == "azure"])
def test_azure_changes_are_valid_and_create_only_ones_are_replacements(case):
    before = {item["urn"]: item["inputs"] for item in describe(case.before)["resources"]}
    kinds = {item.urn: item.kind for item in compare_versions(case).differences}
    own = [x for x in describe(case.after)["resources"] if x["type"].startswith("azure-native:")]
    assert own
    for item in own:
        type_, new = item["type"], item["inputs"]
        assert azure.find_problems(type_, new) == []
        old = before.get(item["urn"], new)
        fixed = set(azure.list_fixed(type_, new)) - set(item["ignored"])
        if moved := [key for key in fixed if old.get(key) != new[key]]:
            assert kinds.get(item["urn"]) == "replaced", f"{type_}: {moved}"
