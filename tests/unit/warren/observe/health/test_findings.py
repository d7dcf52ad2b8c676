"""What objects and brokers' answers mean."""

import hashlib
import re
from types import SimpleNamespace

import pytest

from warren.clients.kubernetes import ApiError
from warren.clients.streams import ExecResult
from warren.observe.health import brokers, cookies, objects, survey
from warren.observe.health.findings import Check, Health, RegionHealth
from warren.project.shipped import locate_shipped_folder


def condition(name, status):
    return {"phase": "Pending", "conditions": [{"type": name, "status": status}]}


def container(**fields):
    return {
        "phase": "Running",
        "containerStatuses": [{"name": "c", "ready": True, "state": {}, **fields}],
    }


def crashed(at):
    return container(
        lastState={"terminated": {"exitCode": 137, "finishedAt": f"1970-01-01T{at}:00Z"}}
    )


@pytest.mark.parametrize(
    ("kind", "status", "checks"),
    [
        ("StatefulSet", {"readyReplicas": 1}, ["replicas"]),
        ("StatefulSet", {"readyReplicas": 3, "updatedReplicas": 1}, ["rollout"]),
        ("Pod", condition("PodScheduled", "False"), ["scheduling"]),
        ("Pod", container(ready=False), ["container"]),
        ("Pod", container(ready=False, state={"waiting": {"reason": "ErrImagePull"}}), ["image"]),
        ("Pod", crashed("01:30"), ["crash"]),
        ("Pod", crashed("00:30"), []),
        ("Service", {"loadBalancer": {}}, ["missing", "missing", "load-balancer", "endpoints"]),
        ("PersistentVolumeClaim", {"phase": "Lost"}, ["volume"]),
        (
            "PodDisruptionBudget",
            {"currentHealthy": 2, "desiredHealthy": 2, "expectedPods": 3},
            ["disruption-budget"],
        ),
        ("Job", condition("Failed", "True"), ["job"]),
        ("Node", condition("DiskPressure", "True"), ["node", "node"]),
        ("Node", condition("Ready", "True"), []),
    ],
)
def test_unhealthy_kubernetes_objects_become_findings(kind, status, checks):
    spec = {"replicas": 1, "type": "LoadBalancer", "selector": {"a": "b"}}
    item = {"metadata": {"name": "rabbitmq"}, "spec": spec, "status": status}
    found = objects.check_objects({kind: [item], "EndpointSlice": []}, 3, now=7200)
    assert [finding.check.name for finding in found] == checks


def test_failed_broker_health_checks_become_findings():
    answers = {
        "local-alarms": {"status": "failed", "alarms": [{"resource": "disk space"}]},
        "virtual-hosts": {"status": "failed", "reason": "down", "virtual-hosts": list("abcdefg")},
        "is-in-service": None,
    }
    alarm, vhosts = brokers.list_failed_checks("r-0", answers)
    assert (alarm.check.name, vhosts.text) == ("disk-alarm", "down: a, b, c, d, e and 2 more")


def test_separated_broker_is_a_finding():
    (found,) = brokers.check_membership(
        "r-0", [{"name": "rabbit@r-0.x", "running": True}], ["r-0", "r-1"]
    )
    assert found.text == "not connected to r-1"


def test_a_cookie_that_a_rotation_has_not_reached_is_a_finding(monkeypatch):
    def execute(_cluster, _namespace, cookie, *_, **__):
        if cookie == "forbidden":
            raise ApiError(403, "Forbidden", "no right")
        return ExecResult(0, f"{hashlib.sha256(cookie.encode()).hexdigest()}  .erlang.cookie", "")

    monkeypatch.setattr(cookies, "read_secret", lambda *_: "new")
    monkeypatch.setattr(cookies, "exec_in_pod", execute)
    assert cookies.compare_cookie(None, "", "new") is None
    assert "warren up" in cookies.compare_cookie(None, "", "old").remedy
    assert "HTTP 403" in cookies.compare_cookie(None, "", "forbidden")


def test_a_region_without_access_is_a_finding(tmp_path):
    known = SimpleNamespace(
        namespace="n",
        regions={"east": SimpleNamespace(kubeconfig="gone", context="c")},
        declared_by=None,
    )
    east = survey.HealthSurvey(known, "east").run_checks(tmp_path)
    assert [item.check.name for item in east.findings] == ["access"]
    assert Health([east]).verdict == "unknown"
    assert Health([east, RegionHealth("west", [], brokers=3)]).verdict == "degraded"


def test_every_check_names_a_section_that_exists():
    groups = (*map(vars, (brokers, cookies, objects, survey)), brokers.CHECKS, brokers._ALARMS)
    for check in (item for group in groups for item in group.values() if isinstance(item, Check)):
        page, _, section = check.page.partition("#")
        titles = re.findall(
            r"^#+ (.*)", (locate_shipped_folder("docs") / f"{page}.md").read_text(), re.M
        )
        assert section in ["", *(title.lower().replace(" ", "-") for title in titles)], check
