"""What holds on each of the three clouds, in previews and in updates."""

import json
import subprocess
import sys

import pulumi
import pytest

from tests.support.cloud_regions import CLOUDS, CONTEXT, SDKS, region, settings, values
from tests.support.patience import PATIENCE
from tests.support.recorder import record
from tests.support.samples import mark_others_as_soak
from tests.unit.components.clouds.plans import (
    CLUSTERS,
    PACKAGES,
    POOLS,
    built,
    everywhere,
    of_cloud,
    plan,
    tags_of,
)
from warren.components.clouds import build_cloud

KEYS = {
    "aws": ["aws:kms/key:Key"],
    "azure": ["azure-native:keyvault:Vault", "azure-native:keyvault:Key"],
    "gcp": ["gcp:kms/keyRing:KeyRing", "gcp:kms/cryptoKey:CryptoKey"],
}


BALANCER = {
    "aws": {
        "service.beta.kubernetes.io/aws-load-balancer-type": "nlb",
        "service.beta.kubernetes.io/aws-load-balancer-additional-resource-tags": (
            "project=warren,region=here,stack=test"
        ),
    },
    "azure": {"service.beta.kubernetes.io/azure-load-balancer-tcp-idle-timeout": "30"},
    "gcp": {"cloud.google.com/l4-rbs": "enabled"},
}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_cloud_component_fulfils_the_contract(cloud: str) -> None:
    made, outputs = built(cloud)
    assert isinstance(made, pulumi.ComponentResource)
    assert made.kube_context == "warren-test-here"
    assert outputs["storage_class"] == "warren-brokers"
    assert len(set(outputs["egress"])) == {"aws": 3, "azure": 3, "gcp": 2}[cloud]
    assert all(address.endswith("/32") for address in outputs["egress"])
    assert all(isinstance(value, str) for value in outputs["annotations"].values())
    assert BALANCER[cloud].items() <= outputs["annotations"].items()
    assert not any("ssl" in key for key in outputs["annotations"]), "TLS must end at the broker"


@everywhere
def test_every_resource_has_the_regions_own_provider(cloud: str, preview: bool) -> None:
    recording = plan(cloud, preview)
    assert len(of_cloud(recording, cloud)) > 10
    for item in recording.custom():
        package = item.type.split(":")[0]
        if package != "random":  # made in the program's state, in no account
            assert item.provider == "here", f"{item.type} {item.name}: {item.provider_reference!r}"
            assert f"pulumi:providers:{package}::" in item.provider_reference


PROVIDERS = {
    "aws": {"region": "us-east-1", "allowedAccountIds": '["123456789012"]'},
    "azure": {
        "subscriptionId": "00000000-0000-4000-8000-000000000001",
        "tenantId": "00000000-0000-4000-8000-000000000002",
        "location": "westeurope",
        "environment": "public",
    },
    "gcp": {"project": "example-messaging", "region": "asia-northeast1"},
}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_providers_name_their_account_and_have_no_credential(cloud: str) -> None:
    given = plan(cloud, False).find_one(f"pulumi:providers:{PACKAGES[cloud]}").inputs
    # What begins so are defaults of AWS' SDK, none of them a credential.
    own = {key: x for key, x in given.items() if x is not None and not key.startswith("skip")}
    assert own == PROVIDERS[cloud]


@everywhere
def test_all_taggable_resources_have_the_stacks_tags(cloud: str, preview: bool) -> None:
    given = {item.urn: tags_of(item) for item in of_cloud(plan(cloud, preview), cloud)}
    taggable = {urn: tags for urn, tags in given.items() if tags is not None}
    assert len(taggable) >= 5
    wanted = {"project": "warren", "stack": "test", "region": "here"}
    assert [urn for urn, tags in taggable.items() if not wanted.items() <= tags.items()] == []


