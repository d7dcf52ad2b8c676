"""Arguments of every resource against its SDK's annotations, enums and named values."""

from dataclasses import replace

import pytest
from typer.testing import CliRunner

from tests.support.changes import MISSING, copy_with_value
from tests.support.paths import PROJECT
from tests.unit.rendered.manifests import VARIANTS, steps
from warren.cli.app import app
from warren.plan import arguments
from warren.plan.model import Plan
from warren.plan.sdk import annotations as sdk
from warren.values import UNKNOWN, mark_secret, reveal_secrets

VPC = "aws:ec2/vpc:Vpc"
EKS = "aws:eks/cluster:Cluster"
HEALTH = "aws:route53/healthCheck:HealthCheck"
AKS = "azure-native:containerservice:ManagedCluster"
POOL = "azure-native:containerservice:AgentPool"
GKE = "gcp:container/cluster:Cluster"
NAT = "gcp:compute/routerNat:RouterNat"
SET = "kubernetes:apps/v1:StatefulSet"
SERVICE = "kubernetes:core/v1:Service"


def wrong(type_, path, value):
    """A resource of the production stack with one value set, or taken out."""
    step = next(item for item in steps("prod") if item.type == type_)
    return replace(step, inputs=copy_with_value(reveal_secrets(step.inputs), path, value))


@pytest.mark.parametrize("stack", VARIANTS)
def test_every_resource_matches_its_sdk(stack: str) -> None:
    found = steps(stack)
    judged = [step for step in found if step.custom]
    assert len(judged) > 40
    # Every type is known, and is judged by properties that the SDK really has.
    assert all(sdk.resource_properties(step.type) for step in judged)
    assert [str(fault) for fault in arguments.find_argument_faults(found)] == []


@pytest.mark.parametrize(
    ("type_", "path", "value", "complaint"),
    [
        (VPC, "cidrBloc", "10.0.0.0/16", "unknown property; cidrBlock is meant?"),
        (VPC, "enableDnsHostnames", "yes", '"yes" is not true or false'),
        (VPC, "tags", ["warren"], '["warren"] is not an object'),
        (VPC, "tags.warren", 1, "1 is not a text"),
        (EKS, "roleArn", MISSING, "is required, and missing"),
        (EKS, "vpcConfig.subnetIds", "subnet-1", '"subnet-1" is not a list'),
        (EKS, "vpcConfig.subnetIds", MISSING, "is required, and missing"),
        (EKS, "vpcConfig.endpointPublicAcces", True, "unknown property; endpointPublicAccess"),
        (EKS, "accessConfig.authenticationMode", "api", "is none of CONFIG_MAP, API, API_AND"),
        (HEALTH, "type", "UDP", "is none of HTTP, HTTPS, HTTP_STR_MATCH"),
        (AKS, "networkProfile.outboundType", "natGateway", '"natGateway" is none of'),
        (AKS, "sku.tier", "Basic", "is none of Premium, Standard, Free"),
        (AKS, "agentPoolProfiles.0.osSKU", "Debian", "is none of"),
        (AKS, "agentPoolProfiles.0.count", "1", '"1" is not a whole number'),
        (AKS, "agentPoolProfiles.0.name", MISSING, "is required, and missing"),
        (POOL, "mode", "system", "System is meant?"),
        (POOL, "enableEncryptionAtHost", 1, "1 is not true or false"),
        (GKE, "loggingConfig.enableComponents.0", "SYSTEM", "is none of SYSTEM_COMPONENTS"),
        (NAT, "natIpAllocateOption", "MANUAL", "MANUAL_ONLY is meant?"),
        (NAT, "logConfig", True, "true is not an object"),
        (SET, "spec.replicas", 2.5, "2.5 is not a whole number"),
        (SET, "spec.template.spec.containers.0.imagePull", "Never", "imagePullPolicy is meant?"),
        (SET, "kind", "Deployment", "is none of StatefulSet"),
        (SERVICE, "spec.ports.0.targetPort", True, "true is not a whole number or a text"),
        (SERVICE, "spec.type", "Balancer", "is none of ExternalName, ClusterIP"),
    ],
)
def test_a_wrong_argument_is_refused_by_name_and_path(type_, path, value, complaint):
    step = wrong(type_, path, value)
    found = arguments.find_argument_faults([step])
    shown = ".".join(f"[{key}]" if key.isdigit() else key for key in path.split("."))
    assert [(x.type, x.name, x.path) for x in found] == [
        (type_, step.name, shown.replace(".[", "["))
    ]
    assert complaint in found[0].message


