"""The lines that `up` prints while it waits for a region's brokers."""

from types import SimpleNamespace

import pytest

from warren.clients.objects import ObjectRef
from warren.deploy.engines.embedded import waiting
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError

BROKERS = ObjectRef("apps/v1", "StatefulSet", "rabbitmq", "rabbitmq")


def build_brokers(ready, updated=3, observed=2):
    return {
        "kind": "StatefulSet",
        "metadata": {"generation": 2, "labels": {"app.kubernetes.io/component": "broker"}},
        "spec": {"replicas": 3},
        "status": {
            "observedGeneration": observed,
            "replicas": 3,
            "readyReplicas": ready,
            "updatedReplicas": updated,
        },
    }


def build_pod(name, state):
    container = {"waiting": {"reason": state}} if state != "running" else {"running": {"at": 1}}
    return {"metadata": {"name": name}, "status": {"containerStatuses": [{"state": container}]}}


@pytest.fixture
def record_lines(monkeypatch):
    """Waits for brokers that go through steps of a StatefulSet and its pods, and returns the lines."""

    def record(*steps):
        remaining, lines = list(steps), []
        cluster = SimpleNamespace(
            stop=SimpleNamespace(sleep=lambda _seconds: remaining.pop(0)),
            get=lambda _ref: remaining[0][0],
        )
        monkeypatch.setattr(waiting, "list_workload_pods", lambda *_: remaining[0][1:])
        waiting.wait_until_ready(cluster, BROKERS, steps[0][0], 600, lines.append)
        return lines

    return record


def test_pods_that_start_normally_print_only_the_count_of_ready_brokers(record_lines):
    assert record_lines(
        [build_brokers(0, observed=0)],
        [build_brokers(0), build_pod("rabbitmq-0", "ContainerCreating")],
        [build_brokers(0), build_pod("rabbitmq-0", "running")],
        [build_brokers(0), build_pod("rabbitmq-1", "running")],
        [build_brokers(2), build_pod("rabbitmq-2", "running")],
        [build_brokers(3)],
    ) == ["0 of 3 brokers ready", "2 of 3 brokers ready", "3 of 3 brokers ready"]


def test_a_rolling_restart_counts_the_updated_brokers(record_lines):
    assert record_lines([build_brokers(2, updated=1)], [build_brokers(2)], [build_brokers(3)]) == [
        "1 of 3 brokers updated, 2 ready",
        "2 of 3 brokers ready",
        "3 of 3 brokers ready",
    ]


def test_a_crashing_pod_is_reported_once(record_lines):
    crashing = [build_brokers(2), build_pod("rabbitmq-2", "CrashLoopBackOff")]
    restarted = [build_brokers(2), build_pod("rabbitmq-2", "running")]
    lines = record_lines(crashing, restarted, crashing, [build_brokers(3)])
    assert lines[1:-1] == ["pod rabbitmq-2: CrashLoopBackOff"]


def test_brokers_that_are_ready_already_print_nothing(record_lines):
    assert record_lines([build_brokers(3)]) == []


ONE_REGION = """
import pulumi, pulumi_kubernetes as k
cloud = pulumi.ComponentResource("warren:clouds:ExistingRegion", "east")
provider = k.Provider("east", kubeconfig="kubeconfig", context="test", opts=pulumi.ResourceOptions(cloud))
metadata = {"name": "rabbitmq", "namespace": "rabbitmq", "annotations": {"pulumi.com/timeoutSeconds": "0"},
            "labels": {"app.kubernetes.io/component": "broker"}}
k.apps.v1.StatefulSet("brokers", metadata=metadata, spec={"replicas": 3, "selector": {}, "template": {}},
                      opts=pulumi.ResourceOptions(provider=provider))
"""


def test_up_begins_the_line_with_the_region(make_project, server, monkeypatch):
    monkeypatch.setattr(server, "status", lambda _body: {"observedGeneration": 1})
    lines = []
    with pytest.raises(WarrenError, match="was not ready"):
        EmbeddedEngine(make_project(ONE_REGION)).up(lines.append)
    assert "east: 0 of 3 brokers ready" in lines
