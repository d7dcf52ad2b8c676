"""Regions, zones and buckets obey the caller's options: providers, protection and dependencies."""

import json
from dataclasses import replace
from functools import cache

import pulumi
import pulumi_random as random
import pytest
from pulumi_aws import ProviderAssumeRoleArgs

from tests.support.cloud_regions import CLOUDS, CONTEXT, REGIONS, region, values
from tests.unit.components.clouds.existing_networks import within
from tests.unit.components.clouds.plans import CLUSTERS, PACKAGES, of_cloud
from tests.unit.components.clouds.programs import NAMINGS, create_provider, fail, read_login, run
from warren.components.backup.buckets import create_buckets
from warren.components.clouds import build_cloud, build_naming
from warren.components.clouds.dns import NamingArgs, RegionAddress
from warren.components.settings import parse
from warren.components.shared.engine_protocol import READ_STATE
from warren.testing.mocks import IDENTITIES

BACKUP = {
    "to": {"managed": {"aws": "us-west-2", "azure": "northeurope", "gcp": "asia-northeast2"}},
    "image": f"restic/restic:0.18.1@sha256:{'0' * 64}",
}
ELSEWHERE = {
    "aws": {"region": "eu-west-1"},
    "azure": {"location": "eastus"},
    "gcp": {"project": "another-project", "region": "us-west1"},
}
ROLE = "arn:aws:iam::123456789012:role/deploy"
ACCOUNT = "deploy@example-messaging.iam.gserviceaccount.com"
ADC = "--use_application_default_credentials"


def build_all(cloud, opts, settings=None, context=CONTEXT):
    """Registers an unprotected region with its bucket, and a zone, as an estate does."""
    here = settings or region(cloud, protect=False)
    stack = parse(values({"here": here}, backup=BACKUP, naming=NAMINGS[cloud]))
    name = context.resource_name("here")
    built = build_cloud(name, context.for_clouds(), stack.regions["here"], opts)
    create_buckets(context, stack, {"here": built})
    args = NamingArgs(context, {"here": RegionAddress("192.0.2.1", "A")}, ["here"], protect=False)
    build_naming(context.resource_name("names"), stack.naming, args, opts)


@cache
def run_with_options(cloud):
    """Returns the run with a provider elsewhere, and the options that the caller's transformation saw."""
    seen = {}

    def program():
        more = pulumi.ResourceOptions(
            protect=True,
            retain_on_delete=True,
            depends_on=[random.RandomString("first", length=1)],
            transformations=[lambda args: seen.update({(args.type_, args.name): args.opts})],
        )
        build_all(cloud, create_provider(cloud, **ELSEWHERE[cloud]).merge(more))

    return run(program), seen


def list_children(cloud):
    return [x for x in run_with_options(cloud)[0].recording.custom() if x.name != "first"]


@pytest.mark.parametrize("cloud", CLOUDS)
def test_every_resource_uses_the_callers_provider(cloud):
    recording = run_with_options(cloud)[0].recording
    assert [x.name for x in recording.find(f"pulumi:providers:{PACKAGES[cloud]}")] == ["mine"]
    assert {x.provider for x in of_cloud(recording, cloud)} == {"mine"}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_every_lookup_uses_the_callers_provider_in_the_regions_place(cloud):
    result = run(
        lambda: build_all(cloud, create_provider(cloud, **ELSEWHERE[cloud]), within(cloud))
    )
    assert result.calls
    assert all("::mine::" in call.provider for call in result.calls)
    regional = [x for x in result.calls if x.token not in IDENTITIES and cloud != "azure"]
    assert {x.args["region"] for x in regional} <= {REGIONS[cloud].get("region")}


@pytest.mark.parametrize(
    ("cloud", "key", "places", "without"),
    [
        ("aws", "region", {"us-east-1", "us-west-2"}, ("aws:iam/", "aws:route53/")),
        ("gcp", "project", {"example-messaging"}, ("gcp:kms/cryptoKey", "gcp:storage/bucketIAM")),
    ],
)
def test_a_provider_of_another_place_moves_no_resource(cloud, key, places, without):
    resources = of_cloud(run_with_options(cloud)[0].recording, cloud)
    assert {x.inputs.get(key) for x in resources if not x.type.startswith(without)} == places
    assert {x.inputs.get(key) for x in resources if x.type.startswith(without)} == {None}


