"""What is registered for a Prometheus Operator, and that its definitions take it."""

import functools
import re

import pulumi
import pytest
import yaml

from tests.support.changes import MISSING, copy_with_value
from tests.support.monitored_estate import scope
from tests.support.recorder import record, secret_content
from tests.unit.components.prometheus.crds import faults
from tests.unit.components.prometheus.stacks import RECEIVERS, SECRETS, registered, stack
from warren.components.program import build
from warren.components.prometheus.rules import render_rule_groups
from warren.components.settings import SettingsError
from warren.components.settings.models.monitoring import Monitoring
from warren.components.shared.utf8 import UTF8_PATTERN

KINDS = ("PodMonitor", "PrometheusRule", "AlertmanagerConfig")


@functools.cache
def operated():
    labels = {"release": "prometheus"}
    return registered(stack(kind="operator", receivers=RECEIVERS, labels=labels), SECRETS)


def objects(recording):
    return [
        x for x in recording.resources if x.type.startswith("kubernetes:monitoring.coreos.com/")
    ]


def west(kind):
    every = [item for item in objects(operated()) if item.provider == "west"]
    return next(item.inputs for item in every if item.inputs["kind"] == kind)


def spec(kind):
    return west(kind)["spec"]


def test_each_region_has_valid_operator_objects_with_the_selector_labels() -> None:
    found = objects(operated())
    assert {(item.provider, item.inputs["kind"]) for item in found} == {
        (region, kind) for region in ("east", "west") for kind in KINDS
    }
    for item in found:
        assert faults(item.inputs) == []
        metadata = item.inputs["metadata"]
        assert (metadata["labels"]["release"], metadata["namespace"]) == ("prometheus", "rabbitmq")


@pytest.mark.parametrize(
    ("kind", "path", "value", "complaint"),
    [
        ("PodMonitor", "selectors", {}, "spec.selectors: no such field"),
        ("PodMonitor", "podMetricsEndpoints.0.scheme", "tls", "scheme"),
        ("PodMonitor", "podMetricsEndpoints.0.interval", "soon", "interval"),
        ("PrometheusRule", "groups.0.rules.0.exp", "1", "exp: no such"),
        ("AlertmanagerConfig", "receivers.1.name", MISSING, "name"),
        ("AlertmanagerConfig", "inhibitRules.0.sourceMatch.0.matchType", "==", "matchType"),
    ],
)
def test_crd_check_detects_invalid_objects(kind, path, value, complaint):
    assert complaint in str(faults(copy_with_value(west(kind), f"spec.{path}", value)))


def test_brokers_are_scraped_over_tls_with_the_stacks_ca() -> None:
    endpoints, name = spec("PodMonitor")["podMetricsEndpoints"], "rabbitmq.rabbitmq.svc"
    assert [item["path"] for item in endpoints] == ["/metrics", "/metrics/detailed", "/metrics"]
    authority = {"configMap": {"name": "warren-monitoring-ca", "key": "ca.crt"}}
    for item in endpoints:
        assert item["scheme"] == "https"
        assert item["tlsConfig"] == {"ca": authority, "serverName": name}
    kept = operated().find_one("ConfigMap", "west-monitoring-ca").inputs["data"]
    assert list(kept) == ["ca.crt"]
    assert name in operated().find_one("CertRequest", "west-server").inputs["dnsNames"]
    # Pods are selected, and have the ports.
    template = operated().find_one("StatefulSet", "west").inputs["spec"]["template"]
    selected = spec("PodMonitor")["selector"]["matchLabels"]
    assert selected.items() <= template["metadata"]["labels"].items()
    ports = {port["name"] for box in template["spec"]["containers"] for port in box["ports"]}
    assert {item["port"] for item in endpoints} <= ports


def test_only_declared_queues_and_those_of_links_are_kept() -> None:
    queues = spec("PodMonitor")["podMetricsEndpoints"][1]
    assert queues["params"]["vhost"] == ["news", "shop"]
    assert queues["params"]["queue"] == [UTF8_PATTERN]
    (keep,) = queues["metricRelabelings"]
    assert (keep["action"], keep["sourceLabels"]) == ("keep", ["vhost", "queue"])
    kept = ["shop;work", "news;readers", "news;federation: notes -> warren-test-east"]
    others = ["shop;amq.gen-1", "news;work", "shop;wor", "shop;works", ";"]
    assert [name for name in kept + others if re.fullmatch(keep["regex"], name)] == kept


def test_series_and_alerts_have_job_and_region_labels() -> None:
    labels = [
        {one["targetLabel"]: one["replacement"] for one in item["relabelings"]}
        for item in spec("PodMonitor")["podMetricsEndpoints"]
    ]
    assert {item["region"] for item in labels} == {"west"}
    read = re.findall(r'job="([^"]+)"', str(render_rule_groups(scope("west"))))
    assert {item["job"] for item in labels} == set(read)
    rules = [rule for group in spec("PrometheusRule")["groups"] for rule in group["rules"]]
    assert {rule["labels"]["region"] for rule in rules if "alert" in rule} == {"west"}


