"""What is registered for Istio, and that its definitions take it."""

from __future__ import annotations

import copy
import functools
import re
from typing import Any

import pytest

from tests.support.cloud_regions import region, values
from tests.support.recorder import Recorded, Recording, record
from tests.unit.components.rabbitmq.mesh.crds import faults
from warren.clients.objects import make_reference
from warren.components.estate import Estate, EstateArgs, build_context
from warren.components.program import build
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.stack import Settings
from warren.plan import arguments
from warren.plan.model import Step

CUSTOM = "kubernetes:networking.istio.io/"
NAMESPACE = "kubernetes:core/v1:Namespace"


def stack(istio: dict[str, Any] | None) -> Settings:
    regions = {name: region("existing", context=name) for name in ("east", "west")}
    return parse(values(regions, **({} if istio is None else {"mesh": {"istio": istio}})))


def registered(istio: dict[str, Any] | None) -> Recording:
    settings = stack(istio)
    return record(lambda: Estate("estate", EstateArgs(build_context(settings), settings)) and None)


@functools.cache
def meshed() -> Recording:
    return registered({"gateway": "istio-ingress/amqps", "connect_timeout": "2m"})


def objects(recording: Recording) -> list[Recorded]:
    return [item for item in recording.resources if item.type.startswith(CUSTOM)]


def one(kind: str, name: str = "rabbitmq") -> dict[str, Any]:
    (found,) = (
        item.inputs
        for item in objects(meshed())
        if (item.provider, item.inputs["kind"]) == ("west", kind)
        and item.inputs["metadata"]["name"] == name
    )
    return found


def test_no_mesh_objects_by_default() -> None:
    def urns(settings: Settings) -> set[str]:
        return {item.urn for item in record(lambda: build(settings)).resources}

    without_mesh = urns(stack(None))
    assert not {urn for urn in without_mesh if "istio" in urn or "warren:mesh" in urn}
    assert without_mesh < urns(stack({}))
    labels = registered(None).find(NAMESPACE)[0].inputs["metadata"]["labels"]
    assert "istio-injection" not in labels


def test_each_region_has_its_own_objects() -> None:
    rules = {("DestinationRule", "rabbitmq"), ("DestinationRule", "rabbitmq-amqps")}
    found = [
        (item.provider, item.inputs["kind"], item.inputs["metadata"]["name"])
        for item in objects(meshed())
    ]
    assert sorted(found) == sorted(
        (name, *item)
        for name in ("east", "west")
        for item in (*rules, ("VirtualService", "rabbitmq"))
    )
    without = {item.inputs["kind"] for item in objects(registered({}))}
    assert without == {"DestinationRule"}


def test_objects_match_istios_crds() -> None:
    found = [*objects(meshed()), *objects(registered({}))]
    assert [fault for item in found for fault in faults(item.inputs)] == []


@pytest.mark.parametrize(
    ("kind", "change", "complaint"),
    [
        ("DestinationRule", lambda s: s.update(hosts=["a"]), "spec.hosts: no such field"),
        ("DestinationRule", lambda s: s["trafficPolicy"]["tls"].update(mode="OFF"), "mode"),
        (
            "DestinationRule",
            lambda s: s["trafficPolicy"]["connectionPool"]["tcp"].update(maxConnection=1),
            "maxConnection: no such field",
        ),
        (
            "DestinationRule",
            lambda s: s["trafficPolicy"]["outlierDetection"].update(consecutive5xxErrors="many"),
            "consecutive5xxErrors",
        ),
        ("VirtualService", lambda s: s["tls"][0]["match"][0].pop("sniHosts"), "sniHosts"),
        ("VirtualService", lambda s: s["tls"][0]["route"][0].update(port=1), "no such field"),
    ],
)
def test_crd_check_detects_invalid_objects(kind: str, change: Any, complaint: str) -> None:
    document = copy.deepcopy(one(kind))
    change(document["spec"])
    assert complaint in str(faults(document))


def test_objects_pass_the_sdk_argument_check() -> None:
    steps = [
        Step("create", item.urn, item.type, item.name, item.parent, custom=True, inputs=item.inputs)
        for item in objects(meshed())
    ]
    assert arguments.find_argument_faults(steps) == []


def test_embedded_engine_builds_istio_api_paths() -> None:
    paths = {make_reference(item.inputs).path() for item in objects(meshed())}
    base = "/apis/networking.istio.io/v1/namespaces/rabbitmq"
    assert paths == {
        f"{base}/destinationrules/rabbitmq",
        f"{base}/destinationrules/rabbitmq-amqps",
        f"{base}/virtualservices/rabbitmq",
    }


@pytest.mark.parametrize("name", ["rabbitmq", "rabbitmq-amqps"])
def test_destination_rule_names_an_existing_service_and_sets_no_tls(name: str) -> None:
    services = {
        item.inputs["metadata"]["name"] for item in meshed().find("kubernetes:core/v1:Service")
    }
    spec = one("DestinationRule", name)["spec"]
    assert name in services
    assert spec["host"] == f"{name}.rabbitmq.svc.cluster.local"
    policy = spec["trafficPolicy"]
    assert policy["tls"] == {"mode": "DISABLE"}
    assert "http" not in policy["connectionPool"]
    assert policy["connectionPool"]["tcp"] == {
        "maxConnections": 1000,
        "connectTimeout": "120s",
        "tcpKeepalive": {"time": "60s", "interval": "10s", "probes": 3},
    }
    assert policy["outlierDetection"] == {
        "consecutive5xxErrors": 3,
        "interval": "10s",
        "baseEjectionTime": "30s",
        "maxEjectionPercent": 33,
    }


def test_virtual_service_routes_sni_names_to_the_brokers() -> None:
    spec = one("VirtualService")["spec"]
    assert spec["gateways"] == ["istio-ingress/amqps"]
    assert set(spec) == {"gateways", "hosts", "tls"}
    (route,) = spec["tls"]
    assert route["match"] == [{"sniHosts": spec["hosts"]}]
    certified = (
        meshed().find_one("tls:index/certRequest:CertRequest", "west-server").inputs["dnsNames"]
    )
    assert set(spec["hosts"]) <= set(certified)
    (leads,) = route["route"]
    assert leads["destination"] == {
        "host": "rabbitmq.rabbitmq.svc.cluster.local",
        "port": {"number": 5671},
    }


def test_sidecar_injection_is_disabled() -> None:
    for item in meshed().find(NAMESPACE):
        assert item.inputs["metadata"]["labels"]["istio-injection"] == "disabled"


@pytest.mark.parametrize(
    ("istio", "complaint"),
    [
        ({"gateway": "amqps"}, "istio-ingress/amqps"),
        ({"ejection_time": "0s"}, "mesh.istio.ejection_time: 0s is too short"),
        ({"connect_timeout": "5"}, "mesh.istio.connect_timeout"),
        ({"max_ejected": 33}, "mesh.istio.max_ejected"),
        ({"max_connection": 1}, "did you mean 'max_connections'"),
    ],
)
def test_invalid_mesh_settings_are_refused(istio: dict[str, Any], complaint: str) -> None:
    with pytest.raises(SettingsError, match=re.escape(complaint)):
        stack(istio)