def test_an_azure_provider_of_another_location_moves_no_resource():
    recording = run_with_options("azure")[0].recording
    located = ("ManagedCluster", "VirtualNetwork", "NatGateway", "PublicIPAddress", "Vault")
    located += ("NetworkSecurityGroup", "UserAssignedIdentity", "DiskEncryptionSet", "Workspace")
    found = {x.inputs.get("location") for type_ in located for x in recording.find(type_)}
    assert found == {"westeurope"}
    assert recording.find_one("StorageAccount", "here-backup").inputs["location"] == "northeurope"
    # A key has a location among its outputs only.
    assert not any("location" in x.inputs for x in recording.find("keyvault:Key"))


def test_one_provider_serves_two_regions():
    west = region("aws", region="us-west-2", network={"cidr": "10.11.0.0/16"})
    stack = parse(values({"east": region("aws"), "west": west}))

    def program():
        opts = create_provider("aws")
        for name, settings in stack.regions.items():
            build_cloud(name, CONTEXT, settings, opts)

    clusters = run(program, preview=True).recording.find(CLUSTERS["aws"])
    assert [x.inputs["region"] for x in clusters] == ["us-east-1", "us-west-2"]


@pytest.mark.parametrize(
    ("cloud", "key", "other"),
    [
        ("aws", "accountId", "210987654321"),
        ("azure", "subscriptionId", "00000000-0000-4000-8000-00000000000a"),
        ("azure", "tenantId", "00000000-0000-4000-8000-00000000000b"),
    ],
)
def test_a_provider_of_another_account_creates_nothing(cloud, key, other, monkeypatch):
    monkeypatch.setitem(next(x for x in IDENTITIES.values() if key in x), key, other)
    result = fail(lambda: build_all(cloud, create_provider(cloud)))
    assert f"is signed in to {key.removesuffix('Id')} {other}, but" in result.error
    assert "Pass a provider of that" in result.error
    assert of_cloud(result.recording, cloud) == []


@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_lost_region_asks_the_callers_provider_nothing(cloud):
    settings, lost = parse(values({"here": within(cloud)})), replace(CONTEXT, lost=("here",))
    result = run(
        lambda: build_cloud("here", lost, settings.regions["here"], create_provider(cloud))
    )
    assert {call.token for call in result.calls} <= {READ_STATE}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_what_a_release_deployed_keeps_its_own_provider(cloud):
    deployed = frozenset((PACKAGES[cloud], name) for name in ("here", "names"))
    context = replace(CONTEXT, deployed_providers=deployed)
    result = run(lambda: build_all(cloud, create_provider(cloud), context=context), preview=True)
    assert {x.provider for x in of_cloud(result.recording, cloud)} == {"here", "names"}


@pytest.mark.parametrize("cloud", CLOUDS)
def test_protect_reaches_every_resource(cloud):
    assert [x.urn for x in list_children(cloud) if not x.protect] == []


@pytest.mark.parametrize("cloud", CLOUDS)
def test_transformations_reach_every_resource_and_none_overrides_retention(cloud):
    seen = run_with_options(cloud)[1]
    options = {x.urn: seen[x.type, x.name] for x in list_children(cloud)}
    assert [urn for urn, opts in options.items() if opts.retain_on_delete is False] == []


@pytest.mark.parametrize("cloud", CLOUDS)
def test_every_resource_is_below_a_component_with_the_callers_dependency(cloud):
    recording = run_with_options(cloud)[0].recording
    first, by_urn = recording.find_one("RandomString", "first").urn, recording.by_urn()

    def is_waiting(item):
        return first in item.depends_on or is_waiting(by_urn[item.parent])

    assert all(map(is_waiting, list_children(cloud)))


