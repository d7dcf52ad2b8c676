"""The policy pack, asked as Pulumi's engine asks it, finds what the offline check finds."""

import json
import sys
from pathlib import Path

import pulumi
import pytest
from pulumi.runtime.proto import analyzer_pb2
from pulumi_policy.policy import EnforcementLevel, _PolicyAnalyzerServicer
from pulumi_policy.proxy import UNKNOWN_OBJECT_VALUE

from tests.unit.policies.cases import CASES, SET, struct, workload
from warren.policies import pack, secrets_provider
from warren.policies.pack import build_policies
from warren.policies.rules import RULES, STACK_RULES

URN = "urn:pulumi:anything::warren::warren:topology:Topology$x::x"


@pytest.fixture(scope="module")
def analyzer() -> _PolicyAnalyzerServicer:
    return _PolicyAnalyzerServicer(
        "warren", "1.0.0", build_policies(), EnforcementLevel.MANDATORY, None
    )


def broken(analyzer, type_, inputs, production=True):
    """Names of the rules that the engine is told of."""
    pulumi.runtime.set_all_config({"warren:production": json.dumps(production)})
    request = analyzer_pb2.AnalyzeRequest(type=type_, properties=struct(inputs), urn=URN, name="x")
    return {item.policyName for item in analyzer.Analyze(request, None).diagnostics}


def whole(analyzer, resources):
    """The same of a stack."""
    request = analyzer_pb2.AnalyzeStackRequest(resources=resources)
    return {item.policyName for item in analyzer.AnalyzeStack(request, None).diagnostics}


@pytest.mark.parametrize(
    "case",
    [case for case in CASES if case.rule != "secret-marked"],
    ids=lambda case: f"{case.rule}-{case.type}",
)
def test_policy_pack_agrees_with_the_rules(analyzer, case):
    assert case.rule not in broken(analyzer, case.type, case.good, case.production)
    for inputs in case.bad:
        assert case.rule in broken(analyzer, case.type, inputs, case.production)


def test_a_team_makes_an_advisory_rule_mandatory_by_the_packs_config():
    (case,) = (case for case in CASES if case.rule == "certificate-lifetime")
    own = _PolicyAnalyzerServicer("warren", "1", build_policies(), EnforcementLevel.MANDATORY, None)
    request = analyzer_pb2.AnalyzeRequest(type=case.type, properties=struct(case.bad[0]), urn=URN)

    def read_level():
        (level,) = (
            item.enforcementLevel
            for item in own.Analyze(request, None).diagnostics
            if item.policyName == case.rule
        )
        return level

    assert read_level() == analyzer_pb2.ADVISORY
    config = {case.rule: analyzer_pb2.PolicyConfig(enforcementLevel=analyzer_pb2.MANDATORY)}
    own.Configure(analyzer_pb2.ConfigureAnalyzerRequest(policyConfig=config), None)
    assert read_level() == analyzer_pb2.MANDATORY


def test_unknown_values_are_no_violation_and_no_crash(analyzer: _PolicyAnalyzerServicer) -> None:
    inputs = {"metadata": {"labels": UNKNOWN_OBJECT_VALUE}}
    assert broken(analyzer, "kubernetes:core/v1:Namespace", inputs) == set()


def test_pack_runs_the_stack_rules(analyzer, monkeypatch):
    pulumi.runtime.set_all_config({"warren:production": "true"})
    monkeypatch.setattr(pack, "PROJECT", Path("/nowhere"))
    upstream = {"component": "federation-upstream", "name": "x", "value": {"uri": "amqp://x"}}
    secret = {"stringData": {"definitions.json": json.dumps({"parameters": [upstream]})}}
    resources = [
        analyzer_pb2.AnalyzerResource(type=kind, properties=struct(inputs), urn=kind, name="x")
        for kind, inputs in ((SET, workload()), ("kubernetes:core/v1:Secret", secret))
    ]
    assert whole(analyzer, resources) == {
        "standby-in-production",
        "disruption-budget",
        "stateful-protected",
        "upstream-safe",
    }


