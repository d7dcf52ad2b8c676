"""What is registered where each region has a Prometheus and an Alertmanager of its own."""

import functools

import pytest
import yaml

from tests.support.openapi import faults
from tests.support.recorder import secret_content
from tests.unit.components.prometheus.stacks import RECEIVERS, SECRETS, registered, stack
from warren import policies
from warren.components.prometheus.alertmanager import list_receiver_ports as receivers_ports
from warren.components.settings.models.receivers import Receiver

PIN = "@sha256:" + "0" * 64


@functools.cache
def own():
    settings = stack(
        kind="own",
        receivers=RECEIVERS,
        prometheus={"image": f"prom/prometheus:v3.5.3{PIN}", "retention": "30d", "storage": "10Gi"},
        alertmanager={"image": f"prom/alertmanager:v0.33.1{PIN}"},
        image_pull_policy="Always",
        image_pull_secrets=["registry"],
    )
    return registered(settings, SECRETS)


def pod(name):
    return own().find_one("StatefulSet", f"west-{name}").inputs["spec"]["template"]["spec"]


def data(name):
    return own().find_one("ConfigMap", f"west-{name}").inputs["data"]


def container(name):
    (found,) = pod(name)["containers"]
    return found


def test_each_region_has_prometheus_and_alertmanager() -> None:
    found = {(item.provider, item.name) for item in own().find("StatefulSet")}
    assert found == {
        (region, name)
        for region in ("east", "west")
        for name in (region, f"{region}-prometheus", f"{region}-alertmanager")
    }


def test_objects_are_valid_and_violate_no_policy() -> None:
    found = [
        item
        for item in own().custom()
        if item.type.startswith("kubernetes:") and "OwnMonitoring" in item.urn
    ]
    assert len(found) >= 20
    for version in ("1.34", "1.37"):
        assert [fault for item in found for fault in faults(item.inputs, version)] == []
    resources = [
        policies.resource_from_registration(x.urn, x.type, x.name, x.parent, x.seen, x.protect)
        for x in found
    ]
    assert [x for x in policies.find_violations(resources, True) if "OwnMonitoring" in x.urn] == []


def test_brokers_are_read_by_name_over_tls() -> None:
    config = yaml.safe_load(data("prometheus-0")["prometheus.yaml"])
    assert config["global"]["external_labels"] == {"stack": "test", "region": "west"}
    jobs = config["scrape_configs"]
    assert [job["job_name"].removeprefix("warren-") for job in jobs] == [
        "broker",
        "queues",
        "warden",
    ]
    names = own().find_one("CertRequest", "west-server").inputs["dnsNames"]
    for job in jobs:
        assert job["scheme"] == "https"
        assert job["tls_config"]["server_name"] in names
        (static,) = job["static_configs"]
        assert len(static["targets"]) == 3
        assert {target.rpartition(":")[0] for target in static["targets"]} <= set(names)
    (alertmanager,) = config["alerting"]["alertmanagers"]
    shown = own().find_one("CertRequest", "west-alertmanager").inputs["dnsNames"]
    assert alertmanager["tls_config"]["server_name"] in shown


@pytest.mark.parametrize("name", ["prometheus", "alertmanager"])
def test_config_files_are_mounted_where_they_are_read(name: str) -> None:
    mounted = {item["name"]: item["mountPath"] for item in container(name)["volumeMounts"]}
    volumes = {item["name"]: item for item in pod(name)["volumes"]}
    assert volumes.keys() | {"data"} == mounted.keys()
    made = [item for item in own().resources if item.provider == "west"]
    names = [item.inputs.get("metadata", {}).get("name") for item in made]
    for volume in volumes.values():
        config, secret = volume.get("configMap"), volume.get("secret")
        assert names.count(config["name"] if config else secret["secretName"]) == 1
    said = " ".join(container(name)["command"])
    for path in ("--config.file=", "--web.config.file="):
        directory, _, file = said.split(path)[1].split()[0].rpartition("/")
        volume = next(key for key, at in mounted.items() if at == directory)
        assert file in data(f"{name}-{volume[-1]}")


def test_retention_and_storage_follow_the_settings() -> None:
    said = container("prometheus")["command"]
    assert "--storage.tsdb.retention.time=2592000s" in said
    assert f"--storage.tsdb.retention.size={10 * 2**30 * 8 // 10}B" in said
    spec = own().find_one("StatefulSet", "west-prometheus").inputs["spec"]
    (claim,) = spec["volumeClaimTemplates"]
    assert claim["spec"]["resources"]["requests"]["storage"] == "10Gi"


def test_receiver_secrets_are_mounted_as_files() -> None:
    secret = own().find_one("Secret", "west-alertmanager-receivers")
    assert secret_content(secret) == SECRETS
    assert "data" in secret.secrets
    config = data("alertmanager-0")["alertmanager.yaml"]
    for name, value in SECRETS.items():
        assert value not in config
        assert f"/etc/warren-receivers/{name}" in config
    assert "receivers" not in [item["name"] for item in pod("prometheus")["volumes"]]


def test_config_change_restarts_alertmanager_but_not_prometheus() -> None:
    def checksums(**more):
        recording = registered(stack(kind="own", **more), SECRETS)
        for name in ("prometheus", "alertmanager"):
            template = recording.find_one("StatefulSet", f"west-{name}").inputs["spec"]["template"]
            yield template["metadata"]["annotations"]["warren.dev/config-checksum"]

    before = [*checksums()]
    assert [*checksums(thresholds={"link_lag": "5s"})] == before
    prometheus, alertmanager = checksums(receivers=RECEIVERS)
    assert prometheus == before[0]
    assert alertmanager != before[1]


def allowed(name):
    return own().find_one("NetworkPolicy", f"west-{name}").inputs["spec"]


def test_network_policies_allow_only_the_needed_ports() -> None:
    for name in ("prometheus", "alertmanager"):
        assert allowed(name)["policyTypes"] == ["Ingress", "Egress"]
        labels = (
            own()
            .find_one("StatefulSet", f"west-{name}")
            .inputs["spec"]["template"]["metadata"]["labels"]
        )
        assert allowed(name)["podSelector"]["matchLabels"].items() <= labels.items()
    dialled = {port["port"] for rule in allowed("prometheus")["egress"] for port in rule["ports"]}
    assert dialled == {15691, 15681, 9093, 53}
    told = {port["port"] for rule in allowed("alertmanager")["egress"] for port in rule["ports"]}
    assert told == {53, 443, 587, 25}


def test_a_namespace_that_scrapes_metrics_cannot_reach_alertmanager() -> None:
    (rule,) = allowed("alertmanager")["ingress"]
    assert rule["from"] == [{"podSelector": allowed("prometheus")["podSelector"]}]


@pytest.mark.parametrize(
    ("receiver", "port"),
    [
        ({"kind": "webhook", "url": "http://a.test/x"}, 80),
        ({"kind": "webhook", "url": "https://a.test:8443/x"}, 8443),
        ({"kind": "webhook"}, 443),
        ({"kind": "pagerduty"}, 443),
    ],
)
def test_receiver_port_follows_its_url(receiver, port):
    assert receivers_ports([Receiver.model_validate({"name": "a", **receiver})]) == [port]


def test_disabled_network_policies_are_not_registered() -> None:
    open_ = registered(stack({"network_policies": False}, kind="own"))
    assert [item.name for item in open_.find("NetworkPolicy")] == []
    assert open_.find("StatefulSet")
