"""Brokers that join by themselves: what is registered for it, and what it leaves alone."""

import dataclasses

import yaml

from tests.support.cloud_regions import region, values
from tests.support.monitored_estate import scope
from tests.support.recorder import record
from warren.components.estate import Estate, EstateArgs, build_context
from warren.components.prometheus.brokers import EXPECTED
from warren.components.prometheus.configuration import render_prometheus_files
from warren.components.prometheus.rules import render_rule_groups
from warren.components.prometheus.scope import build_region_scope
from warren.components.settings import parse
from warren.components.shared.alert_files import list_alerts


def stack(**autoscaling):
    broker = {"replicas": 3, **({"autoscaling": autoscaling} if autoscaling else {})}
    regions = {name: region("existing", context=name, broker=broker) for name in ("east", "west")}
    return parse(values(regions))


def registered(**autoscaling):
    settings = stack(**autoscaling)
    return record(lambda: Estate("estate", EstateArgs(build_context(settings), settings)) and None)


def test_no_autoscaler_by_default() -> None:
    found = registered()
    assert found.find("HorizontalPodAutoscaler") == []
    brokers = found.find_one("StatefulSet", "east")
    assert brokers.ignored == ("spec.volumeClaimTemplates",)
    assert "warren/autoscaled" not in brokers.inputs["metadata"]["annotations"]


def test_autoscaler_only_scales_out_and_up_ignores_replicas() -> None:
    found = registered(max_replicas=9, memory=0.8, sustained="2m", pause="15m")
    assert [item.provider for item in found.find("HorizontalPodAutoscaler")] == ["east", "west"]
    spec = found.find_one("HorizontalPodAutoscaler", "east").inputs["spec"]
    assert (spec["minReplicas"], spec["maxReplicas"]) == (3, 9)
    one = {"type": "Pods", "value": 1, "periodSeconds": 900}
    up = {"stabilizationWindowSeconds": 120, "selectPolicy": "Max", "policies": [one]}
    assert spec["behavior"] == {"scaleUp": up, "scaleDown": {"selectPolicy": "Disabled"}}
    brokers = found.find_one("StatefulSet", "east")
    name = brokers.inputs["metadata"]["name"]
    target = {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": name}
    assert spec["scaleTargetRef"] == target
    # What is measured is divided by what a container asks for.
    boxes = brokers.inputs["spec"]["template"]["spec"]["containers"]
    asked = {box["name"]: box.get("resources", {}).get("requests", {}) for box in boxes}
    measured = [item["containerResource"] for item in spec["metrics"]]
    assert [(item["name"], item["target"]) for item in measured] == [
        (name, {"type": "Utilization", "averageUtilization": percent})
        for name, percent in (("cpu", 70), ("memory", 80))
    ]
    assert all(item["name"] in asked[item["container"]] for item in measured)
    assert brokers.ignored == ("spec.replicas", "spec.volumeClaimTemplates")
    assert brokers.inputs["spec"]["replicas"] == 3
    assert brokers.inputs["metadata"]["annotations"]["warren/autoscaled"] == "true"
    # Every broker that may join is in the certificate.
    names = found.find_one("CertRequest", "east-server").inputs["dnsNames"]
    assert any(name.startswith("rabbitmq-8.") for name in names)


def test_autoscaler_uses_only_cpu_by_default() -> None:
    spec = registered(max_replicas=5).find_one("HorizontalPodAutoscaler", "west").inputs["spec"]
    assert [item["containerResource"]["name"] for item in spec["metrics"]] == ["cpu"]


def test_autoscaled_brokers_are_scraped() -> None:
    scaled = dataclasses.replace(scope("east"), autoscaled_brokers=("rabbitmq-3", "rabbitmq-4"))
    (rules,) = (
        item["rules"] for item in render_rule_groups(scaled) if item["name"] == "warren-brokers"
    )
    expected = {x["labels"]["pod"]: x["expr"] for x in rules if x.get("record") == EXPECTED}
    assert expected["rabbitmq-2"] == "vector(1)"
    seen = 'max(max_over_time(up{job="warren-broker",pod="rabbitmq-4"}[1d])) == 1'
    assert expected["rabbitmq-4"] == seen
    alerts = {rule.get("alert"): rule for rule in rules}
    assert alerts["BrokerDown"]["expr"] == list_alerts()["BrokerDown"]["expr"]
    majority = alerts["BrokersWithoutMajority"]
    assert majority["expr"].endswith(f"<= scalar(count({EXPECTED})) / 2)")
    assert "of 3" not in str(majority["annotations"])
    # Its pages are read.
    for job in yaml.safe_load(render_prometheus_files(scaled)["prometheus.yaml"])["scrape_configs"]:
        targets = [item.partition(".")[0] for item in job["static_configs"][0]["targets"]]
        assert targets == [f"rabbitmq-{number}" for number in range(5)]


def test_monitoring_scope_lists_brokers_that_may_join() -> None:
    settings = stack(max_replicas=5)
    found = build_region_scope("east", build_context(settings), settings, [])
    assert found.brokers == ["rabbitmq-0", "rabbitmq-1", "rabbitmq-2"]
    assert found.autoscaled_brokers == ["rabbitmq-3", "rabbitmq-4"]