@everywhere
def test_cluster_and_keys_are_protected(cloud: str, preview: bool) -> None:
    recording = plan(cloud, preview)
    assert recording.find_one(CLUSTERS[cloud]).protect
    for type_ in KEYS[cloud]:
        assert recording.find(type_)
        for item in recording.find(type_):
            assert item.protect
            assert item.retain, f"{item.name} goes with the region, and the messages with it"


@pytest.mark.parametrize("cloud", CLOUDS)
def test_protect_false_removes_all_protection(cloud: str) -> None:
    recording = plan(cloud, False, protect=False)
    assert [item.urn for item in recording.resources if item.protect or item.retain] == []
    inputs = recording.find_one(CLUSTERS[cloud]).inputs
    assert inputs.get("deletionProtection") is (None if cloud == "azure" else False)


AKS = {"kubernetes": "1.36", "nodes": {"system_machine_type": "Standard_D4s_v5"}}


@pytest.mark.parametrize(
    ("cloud", "written", "cluster", "pool"),
    [
        ("aws", {}, ("version",), ("version",)),
        ("aws", {"kubernetes": "1.36"}, (), ()),
        (
            "azure",
            {},
            ("kubernetesVersion", "agentPoolProfiles[0].vmSize"),
            ("orchestratorVersion",),
        ),
        ("azure", AKS, (), ()),
        (
            "azure",
            {**AKS, "upgrade_channel": "stable"},
            ("kubernetesVersion",),
            ("orchestratorVersion",),
        ),
    ],
)
def test_unset_kubernetes_version_is_ignored_on_update(cloud, written, cluster, pool):
    spec = settings(cloud, **written).regions["here"]
    recording = record(lambda: build_cloud("here", CONTEXT, spec))
    assert recording.find_one(CLUSTERS[cloud]).ignored == cluster
    assert {item.ignored for item in recording.find(POOLS[cloud])} == {pool}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_kubeconfig_holds_no_credential(cloud: str) -> None:
    document = json.loads(built(cloud)[1]["kubeconfig"])
    user = document["users"][0]["user"]
    assert list(user) == ["exec"]
    commands = {"aws": "aws", "azure": "kubelogin", "gcp": "gke-gcloud-auth-plugin"}
    assert user["exec"]["command"] == commands[cloud]
    assert document["clusters"][0]["cluster"]["server"].startswith("https://")
    assert document["clusters"][0]["cluster"]["certificate-authority-data"] == "Q0E="
    assert document["current-context"] == document["contexts"][0]["name"] == "warren-test-here"
    assert "token" not in json.dumps(user["exec"]).replace("get-token", "")


@everywhere
def test_kubernetes_provider_is_stable_and_secret(cloud: str, preview: bool) -> None:
    provider = plan(cloud, preview).find_one("pulumi:providers:kubernetes")
    assert provider.inputs["clusterIdentifier"] == "warren-test-here"
    assert provider.inputs["context"] == "warren-test-here"
    assert provider.depends_on, "objects must wait until nodes and access are there"
    assert preview or "kubeconfig" in provider.secrets


LOADED = """
import asyncio, json, sys
asyncio.set_event_loop(asyncio.new_event_loop())
from warren.components.settings import parse
from warren.components.clouds import build_cloud
from tests.support.recorder import record
from tests.support.cloud_regions import CONTEXT
spec = parse(json.loads(sys.argv[1])).regions["here"]
record(lambda: build_cloud("here", CONTEXT, spec))
print(json.dumps([name for name in ("pulumi_aws", "pulumi_azure_native", "pulumi_gcp")
                  if name in sys.modules]))
"""


@pytest.mark.parametrize("cloud", mark_others_as_soak([*CLOUDS, "existing"], "existing"))
def test_only_the_clouds_own_sdk_is_imported(cloud: str) -> None:
    command = [sys.executable, "-c", LOADED, json.dumps(values({"here": region(cloud)}))]
    result = subprocess.run(command, capture_output=True, text=True, check=True, timeout=PATIENCE)
    assert json.loads(result.stdout) == [SDKS[name] for name in SDKS if name == cloud]