@pytest.mark.parametrize(
    ("cloud", "provider", "arguments", "environment", "warning"),
    [
        (
            "aws",
            {"assume_roles": [{"role_arn": ROLE}], "profile": "ops"},
            f"--role-arn {ROLE} --profile ops",
            {},
            "",
        ),
        (
            "aws",
            {
                "assume_role_with_web_identity": {
                    "role_arn": ROLE,
                    "web_identity_token_file": "token",
                }
            },
            "--region us-east-1",
            {"AWS_ROLE_ARN": ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE": "token"},
            "",
        ),
        (
            "aws",
            {"assume_roles": [{"role_arn": ROLE, "external_id": "hidden"}]},
            ROLE,
            {},
            "an external ID",
        ),
        ("aws", {"assume_roles": [ProviderAssumeRoleArgs(role_arn=ROLE)]}, ROLE, {}, ""),
        ("aws", {"access_key": "hidden", "secret_key": "hidden"}, "", {}, "an access key"),
        ("azure", {"use_msi": True, "client_id": "app"}, "--login msi * --client-id app", {}, ""),
        (
            "azure",
            {"use_oidc": True, "client_id": "app", "oidc_token_file_path": "token"},
            "--login workloadidentity * --client-id app --federated-token-file token",
            {},
            "",
        ),
        (
            "azure",
            {"client_id": "app", "client_secret": "hidden"},
            "--login spn",
            {},
            "AZURE_CLIENT_SECRET",
        ),
        (
            "gcp",
            {
                "impersonate_service_account": ACCOUNT,
                "impersonate_service_account_delegates": ["via"],
            },
            f"--impersonate_service_account=via,{ACCOUNT}",
            {},
            "",
        ),
        (
            "gcp",
            {"credentials": "login.json"},
            ADC,
            {"GOOGLE_APPLICATION_CREDENTIALS": "login.json"},
            "",
        ),
        ("gcp", {"credentials": '{"private_key": "hidden"}'}, ADC, {}, "a key or a token"),
    ],
)
def test_the_kubeconfig_signs_in_as_the_provider_without_its_secrets(
    cloud, provider, arguments, environment, warning, monkeypatch
):
    warnings = []
    monkeypatch.setattr(pulumi.log, "warn", lambda text, *_: warnings.append(text))
    settings = parse(values({"here": region(cloud)})).regions["here"]
    result = run(lambda: build_cloud("here", CONTEXT, settings, create_provider(cloud, **provider)))
    login = read_login(result.recording)
    assert all(part in " ".join(login["args"]) for part in arguments.split(" * "))
    assert {x["name"]: x["value"] for x in login.get("env", ())} == environment
    assert "hidden" not in json.dumps([login, warnings])
    assert [warning in text for text in warnings] == ([True] if warning else [])


def test_a_written_login_overrides_that_of_the_azure_provider():
    settings = parse(values({"here": region("azure", login="azd")})).regions["here"]
    result = run(
        lambda: build_cloud("here", CONTEXT, settings, create_provider("azure", use_msi=True))
    )
    assert read_login(result.recording)["args"][:3] == ["get-token", "--login", "azd"]


@pytest.mark.parametrize(
    ("cloud", "names"),
    [
        ("aws", [("Cluster", "name"), ("Bucket", "bucket")]),
        ("azure", [("ManagedCluster", "nodeResourceGroup"), ("Vault", "vaultName"),
                   ("StorageAccount", "accountName"), ("Profile", "dnsConfig")]),
        ("gcp", [("Cluster", "name"), ("Bucket", "name"), ("Account", "accountId"),
                 ("ProjectBucketConfig", "bucketId")]),
    ],
)  # fmt: skip
def test_two_estates_share_no_name_in_the_state_or_the_cloud(cloud, names):
    def program():
        for prefix in ("", "second-"):
            build_all(cloud, None, context=replace(CONTEXT, prefix=prefix))

    recording = run(program).recording
    assert len(recording.by_urn()) == len(recording.resources)
    for type_, key in names:
        found = [json.dumps(x.inputs[key]) for x in recording.find(type_)]
        assert len(set(found)) == len(found) >= 2, type_
