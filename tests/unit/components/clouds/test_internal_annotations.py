"""A load balancer that is meant to be internal gets its own cloud's annotation, or is refused."""

import pulumi
import pytest

import warren.components as mq
from tests.support.cloud_regions import CLOUDS, region, values
from tests.support.outside_links import deploy_by_release
from tests.unit.components.clouds.private_stacks import (
    APPLICATIONS,
    EAST,
    INTERNAL,
    create_brokers,
    create_cluster,
    describe_stack,
)
from tests.unit.components.guards import failovers
from warren import testing
from warren.components.hold.outage import Outage
from warren.components.program import build
from warren.components.rabbitmq.broker import services
from warren.components.settings import SettingsError, parse
from warren.components.settings.errors import format_findings
from warren.components.settings.models.clouds.load_balancer import choose_region_annotations
from warren.components.settings.rules.unsafe import find_unsafe

(AWS,), (AZURE,), (GCP,) = (INTERNAL[cloud] for cloud in ("aws", "azure", "gcp"))
SCHEME = "service.beta.kubernetes.io/aws-load-balancer-scheme"
TYPE = "service.beta.kubernetes.io/aws-load-balancer-type"
ORACLE = "service.beta.kubernetes.io/oci-load-balancer-internal"
FOREIGN = {"aws": INTERNAL["gcp"], "azure": INTERNAL["aws"], "gcp": INTERNAL["azure"]}


def parse_region(cloud, annotations, **service):
    place = {"cloud": cloud, "context": "east"} if cloud == "existing" else region(cloud)
    service |= {"allowed_sources": [APPLICATIONS], "annotations": annotations}
    return parse(values({"east": place}, broker={"service": service}))


def list_refusals(settings):
    return format_findings(find_unsafe(settings))


@pytest.mark.parametrize("cloud", CLOUDS)
def test_another_clouds_annotation_does_not_leave_the_load_balancer_public(cloud):
    for program in (
        lambda: build(parse_region(cloud, FOREIGN[cloud])),
        lambda: create_brokers(cloud, "east", service={"annotations": FOREIGN[cloud]}),
    ):
        service = testing.run_program(program).find_one("Service", "east-amqps")
        assert INTERNAL[cloud].items() <= service.inputs["metadata"]["annotations"].items()


@pytest.mark.parametrize(
    ("cloud", "given", "chosen"),
    [
        ("azure", {AZURE: "True"}, {AZURE: "true"}),
        ("gcp", {GCP: "INTERNAL"}, {GCP: "Internal"}),
        ("aws", {SCHEME: "internal"}, {AWS: "true"}),
        ("aws", {SCHEME: "Internal"}, {SCHEME: "internal", AWS: "true"}),
        ("existing", {AZURE: "True"}, {AZURE: "true"}),
        ("aws", {SCHEME: "internal", TYPE: "external"}, {}),
        ("azure", {AZURE: "true", GCP: "INTERNAL"}, {}),
        ("azure", {AZURE: "false"}, {}),
        ("azure", {AZURE: "true", f"{AZURE}-subnet": "internal"}, {}),
        ("existing", {ORACLE: "true"}, {}),
        ("existing", {ORACLE.replace("oci", "ncloud"): "true"}, {}),
        ("azure", {AZURE: "true", ORACLE: "true"}, {}),
        ("azure", {AZURE.replace("internal", "resource-group"): "internal"}, {}),
        ("aws", {AWS.replace("internal", "additional-resource-tags"): "team=internal"}, {}),
        ("aws", {AWS: "true", SCHEME: "internet-facing"}, {}),
    ],
)
def test_annotation_that_the_cloud_ignores_is_corrected_and_no_other(cloud, given, chosen):
    settings = parse_region(cloud, given)
    assert choose_region_annotations(settings.regions["east"]) == chosen
    assert list_refusals(settings) == []


