"""Rules between keys, and what is accepted although it looks alike."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev, dev_with_changes
from warren.components.settings import SettingsError, parse


def test_dev_stack_parses() -> None:
    settings = parse(dev(), "dev")
    assert settings.regions["east"].broker.replicas == 3
    assert settings.regions["west"].broker.image == "lab.local/rabbitmq:4.3"


def test_shared_namespace_allows_the_default_namespace() -> None:
    values = dev()
    values["namespace"] = "default"
    with pytest.raises(SettingsError, match="shared_namespace: true if they already run there"):
        parse(values, "dev")
    values["shared_namespace"] = True
    assert parse(values, "dev").namespace == "default"


def test_a_pair_of_regions_is_linked_once_in_a_vhost() -> None:
    values = dev()
    values["links"].append({**values["links"][0], "exchanges": "orders"})
    with pytest.raises(SettingsError, match="combine both patterns in one link"):
        parse(values, "dev")


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("a/b", "./a/./b"),
        ("/x/a", "/x/y/../a"),
        ("//x/a", "/x/a"),
        ("~/.kube/config", "~/.kube/./config"),
        (None, None),
    ],
)
def test_equivalent_kubeconfig_paths_count_as_one_cluster(
    one: str | None, other: str | None
) -> None:
    def region(file: str | None) -> dict[str, Any]:
        return {"cloud": "existing", "context": "k", **({"kubeconfig": file} if file else {})}

    values = dev() | {"regions": {"east": region(one), "west": region(other)}}
    (line,) = collect_errors(values)
    assert line.startswith(
        "warren:regions.west.context: 'k' is already the context of region 'east'"
    )


def test_validation_does_not_depend_on_the_users_kubeconfig(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """That two files lead to one cluster is seen by `up`, which asks the clusters who they are."""
    monkeypatch.setenv("HOME", "/home/me")
    monkeypatch.setenv("KUBECONFIG", "/home/me/.kube/config")
    east: dict[str, Any] = {"cloud": "existing", "context": "k"}
    west = east | {"kubeconfig": "/home/me/.kube/config"}
    assert parse(dev() | {"regions": {"east": east, "west": west}}, "dev")


def test_valid_placement_and_image_references_are_accepted() -> None:
    values = dev_with_changes(
        "broker/placement",
        {
            "host": "preferred",
            "node_selector": {"example.com/disk": "fast"},
            "tolerations": [
                {"operator": "Exists"},
                {"key": "a", "value": "b", "effect": "NoExecute", "tolerationSeconds": 30},
            ],
        },
    )
    for image in (
        "lab.local/rabbitmq:4.3",
        "rabbitmq@sha256:" + "0" * 64,
        "registry.example.com:5000/a/b_c:4.3.5",
        "rabbitmq:management",
    ):
        values["broker"]["image"] = image
        assert parse(values, "dev").broker.image == image


@pytest.mark.parametrize("host", ["192.0.2.7", "10.1.2.3", "2001:db8::1", "mq.example.com", "mq"])
def test_routable_advertised_host_is_accepted(host: str) -> None:
    assert parse(dev_with_changes("regions/east/advertise", {"host": host}), "dev")


def test_regions_own_name_may_be_advertised_without_naming() -> None:
    values = dev_with_changes("regions/east/advertise", {"host": "east.rabbit.lab"})
    del values["naming"]
    assert parse(values, "dev")
    values["regions"]["east"]["advertise"]["host"] = "amqp.rabbit.lab"
    assert any("resolves to whichever region is primary" in line for line in collect_errors(values))


def test_shared_advertised_address_requires_a_gateway() -> None:
    values = dev_with_changes("regions/east/advertise", {"host": "192.0.2.7", "port": 30671})
    values["regions"]["west"]["advertise"] = {"host": "192.0.2.7", "port": 30671}
    (line,) = collect_errors(values)
    assert line.startswith(
        "warren:regions.west.advertise.host: region 'east' already advertises 192.0.2.7"
    )
    values["regions"]["west"]["advertise"]["port"] = 30672
    assert parse(values, "dev")
    values["regions"]["west"]["advertise"]["port"] = 30671
    values["mesh"] = {"istio": {"gateway": "istio-ingress/amqps"}}
    assert parse(values, "dev")


def test_gateway_namespace_must_differ_from_the_brokers() -> None:
    values = dev_with_changes("mesh/istio", {"gateway": "edge/amqps"})
    assert parse(values, "dev")
    values["namespace"] = "edge"
    assert any("the value of mesh.istio.gateway" in line for line in collect_errors(values))


def test_domain_ending_in_a_letter_label_is_accepted() -> None:
    for domain in ("mq.example.com", "1.2.example", "mq.xn--p1ai", "rabbit.lab2"):
        assert parse(dev_with_changes("domain", domain), "dev").domain == domain