def test_the_pack_holds_every_rule() -> None:
    names = [item.name for item in build_policies()]
    assert sorted(names) == sorted(
        {rule.name for rule in (*RULES, *STACK_RULES)}
        | {secrets_provider.NAME, secrets_provider.LOCATION_NAME}
    )
    assert len(names) >= 20


@pytest.mark.parametrize(
    ("text", "production", "broken_by"),
    [
        ("secretsprovider: awskms://alias/x # ours\nconfig: {}\n", True, False),
        ('secretsprovider: "gcpkms://x"\n', True, False),
        ("secretsprovider: passphrase\n", True, True),
        ("secretsprovider:\nconfig: {}\n", True, True),
        ("config:\n  secretsprovider: awskms://x\n", True, True),
        ("config: {}\n", False, False),
        (None, True, False),
    ],
)
def test_secrets_provider_is_read_from_the_stack_file(
    text, production, broken_by, analyzer, monkeypatch, tmp_path
):
    monkeypatch.setattr(pack, "PROJECT", tmp_path)
    monkeypatch.setattr(pulumi, "get_stack", lambda: "t")
    if text is not None:
        (tmp_path / "Pulumi.t.yaml").write_text(text, "utf-8")
    pulumi.runtime.set_all_config({"warren:production": json.dumps(production)})
    assert (secrets_provider.NAME in whole(analyzer, [])) is broken_by


def test_a_teams_pack_reads_the_teams_stack_file(monkeypatch, tmp_path):
    monkeypatch.setattr(pulumi, "get_stack", lambda: "t")
    (tmp_path / "Pulumi.t.yaml").write_text("config: {}\n", "utf-8")
    pulumi.runtime.set_all_config({"warren:production": "true"})
    policies = build_policies(tmp_path)
    own = _PolicyAnalyzerServicer("warren", "1.0.0", policies, EnforcementLevel.MANDATORY, None)
    assert secrets_provider.NAME in whole(own, [])


def test_the_pack_warns_of_a_key_in_the_primarys_region(analyzer, monkeypatch, tmp_path):
    monkeypatch.setattr(pack, "PROJECT", tmp_path)
    monkeypatch.setattr(pulumi, "get_stack", lambda: "t")
    (tmp_path / "Pulumi.t.yaml").write_text("secretsprovider: awskms://x?region=us-east-1\n")
    config = {
        "warren:regions": json.dumps({"east": {"region": "us-east-1"}}),
        "warren:dr": json.dumps({"primary": "east", "standby": ["west"]}),
    }
    pulumi.runtime.set_all_config(config)
    try:
        assert secrets_provider.LOCATION_NAME in whole(analyzer, [])
    finally:
        pulumi.runtime.set_all_config({})


@pytest.mark.parametrize("folder", ["policies", "provider"])
def test_no_module_of_a_plugin_hides_one_of_python(folder):
    """Pulumi starts a plugin with its folder first on the path, where `import secrets` would find ours."""
    names = {file.stem for file in (pack.PROJECT / folder).iterdir()}
    assert names & sys.stdlib_module_names == set()


@pytest.mark.parametrize("location", ["us-east-1", "us-west-2"])
def test_the_pack_finds_the_keys_region_among_a_programs_clusters(
    analyzer, monkeypatch, tmp_path, location
):
    monkeypatch.setattr(pack, "PROJECT", tmp_path)
    monkeypatch.setattr(pulumi, "get_stack", lambda: "t")
    (tmp_path / "Pulumi.t.yaml").write_text("secretsprovider: awskms://x?region=us-east-1\n")
    pulumi.runtime.set_all_config({})
    registered = [
        (SET, workload()),
        (SET, workload()),
        ("aws:eks/cluster:Cluster", {"region": location}),
    ]
    resources = [
        analyzer_pb2.AnalyzerResource(type=kind, properties=struct(inputs), urn=kind, name="east")
        for kind, inputs in registered
    ]
    assert (secrets_provider.LOCATION_NAME in whole(analyzer, resources)) == (
        location == "us-east-1"
    )