@pytest.mark.parametrize(
    ("cloud", "given", "remedy"),
    [
        ("azure", {AZURE: "yes"}, f'write {AZURE}: "true"'),
        ("gcp", {GCP: "Private"}, f'write {GCP}: "Internal"'),
        ("existing", {AZURE.replace("load-b", "loadb"): "true"}, f'write {AZURE}: "true"'),
        ("azure", {AZURE.replace("internal", "intenal"): "true"}, f'write {AZURE}: "true"'),
        ("aws", {SCHEME: "internal", AWS: "false"}, "remove one of them"),
        ("azure", {AZURE: "false", GCP: "Internal"}, "remove one of them"),
        ("aws", {AWS: "true", SCHEME: "internet-facing", TYPE: "external"}, "remove one of them"),
        ("azure", {ORACLE: "true"}, f'write {AZURE}: "true"'),
        ("azure", {"service.beta.kubernetes.io/azure-internal-load-balancer": "true"}, AZURE),
        ("azure", {AZURE.replace("load-b", "loadb"): "yes"}, f'write {AZURE}: "true"'),
        ("aws", {AWS.replace("load-b", "loadb"): "0.0.0.0/0"}, f'write {AWS}: "true"'),
        ("gcp", {"networking.gke.io/internal-load-balancer": "true"}, f'write {GCP}: "Internal"'),
        ("gcp", {"networking.gke.io/load-balancer-scheme": "Internal"}, f'write {GCP}: "Internal"'),
    ],
)
def test_annotation_whose_meaning_is_not_clear_is_refused(cloud, given, remedy):
    (refusal,) = list_refusals(parse_region(cloud, given))
    assert remedy in refusal


@pytest.mark.parametrize("cloud", ["aws", "existing"])
def test_public_scheme_that_overrules_the_internal_annotation_by_class_is_refused(cloud):
    given = {AWS: "true", SCHEME: "internet-facing"}
    settings = parse_region(cloud, given, load_balancer_class="service.k8s.aws/nlb")
    (refusal,) = list_refusals(settings)
    assert "remove one of them" in refusal


def test_corrected_load_balancer_that_no_link_reaches_is_refused_but_can_be_read():
    stack = describe_stack("azure", EAST, service={"annotations": {AZURE: "True"}})
    for place in stack["regions"].values():
        del place["advertise"]
    assert "joins it with no other" in str(list_refusals(parse(stack)))


@pytest.mark.parametrize(("own", "is_refused"), [({}, True), ({GCP: "Internal"}, False)])
def test_name_servers_with_another_clouds_annotation_are_refused(own, is_refused):
    stack = describe_stack("gcp", EAST)
    stack["naming"] = {"cloud": "coredns", "service": {"annotations": INTERNAL["azure"] | own}}
    assert (f'write {GCP}: "Internal"' in str(list_refusals(parse(stack)))) == is_refused


def test_running_public_load_balancer_fails_over_and_is_replaced_only_when_asked():
    def write_program(roles, value):
        return failovers.write_program(roles, service={"annotations": {AZURE: value}})

    def find_service(update):
        return next(one for urn, one in update.registered.items() if urn.endswith("::west-amqps"))

    deployed = deploy_by_release("14edfc7e", write_program(failovers.FIRST, "True"))
    failover = deployed.prepare_next().run(write_program(failovers.LOST, "True"))
    assert "west has opened" in failover.read_summary()
    assert "*" in find_service(failover).ignore_changes
    unheld = write_program(failovers.LOST | {"hold_changes": False}, "True")
    failover = deployed.prepare_next().run(unheld)
    (kept,) = (one for urn, one in failover.outputs.items() if urn.endswith("::west-amqps"))
    assert kept["metadata"]["annotations"][AZURE] == "True"
    assert f'metadata.annotations["{AZURE}"]' not in find_service(failover).replace_on_changes
    with pytest.raises(
        SettingsError, match=f'(?s)the running one is public.*write {AZURE}: "true"'
    ):
        deployed.prepare_next().run(write_program(failovers.FIRST, "True"))
    asked = deployed.prepare_next().run(write_program(failovers.FIRST, "true"))
    assert f'metadata.annotations["{AZURE}"]' in find_service(asked).replace_on_changes


@pytest.mark.parametrize(("may_promote", "address"), [(True, None), (False, "10.10.223.250")])
def test_failover_gives_no_private_address_to_a_running_public_load_balancer(
    monkeypatch, may_promote, address
):
    given = {GCP: "INTERNAL"}
    monkeypatch.setattr(services, "read_load_balancer_annotations", lambda _: given)
    monkeypatch.setattr(services, "get_outage", lambda: Outage(may_fail_over_unheld=may_promote))
    stack = testing.run_program(
        lambda: create_brokers("gcp", "east", service={"annotations": given})
    )
    assert stack.find_one("Service", "east-amqps").inputs["spec"].get("loadBalancerIP") == address


def test_brokers_with_only_the_provider_of_an_eks_cluster_are_refused_an_ignored_scheme():
    def program():
        mq.RabbitMQCluster(
            "east",
            allowed_sources=[APPLICATIONS],
            service={"annotations": {SCHEME: "internal"}},
            opts=pulumi.ResourceOptions(provider=create_cluster("aws", "east").provider),
        )

    with pytest.raises(SettingsError, match=f'service.annotations: .* add "{AWS}": "true"'):
        testing.run_program(program)