@pytest.mark.parametrize(
    ("severity", "alert", "told"),
    [
        ("critical", "Any", {"hook", "oncall", "mail", "relay"}),
        ("warning", "Any", {"hook", "chat", "mail", "relay"}),
        ("none", "Watchdog", {"secret-hook", "oncall"}),
    ],
)
def test_severity_is_routed_to_its_receivers(severity, alert, told):
    labels = {"severity": severity, "alertname": alert}

    def matches(item):
        given = labels.get(item["name"], "")
        equal = item["matchType"] == "="
        return given == item["value"] if equal else re.fullmatch(item["value"], given)

    asked = spec("AlertmanagerConfig")
    routes = asked["route"]["routes"]
    assert {x["receiver"] for x in routes if all(map(matches, x["matchers"]))} == told
    names = {item["name"] for item in asked["receivers"]}
    assert {item["receiver"] for item in (asked["route"], *routes)} <= names


def test_receiver_secrets_appear_only_in_a_secret() -> None:
    secret = operated().find_one("Secret", "west-receivers")
    assert secret_content(secret) == SECRETS
    assert "data" in secret.secrets
    others = [item for item in operated().resources if not item.name.endswith("-receivers")]
    assert "what is secret of" not in str([item.inputs for item in others])
    refs = yaml.safe_dump(spec("AlertmanagerConfig"))
    assert [name for name in SECRETS if f"key: {name}" not in refs] == []


def test_kind_none_registers_no_monitoring() -> None:
    def urns(**monitoring):
        settings = stack(**monitoring)
        return {item.urn for item in record(lambda: build(settings)).resources}

    by_default = urns()
    assert by_default == urns(kind="none") < urns(kind="operator")
    assert not {urn for urn in by_default if "warren:monitoring" in urn}


def test_no_alertmanager_config_without_receivers() -> None:
    found = objects(registered(stack(kind="operator")))
    assert {item.inputs["kind"] for item in found} == {"PodMonitor", "PrometheusRule"}


PAGER = {"name": "a", "kind": "pagerduty"}


@pytest.mark.parametrize(
    ("monitoring", "complaint"),
    [
        ({"kind": "none", "runbooks": "https://a.test/x"}, "runbooks: has no effect with kind"),
        ({"prometheus": {}}, "write kind: own"),
        ({"kind": "own", "labels": {"a": "b"}}, "write kind: operator"),
        ({"kind": "prometheus"}, "kind"),
        ({"thresholds": {"link_lag": "10"}}, "is not a duration"),
        (
            {"thresholds": {"certificate": "1d", "certificate_critical": "2d"}},
            "the warning would never come first",
        ),
        ({"thresholds": {"connections": 1.5}}, "connections"),
        ({"receivers": [{"name": "a", "kind": "slack"}]}, "channel: missing"),
        ({"receivers": [{**PAGER, "to": "a@b.c"}]}, "to: only valid for kind email"),
        ({"receivers": [{**PAGER, "kind": "webhook", "url": "ftp://a"}]}, "is not a URL"),
        (
            {"receivers": [{**PAGER, "kind": "webhook", "url": "https://u:p@a.test/"}]},
            "plaintext password or key",
        ),
        ({"receivers": [PAGER] * 2}, "is already the name of another receiver"),
        ({"receivers": [{**PAGER, "severities": ["none", "none"]}]}, "contains a duplicate"),
    ],
)
def test_invalid_monitoring_settings_are_refused(monitoring, complaint):
    with pytest.raises(SettingsError, match=re.escape(complaint)):
        stack(**{"kind": "operator", **monitoring})


@pytest.mark.parametrize(
    ("receivers", "config", "secret", "said"),
    [
        (RECEIVERS[3:4], {}, True, "pulumi config set --secret warren:receiver-oncall"),
        (RECEIVERS[3:4], {"oncall": "key-1"}, False, "receiver-oncall: is in plaintext"),
        (RECEIVERS[:1], {"oncall": "key-1"}, True, "no receiver 'oncall' needs it"),
    ],
)
def test_receiver_secret_must_be_set_encrypted_and_declared(receivers, config, secret, said):
    settings = stack(kind="operator", receivers=receivers)

    def program() -> None:
        keys = {f"warren:receiver-{name}": value for name, value in config.items()}
        pulumi.runtime.set_all_config(keys, list(keys) if secret else [])
        build(settings)

    with pytest.raises(SettingsError) as caught:
        record(program)
    assert said in str(caught.value)
    assert "key-1" not in str(caught.value)
    asked = Monitoring.model_validate({"kind": "operator", "receivers": RECEIVERS})
    assert set(asked.secrets) == set(SECRETS)
