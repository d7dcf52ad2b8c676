"""What `remote_write` registers, and which servers are refused."""

import json

import pytest
import yaml

from tests.support.cloud_regions import errors, region, values
from tests.unit.components.prometheus.stacks import registered
from warren.components.settings import parse
from warren.components.settings.declarations import Declarations
from warren.components.settings.rules.warnings import list_warnings
from warren.plan.aws_policy import build_aws_policy

PLAIN = {"url": "https://metrics.example.com:8443/api/v1/write"}
AMAZON = {
    "url": "https://aps-workspaces.eu-west-1.amazonaws.com/workspaces/ws-12/api/v1/remote_write",
    "sigv4": {},
}
UUID = "00000000-0000-4000-8000-000000000009"
RULE = f"/subscriptions/{UUID}/resourceGroups/g/providers/Microsoft.Insights/dataCollectionRules/r"
AZURE = {
    "url": "https://a.ingest.monitor.azure.com/write",
    "azuread": {"data_collection_rule": RULE},
}


def build_stack(cloud, *servers):
    monitoring = {"kind": "own", "prometheus": {"remote_write": list(servers)}}
    return values({"here": region(cloud)}, monitoring=monitoring)


def read_pod(recording):
    return recording.find_one("StatefulSet", "here-prometheus").inputs["spec"]["template"]


def list_egress(recording):
    rules = recording.find_one("NetworkPolicy", "here-prometheus").inputs["spec"]["egress"]
    return {
        (peer["ipBlock"]["cidr"], port["port"])
        for rule in rules
        for peer in rule["to"]
        for port in rule["ports"]
        if "ipBlock" in peer and port["port"] != 53
    }


def test_prometheus_can_reach_the_server_and_read_its_token() -> None:
    server = PLAIN | {"authorization": {"secret_name": "login"}}
    recording = registered(parse(build_stack("existing", server)))
    config = yaml.safe_load(
        recording.find_one("ConfigMap", "here-prometheus-0").inputs["data"]["prometheus.yaml"]
    )
    pod = read_pod(recording)["spec"]
    (volume,) = [x for x in pod["volumes"] if x.get("secret", {}).get("secretName") == "login"]
    (mount,) = [x for x in pod["containers"][0]["volumeMounts"] if x["name"] == volume["name"]]
    login = {"credentials_file": f"{mount['mountPath']}/token"}
    assert config["remote_write"] == [PLAIN | {"authorization": login}]
    assert list_egress(recording) == {("0.0.0.0/0", 8443)}
    assert "serviceAccountName" not in pod


def test_on_aws_prometheus_gets_a_role_for_its_workspace_alone() -> None:
    settings = parse(build_stack("aws", AMAZON))
    recording = registered(settings)
    (statement,) = json.loads(recording.find_one("RolePolicy", "here-metrics").inputs["policy"])[
        "Statement"
    ]
    assert statement["Action"] == ["aps:RemoteWrite"]
    assert statement["Resource"] == ["arn:aws:aps:eu-west-1:*:workspace/ws-12"]
    association = recording.find_one("PodIdentityAssociation", "here-metrics")
    assert association.inputs["serviceAccount"] == read_pod(recording)["spec"]["serviceAccountName"]
    assert association.urn in recording.find_one("ServiceAccount", "here-prometheus").depends_on
    assert list_egress(recording) == {("0.0.0.0/0", 443), ("169.254.170.23/32", 80)}
    deployer = build_aws_policy(
        Declarations().add_settings(settings), "warren", "prod", region("aws")["account"]
    )
    assert str(deployer).count("role/here-metrics-*") == 2  # to create it, and to pass it


def test_on_azure_prometheus_gets_an_identity_for_its_rule_alone() -> None:
    recording = registered(parse(build_stack("azure", AZURE)))
    (assignment,) = [item for item in recording.find("RoleAssignment") if "metrics" in item.name]
    assert assignment.inputs["scope"] == RULE
    pod = read_pod(recording)
    subject = recording.find_one("FederatedIdentityCredential", "here-metrics").inputs["subject"]
    assert subject == f"system:serviceaccount:rabbitmq:{pod['spec']['serviceAccountName']}"
    config = recording.find_one("ConfigMap", "here-prometheus-0").inputs["data"]["prometheus.yaml"]
    assert yaml.safe_load(config)["remote_write"][0]["azuread"] == {
        "cloud": "AzurePublic",
        "sdk": {},
    }
    assert pod["metadata"]["labels"]["azure.workload.identity/use"] == "true"


def test_an_existing_cluster_uses_the_given_identity() -> None:
    recording = registered(parse(build_stack("existing", AZURE | {"azuread": {"client_id": UUID}})))
    account = recording.find_one("ServiceAccount", "here-prometheus").inputs["metadata"]
    assert account["annotations"] == {"azure.workload.identity/client-id": UUID}


@pytest.mark.parametrize(
    ("cloud", "servers", "text"),
    [
        ("gcp", [AMAZON], "sigv4: needs the workload identity of aws"),
        ("gcp", [{"url": "https://monitoring.googleapis.com/v1"}], "url: Google Cloud's"),
        ("existing", [AZURE], "data_collection_rule: warren creates no identity"),
        ("existing", [PLAIN | {"regions": ["there"]}], "regions: 'there' is not a region"),
        ("existing", [PLAIN, PLAIN], "url: here already writes"),
        ("existing", [PLAIN | {"sigv4": {}}], "url: is not that of a workspace"),
        (
            "existing",
            [{"url": "http://a", "authorization": {"secret_name": "a"}}],
            "url: needs TLS",
        ),
        ("aws", [AMAZON | {"authorization": {"secret_name": "a"}}], "takes one login"),
        ("azure", [AZURE, PLAIN | {"azuread": {"client_id": UUID}}], "has one identity"),
    ],
)
def test_a_server_that_could_not_be_written_to_is_refused(cloud, servers, text) -> None:
    assert text in str(errors(build_stack(cloud, *servers)))


@pytest.mark.parametrize(("cloud", "is_warned"), [("aws", True), ("existing", False)])
def test_an_operator_that_nobody_installs_is_warned_of(cloud, is_warned) -> None:
    settings = parse(values({"here": region(cloud)}, monitoring={"kind": "operator"}))
    assert any("CRDs" in text for text in list_warnings(settings)) is is_warned
