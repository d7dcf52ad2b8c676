"""The copy of the topology job, and what is told of drift. Pure; the lab's tests have real brokers."""

from __future__ import annotations

from typing import Any

from warren.observe.status.drift import Drift, describe_drift
from warren.observe.status.reconcile import copy_job

JOB: dict[str, Any] = {
    "metadata": {
        "name": "rabbitmq-topology-1234567890",
        "namespace": "rabbitmq",
        "uid": "u",
        "resourceVersion": "7",
        "labels": {"app.kubernetes.io/component": "topology"},
    },
    "spec": {
        "activeDeadlineSeconds": 600,
        "selector": {"matchLabels": {"batch.kubernetes.io/controller-uid": "u"}},
        "template": {
            "metadata": {
                "labels": {
                    "app.kubernetes.io/component": "topology",
                    "batch.kubernetes.io/controller-uid": "u",
                    "batch.kubernetes.io/job-name": "j",
                    "controller-uid": "u",
                    "job-name": "j",
                }
            },
            "spec": {"containers": [{"name": "reconcile"}]},
        },
    },
    "status": {"succeeded": 1},
}


def test_repair_job_copies_the_topology_job_and_is_owned_by_it() -> None:
    """Without what the controller added."""
    copy = copy_job(JOB, "261125")
    assert copy["metadata"]["name"] == "rabbitmq-topology-1234567890-261125"
    assert copy["metadata"]["ownerReferences"][0]["uid"] == "u"
    assert copy["metadata"]["labels"] == JOB["metadata"]["labels"]
    assert copy["spec"]["template"]["spec"] == JOB["spec"]["template"]["spec"]
    assert copy["spec"]["ttlSecondsAfterFinished"] > 0
    labels = copy["spec"]["template"]["metadata"]["labels"]
    assert labels == {"app.kubernetes.io/component": "topology"}
    assert set(copy) == {"apiVersion", "kind", "metadata", "spec"}
    assert "selector" not in copy["spec"]
    assert not {"uid", "resourceVersion"} & set(copy["metadata"])


def test_drift_list_is_cut_after_ten_items() -> None:
    drifted = [Drift("users", f"user {number}", "missing") for number in range(13)]
    assert len(describe_drift(drifted)) == 11
    assert describe_drift(drifted)[-1] == "and 3 more objects that differ from their declaration"
    assert describe_drift(drifted[:10]) == [str(item) for item in drifted[:10]]
