"""What `up` says of a Job whose pods fail one after the other, while it waits and when it gives up."""

from types import SimpleNamespace

import pytest

from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef
from warren.deploy.engines.embedded import waiting
from warren.deploy.engines.embedded.waiting import wait_until_ready
from warren.errors import WarrenError

JOB = ObjectRef("batch/v1", "Job", "space", "topology")
BODY = {
    "apiVersion": "batch/v1",
    "kind": "Job",
    "metadata": {"name": "topology", "namespace": "space"},
    "spec": {"selector": {"matchLabels": {"job": "topology"}}},
}


def _pod(name, phase, made):
    metadata = {"name": name, "namespace": "space", "creationTimestamp": made}
    return {"metadata": metadata, "status": {"phase": phase}}


@pytest.fixture
def cluster(server, tmp_path):
    (tmp_path / "kubeconfig").write_text(server.kubeconfig())
    server.pods = [
        _pod("b", "Running", "2026-12-20T18:57:00Z"),
        _pod("a", "Failed", "2026-12-20T18:53:00Z"),
        _pod("c", "Failed", "2026-12-20T18:50:00Z"),
    ]
    server.logs = {
        "a": "imported 3 queues\nFAILED: the broker gave no answer",
        "b": "imported 3 queues",
        "c": "FAILED: the broker was not up",
    }
    return Cluster("kubeconfig", "test", tmp_path)


def test_each_failed_job_attempt_is_reported_once_with_its_reason(cluster: Cluster) -> None:
    said: list[str] = []
    with pytest.raises(WarrenError):
        wait_until_ready(cluster, JOB, BODY, 1.2, said.append)
    assert [line.partition(": ")[2] for line in said if "failed" in line] == [
        "a failed; last log line: FAILED: the broker gave no answer",
        "c failed; last log line: FAILED: the broker was not up",
    ]


def test_job_timeout_shows_the_log_of_the_newest_failure(cluster: Cluster) -> None:
    """The newest attempt that failed says it; the one under way does not know yet."""
    with pytest.raises(WarrenError) as refused:
        wait_until_ready(cluster, JOB, BODY, 0.1, lambda _text: None)
    assert "was not ready within" in str(refused.value)
    assert "Last lines of the log of a:" in str(refused.value)
    assert "FAILED: the broker gave no answer" in str(refused.value)
    assert "the broker was not up" not in str(refused.value)


def test_rollout_timeout_restarts_with_each_step(monkeypatch: pytest.MonkeyPatch) -> None:
    def brokers(updated, ready):
        status = {"currentRevision": "1", "updateRevision": "2"}
        counts = {"updatedReplicas": updated, "readyReplicas": ready}
        return {
            "kind": "StatefulSet",
            "metadata": {},
            "spec": {"replicas": 3},
            "status": status | counts,
        }

    steps = [brokers(1, 3), brokers(2, 2), brokers(2, 3), brokers(3, 3)]
    clock = [0.0]

    def sleep(_seconds: float) -> None:
        clock[0] += waiting.DEFAULT_SECONDS - 1

    live = SimpleNamespace(
        context="test",
        kubeconfig_file=None,
        stop=SimpleNamespace(sleep=sleep),
        get=lambda _ref: steps.pop(0) if steps else brokers(2, 3),
    )
    monkeypatch.setattr(waiting, "time", SimpleNamespace(monotonic=lambda: clock[0]))
    monkeypatch.setattr(waiting, "list_workload_pods", lambda *_: [])
    ref = ObjectRef("apps/v1", "StatefulSet", "space", "brokers")

    def rolled(seconds=waiting.DEFAULT_SECONDS):
        return wait_until_ready(live, ref, brokers(0, 3), seconds, lambda _text: None)

    assert rolled()["status"]["updatedReplicas"] == 3
    with pytest.raises(WarrenError, match="was not ready within 600 s: 2/3 updated, 3/3 ready"):
        rolled()  # it goes no further
    steps[:] = [brokers(1, 3), brokers(2, 2), brokers(3, 3)]
    with pytest.raises(WarrenError, match="was not ready within 700 s"):
        rolled(700)  # a limit of the resource's own
    steps.clear()
    with pytest.raises(WarrenError, match="was not ready within 1000 s"):
        rolled(3000)  # a broker has a third of it


@pytest.mark.parametrize("ready", [2, 1])
def test_a_broker_that_is_away_ends_the_wait_for_the_rollout_only_without_a_majority(
    ready, monkeypatch
):
    clock = [1.0]
    job = {"kind": "Job", "metadata": {}, "spec": {}}
    done = {**job, "status": {"conditions": [{"type": "Complete", "status": "True"}]}}
    brokers = {**job, "kind": "StatefulSet", "spec": {"replicas": 3}}
    brokers["status"] = {"readyReplicas": ready}
    unscheduled = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
    away = {"metadata": {"name": "rabbitmq-0"}, "status": {"conditions": [unscheduled]}}

    def sleep(_seconds):
        clock[0] += waiting.HOPELESS_SECONDS

    def get(ref):
        has_ended = clock[0] > 4 * waiting.HOPELESS_SECONDS
        return brokers if ref.kind == "StatefulSet" else done if has_ended else job

    live = SimpleNamespace(context="test", stop=SimpleNamespace(sleep=sleep), get=get)
    monkeypatch.setattr(waiting, "time", SimpleNamespace(monotonic=lambda: clock[0]))
    monkeypatch.setattr(waiting, "quote_newest_log", lambda *_: "")
    monkeypatch.setattr(
        waiting, "list_workload_pods", lambda _, __, body: [away] if body is brokers else []
    )
    ref = ObjectRef("batch/v1", "Job", "space", "rabbitmq-rollout")
    if ready == 2:
        assert wait_until_ready(live, ref, job, 3000, lambda _text: None) is done
    else:
        with pytest.raises(WarrenError, match="rabbitmq-0: Unschedulable"):
            wait_until_ready(live, ref, job, 3000, lambda _text: None)
