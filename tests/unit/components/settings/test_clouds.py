"""Settings of cloud regions: defaults, and errors that name the key and what would be right."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.cloud_regions import CLOUDS, region, values
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.clouds.aws import AwsRegion
from warren.components.settings.models.clouds.azure import AzureRegion
from warren.components.settings.models.clouds.gcp import GcpRegion


def errors(regions: dict[str, dict[str, Any]], **more: Any) -> str:
    with pytest.raises(SettingsError) as caught:
        parse(values(regions, **more))
    return str(caught.value)


def test_cloud_regions_have_the_expected_defaults() -> None:
    regions = parse(values({cloud: region(cloud) for cloud in CLOUDS})).regions
    aws, azure, gcp = regions["aws"], regions["azure"], regions["gcp"]
    assert isinstance(aws, AwsRegion)
    assert isinstance(azure, AzureRegion)
    assert isinstance(gcp, GcpRegion)
    assert aws.nodes.machine_type == "m7i.xlarge"
    assert azure.nodes.machine_type == "Standard_D4s_v5"
    assert gcp.nodes.machine_type == "n2-standard-4"
    assert (aws.storage.type, aws.storage.iops, aws.storage.throughput) == ("gp3", 3000, 125)
    assert azure.storage.sku == "Premium_LRS"
    assert gcp.storage.type == "pd-ssd"
    for item in (aws, azure, gcp):
        assert item.storage.reclaim == "Retain"
        assert item.protect is True
        assert item.nodes.per_zone == 1
        assert item.log_retention_days == 90


@pytest.mark.parametrize("cloud", CLOUDS)
def test_api_authorized_is_required(cloud: str) -> None:
    lacking = region(cloud)
    del lacking["api"]
    assert "regions.here.api: missing" in errors({"here": lacking})


@pytest.mark.parametrize("named", [{}, {"cloud": "alibaba"}])
def test_missing_or_unknown_cloud_is_refused(named: dict[str, str]) -> None:
    assert "regions.here.cloud: write one of existing, aws, azure, gcp" in errors({"here": named})


def test_a_region_may_be_named_like_a_cloud() -> None:
    text = errors({"azure": region("azure", nodes={"per_zone": 0})})
    assert "warren:regions.azure.nodes.per_zone:" in text


def test_networks_of_two_regions_may_not_overlap() -> None:
    text = errors(
        {
            "one": region("aws", network={"cidr": "10.10.0.0/16"}),
            "two": region("gcp", network={"cidr": "10.10.128.0/17"}),
        }
    )
    assert "regions.two.network.cidr: 10.10.128.0/17 overlaps 10.10.0.0/16" in text
    assert "10.0.0.0/17 is free" in text


def test_ranges_inside_a_cluster_may_be_shared_but_not_meet_a_network() -> None:
    shared = {
        "one": region("aws", network={"cidr": "10.1.0.0/16", "services": "172.20.0.0/16"}),
        "two": region("azure", network={"cidr": "10.2.0.0/16", "services": "172.20.0.0/16"}),
    }
    assert set(parse(values(shared)).regions) == {"one", "two"}
    shared["one"]["network"]["services"] = "10.2.128.0/17"
    assert "regions.one.network.services: 10.2.128.0/17 overlaps 10.2.0.0/16" in errors(shared)


def test_pods_and_services_of_a_cluster_may_not_overlap() -> None:
    text = errors({"here": region("azure", network={"pods": "172.20.128.0/17"})})
    assert "regions.here.network.pods: 172.20.128.0/17 overlaps 172.20.0.0/16" in text


@pytest.mark.parametrize("service", [{}, {"type": "NodePort"}])
@pytest.mark.parametrize("cloud", ["aws", "existing"])
def test_exposed_service_without_allowed_sources_is_refused(
    cloud: str, service: dict[str, Any]
) -> None:
    text = errors({"here": region(cloud)}, broker={"service": service})
    assert "regions.here.broker.service.allowed_sources: empty" in text


def test_cluster_ip_service_needs_no_allowed_sources() -> None:
    inside = parse(values({"here": region("aws")}, broker={"service": {"type": "ClusterIP"}}))
    assert inside.regions["here"].broker.service.type == "ClusterIP"


LINKED = {
    "broker": {},
    "topology": {"vhosts": {"v": {"exchanges": {"e": {}}}}},
    "links": [{"from": "here", "to": "there", "vhost": "v", "exchanges": "e"}],
}


def test_a_link_lets_the_other_region_in_if_its_addresses_are_known() -> None:
    there = region("gcp")
    assert parse(values({"here": region("aws"), "there": there}, **LINKED)).links
    unknown = region("existing")
    text = errors({"here": region("aws"), "there": unknown}, **LINKED)
    assert "regions.here.broker.service.allowed_sources: empty" in text
    known = region("existing", egress=["192.0.2.1/32"])
    assert parse(values({"here": region("aws"), "there": known}, **LINKED)).links


NAMING = {"cloud": "gcp", "project": "example-messaging", "checker_ranges": ["192.0.2.0/24"]}
THIRTY = {"health_check": {"interval": 30}}


@pytest.mark.parametrize(
    ("cloud", "naming", "message"),
    [
        (
            "azure",
            {"cloud": "azure", **{key: region("azure")[key] for key in ("subscription", "tenant")}},
            "checker_ranges: missing; write the address ranges of",
        ),
        ("gcp", NAMING, "health_check.interval: "),
        ("aws", {"cloud": "aws", "account": "1"}, "naming.account: '1' is not an AWS account"),
        ("aws", {"cloud": "dyn"}, "naming"),
    ],
)
def test_invalid_naming_settings_are_refused(
    cloud: str, naming: dict[str, Any], message: str
) -> None:
    assert message in errors({"here": region(cloud)}, naming=naming)


def test_naming_on_google_follows_addresses() -> None:
    parsed = parse(values({"here": region("gcp")}, naming={**NAMING, **THIRTY}))
    assert parsed.naming is not None
    with_address = region("aws", advertise={"host": "192.0.2.7"})
    assert parse(values({"here": with_address}, naming={**NAMING, **THIRTY})).naming is not None
    own = {"here": region("aws")}
    assert parse(values(own, naming={**NAMING, **THIRTY})).naming is not None


HIDDEN = {"service.beta.kubernetes.io/aws-load-balancer-internal": "true"}


@pytest.mark.parametrize(
    "changes",
    [
        {"broker": {"service": {"annotations": HIDDEN}}},
        {"advertise": {"host": "mq.example.com"}},
    ],
)
def test_cloud_dns_refuses_regions_with_host_names(changes: dict[str, Any]) -> None:
    text = errors({"here": region("aws", **changes)}, naming={**NAMING, **THIRTY})
    assert "region 'here' has a host name" in text


def test_a_signed_zone_on_google_takes_one_address_a_region() -> None:
    """With health checks, which two regions need (Cloud DNS, "Health checks")."""
    regions = {"here": region("aws"), "there": region("gcp")}
    text = errors(regions, naming={**NAMING, **THIRTY})
    assert "naming.dnssec: " in text
    assert "region 'here' has 3" in text
    assert "dnssec: false" in text
    parsed = parse(values(regions, naming={**NAMING, **THIRTY, "dnssec": False}))
    assert parsed.naming is not None
    unlisted = values(regions, naming={**NAMING, **THIRTY})
    unlisted["dr"] = {"primary": "there"}
    assert parse(unlisted).naming is not None, "a region that never has the name may have several"