def test_unknown_resource_type_is_refused() -> None:
    step = replace(wrong(VPC, "cidrBlock", "10.0.0.0/16"), type="aws:ec2/vpc:Vpx")
    assert [str(x) for x in arguments.find_argument_faults([step])] == [
        f"aws:ec2/vpc:Vpx {step.name}: type: the SDK has no resource type aws:ec2/vpc:Vpx"
    ]
    nowhere = replace(step, type="aws:nowhere/vpc:Vpc")
    assert "no resource type" in arguments.find_argument_faults([nowhere])[0].message


MONITOR = "kubernetes:monitoring.coreos.com/v1:PodMonitor"


def _custom(type_, **inputs):
    given = {"apiVersion": "monitoring.coreos.com/v1", "kind": "PodMonitor", **inputs}
    return replace(wrong(SERVICE, "metadata.name", "x"), type=type_, inputs=given)


def test_only_metadata_of_a_custom_resource_is_checked() -> None:
    """As `monitoring.kind: operator` has them: what is in them is said by a definition in the cluster."""
    given = {"metadata": {"name": "rabbitmq"}, "spec": {"whatever": [1]}}
    assert arguments.find_argument_faults([_custom(MONITOR, **given)]) == []
    (fault,) = arguments.find_argument_faults([_custom(MONITOR, metadata={"nam": "rabbitmq"})])
    assert fault.path == "metadata.nam"
    shipped = arguments.find_argument_faults(
        [_custom("kubernetes:nowhere.k8s.io/v1:PodMonitor", **given)]
    )
    assert "no resource type" in shipped[0].message


def test_secret_argument_is_checked_without_being_shown() -> None:
    step = wrong(SERVICE, "metadata.name", mark_secret(5711))
    assert [x.message for x in arguments.find_argument_faults([step])] == ["[secret] is not a text"]
    assert (
        arguments.find_argument_faults([wrong(SERVICE, "metadata.name", mark_secret("name"))]) == []
    )


def test_unknown_values_are_not_checked() -> None:
    for key in ("roleArn", "vpcConfig", "accessConfig"):
        assert arguments.find_argument_faults([wrong(EKS, key, UNKNOWN)]) == []


def test_json_encoded_provider_arguments_are_checked() -> None:
    type_ = "pulumi:providers:aws"
    assert (
        arguments.find_argument_faults([wrong(type_, "allowedAccountIds", '["123456789012"]')])
        == []
    )
    for value in ('["1", 2]', "[", '"1"'):
        assert arguments.find_argument_faults([wrong(type_, "allowedAccountIds", value)]), value
    assert arguments.find_argument_faults([wrong(type_, "allowedAccountId", '["123456789012"]')])


def test_open_ended_value_list_is_not_treated_as_an_enum() -> None:
    documented = sdk.documented_values
    assert documented("Valid values are `a` or `b`.") == ("a", "b")
    assert documented("Possible values are: `A`, `B`, and `C`. Default `A`.") == ("A", "B", "C")
    assert documented("Valid values: `a`, `b`, others on request.") == ()
    assert documented("Must be set when `a` or `b` is.") == ()


def test_plan_with_policies_reports_wrong_arguments(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = Plan("prod", [wrong(POOL, "mode", "system")], {})
    monkeypatch.setattr("warren.plan.offline.make_plan", lambda *_: plan)
    monkeypatch.setattr("gc.disable", lambda: None)  # it would last for all tests after this one
    result = CliRunner().invoke(
        app, ["plan", "--stack", "prod", "--policies", "--cwd", str(PROJECT)]
    )
    assert result.exit_code == 1
    assert "System is meant?" in result.output
