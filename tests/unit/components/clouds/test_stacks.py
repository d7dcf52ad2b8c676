"""The production stack and the examples: each loads, registers, and shows what its README says.

The policies say that production protects its messages, and more (`tests/unit/policies/test_stack.py`).
"""

import json

import pytest

from tests.support.stack_files import FILES, config, registered, settings
from tests.unit.components.clouds.plans import CLUSTERS, PACKAGES
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.testing import UNKNOWN
from warren.testing.mocks import PASSWORD, PRIVATE_KEY

RUNS = [
    *(pytest.param(name, False, id=f"{name}-update") for name in FILES),
    # `tests/unit/rendered` has previews of the examples too, as offline plans.
    *(
        pytest.param(
            name, True, id=f"{name}-preview", marks=() if name == "prod" else pytest.mark.soak
        )
        for name in FILES
    ),
]


def test_prod_and_example_stacks_are_discovered() -> None:
    assert set(FILES) >= {"prod", "aws-two-regions", "china-pair", "single-region"}


@pytest.mark.parametrize(("name", "preview"), RUNS)
def test_registers_a_broker_and_a_cluster_for_each_region(name: str, preview: bool) -> None:
    spec, recording = settings(name), registered(name, preview=preview)
    brokers = [
        x for x in recording.find("StatefulSet") if x.inputs["metadata"]["name"] == "rabbitmq"
    ]
    assert [item.provider for item in brokers] == sorted(spec.regions)
    for cloud, type_ in CLUSTERS.items():
        expected = sorted(key for key, region in spec.regions.items() if region.cloud == cloud)
        assert [item.name for item in recording.find(type_)] == expected


@pytest.mark.parametrize("name", FILES)
def test_no_resource_falls_to_a_default_provider(name: str) -> None:
    clouds = {region.cloud for region in settings(name).regions.values()} - {"existing"}
    expected = {PACKAGES[cloud] for cloud in clouds} | {"kubernetes"}
    assert expected <= set(config(name)["pulumi:disable-default-providers"])
    for item in registered(name, preview=False).custom():
        if item.type.split(":")[0] in {*PACKAGES.values(), "kubernetes"}:
            assert item.provider_reference, f"{item.type} {item.name}"
            assert "::default" not in item.provider_reference


@pytest.mark.parametrize(("name", "preview"), RUNS)
def test_load_balancers_allow_only_clients_and_linked_regions(name: str, preview: bool) -> None:
    spec, recording = settings(name), registered(name, preview=preview)
    addresses = {"aws": 3, "azure": 3, "gcp": 2}
    # Route 53 checks from three regions with two ranges each, and from one of all of them.
    checkers = 7 if spec.naming and spec.naming.cloud == "aws" else 0
    ends = {(link.from_, link.to) for link in spec.links}
    for region, own in spec.regions.items():
        load_balancer = recording.find_one("Service", f"{region}-amqps").inputs["spec"]
        sources, clients = (
            load_balancer["loadBalancerSourceRanges"],
            own.broker.service.allowed_sources,
        )
        peers = {x for pair in ends if region in pair for x in pair} - {region}
        others = [spec.regions[peer] for peer in peers]
        nat = 3 if own.cloud == "aws" else 0
        assert len(sources) == len(clients) + checkers + nat + sum(
            len(x.egress) if isinstance(x, ExistingRegion) else addresses[x.cloud] for x in others
        )
        assert set(clients) <= set(sources)
        assert "0.0.0.0/0" not in sources
        if not preview:
            assert UNKNOWN not in sources
            assert len(set(sources)) == len(sources)


@pytest.mark.parametrize("name", [*FILES, "dev"])
def test_private_keys_and_passwords_are_always_marked_secret(name: str) -> None:
    """In no property of any resource, unless Pulumi knows that it is a secret."""
    hidden = 0
    for item in registered(name, preview=False).resources:
        for word in (PRIVATE_KEY, PASSWORD):
            assert word not in json.dumps(item.seen), item.urn
            hidden += word in json.dumps(item.inputs)
    assert hidden >= 10, "the keys and passwords of the answers must have been somewhere"


def test_production_is_on_three_clouds_linked_both_ways() -> None:
    spec = settings("prod")
    places = {name: region.cloud for name, region in spec.regions.items()}
    assert places == {"use1": "aws", "weu": "azure", "ane1": "gcp"}
    assert spec.dr.primary == "use1"
    pairs = {(link.from_, link.to) for link in spec.links}
    for standby in spec.dr.standby:
        assert {("use1", standby), (standby, "use1")} <= pairs
    for region in spec.regions.values():
        assert (region.broker.replicas, region.broker.storage) == (3, "100Gi")
        assert region.broker.image.startswith("rabbitmq:4.3.5-management@sha256:")
        assert region.protect


def test_prod_has_a_dns_record_for_every_region() -> None:
    found = registered("prod", preview=False).find("aws:route53/record:Record")
    records = {item.name: item.inputs for item in found}
    assert records["names-use1"]["type"] == "CNAME"
    assert records["names-weu"]["type"] == records["names-ane1"]["type"] == "A"
    # The first by name, not the primary: who has the name is decided by health checks alone.
    assert records["names-amqp-first"]["records"] == ["ane1.mq.example.com"]
