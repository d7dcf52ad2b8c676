"""`broker.pods` reaches every pod, and overrides nothing of warren's own."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev_with_changes, stack_with_shape
from tests.support.recorder import Recording, record
from warren.components.program import build
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.broker.pod import UNBOUND_SCHEDULERS, build_broker_environment
from warren.components.rabbitmq.broker.pod_settings import PORT_LIMIT
from warren.components.settings import parse
from warren.components.settings.models.broker.pods import Pods

BIND = "RABBITMQ_SCHEDULER_BIND_TYPE"
ENV = {
    "A": "$(D)",
    "B_TOKEN": {"secret_name": "s", "key": "k"},
    "C": {"config_map": "c", "key": "k"},
    "D": {"field": "status.hostIP"},
}


@pytest.fixture(scope="module")
def recording() -> Recording:
    values = stack_with_shape()
    values["broker"]["certificate"] = {"secret_name": "mine"}
    values["broker"]["placement"]["tolerations"] = [{"operator": "Exists"}]
    values["broker"]["pods"] = {
        "annotations": {"a": "b"},
        "labels": {"team": "a"},
        "env": ENV,
        "security_context": "platform",
    }
    values["broker"].setdefault("resources", {})["cpu_limit"] = "4"
    ids = {"run_as_user": 7, "run_as_group": 0, "supplemental_groups": [8]}
    values["regions"]["west"]["broker"] = {"pods": {"security_context": ids, "env": {BIND: "db"}}}
    return record(lambda: build(parse(values, "dev")))


def workloads(recording: Recording, region: str) -> list[dict[str, Any]]:
    specs = [
        item.inputs.get("spec", {}) for item in recording.resources if item.name.startswith(region)
    ]
    found = [spec for spec in specs if "template" in spec]
    assert len(found) >= 7, "brokers, three jobs, name servers, Prometheus, Alertmanager"
    return found


def test_every_pod_gets_the_settings_and_keeps_its_own(recording: Recording) -> None:
    for workload in workloads(recording, "east"):
        metadata, pod = workload["template"]["metadata"], workload["template"]["spec"]
        assert (metadata["labels"]["team"], metadata["annotations"]["a"]) == ("a", "b")
        assert "team" not in str({**workload, "template": None})
        assert pod["tolerations"] == [{"operator": "Exists"}]
        own = {
            "labels": metadata["labels"].keys() - {"team"},
            "annotations": metadata["annotations"].keys() - {"a"},
            "env": set(),
        }
        for container in (*pod["containers"], *pod.get("initContainers", ())):
            own["env"] |= {item["name"] for item in container["env"][:-4]} - {
                *UNBOUND_SCHEDULERS,
                *PORT_LIMIT,
            }
            assert container["env"][-4:] == [
                {"name": "B_TOKEN", "valueFrom": {"secretKeyRef": {"name": "s", "key": "k"}}},
                {"name": "C", "valueFrom": {"configMapKeyRef": {"name": "c", "key": "k"}}},
                {"name": "D", "valueFrom": {"fieldRef": {"fieldPath": "status.hostIP"}}},
                {"name": "A", "value": "$(D)"},
            ]
        for key, names in own.items():
            for name in names:
                with pytest.raises(ValueError, match="warren"):
                    Pods.model_validate({key: {name: "x"}})


@pytest.mark.parametrize(("region", "value"), [("east", "u"), ("west", "db")])
def test_a_cpu_limit_unbinds_schedulers_unless_the_stack_binds_them(recording, region, value):
    (brokers,) = (
        item for item in workloads(recording, region) if item.get("serviceName") == "rabbitmq-nodes"
    )
    env = brokers["template"]["spec"]["containers"][0]["env"]
    assert [item["value"] for item in env if item["name"] == BIND] == [value]


def test_schedulers_stay_bound_without_a_cpu_limit():
    settings = parse(stack_with_shape(), "dev").regions["east"].broker
    assert BIND not in [
        item.name for item in build_broker_environment(settings, BrokerNames("rabbitmq"))
    ]


@pytest.mark.parametrize(("region", "ids"), [("east", [None] * 4), ("west", [7, 0, 7, [8]])])
def test_pod_user_ids_are_omitted_or_overridden(
    recording: Recording, region: str, ids: list[Any]
) -> None:
    for workload in workloads(recording, region):
        found = workload["template"]["spec"]["securityContext"]
        assert [
            found.get(key) for key in ("runAsUser", "runAsGroup", "fsGroup", "supplementalGroups")
        ] == ids
        assert (found["runAsNonRoot"], found["seccompProfile"]) == (
            True,
            {"type": "RuntimeDefault"},
        )


def test_pods_on_openshift_may_ask_its_dns(recording: Recording) -> None:
    spec = recording.find_one("NetworkPolicy", "east-openshift-dns").inputs["spec"]
    assert {port["port"] for port in spec["egress"][0]["ports"]} == {5353}
    for workload in workloads(recording, "east"):
        assert (
            spec["podSelector"]["matchLabels"].items()
            <= workload["template"]["metadata"]["labels"].items()
        )
    assert recording.find("NetworkPolicy", "west-openshift-dns"), "it has IDs of its own"


@pytest.mark.parametrize(
    ("pods", "said"),
    [
        ({"labels": {"job-name": "x"}}, "labels.job-name: reserved"),
        ({"env": {"MNESIA_DIR": "x", "ERL_MAX_PORTS": "9999"}}, "env.MNESIA_DIR: warren sets"),
        ({"env": {"RABBITMQ_MAX_OPEN_FILES": "64k"}}, "env.RABBITMQ_MAX_OPEN_FILES: not a limit"),
        ({"env": {"RABBITMQ_MAX_OPEN_FILES": "100"}}, "write 1024 or more"),
        ({"env": {"API_TOKEN": "hunter2"}}, "env.API_TOKEN: plaintext"),
        ({"env": {"A": 1}}, "env.A: write a string in quotes"),
        ({"env": {"A": {}}}, "env.A: write exactly one"),
        ({"env": {"A": {"secret_name": "s"}}}, "env.A.key: missing"),
        ({"env": {"A": {"field": "status.podIP", "key": "k"}}}, "env.A.key: not allowed"),
        ({"security_context": "openshift"}, "security_context: write image, platform"),
        ({"security_context": {"run_as_user": 0}}, "security_context.run_as_user: should be"),
        ({"security_context": {"run_as_user": 1, "fsGroup": 1}}, "did you mean 'fs_group'"),
    ],
)
def test_pod_settings_errors_name_the_key(pods: dict[str, Any], said: str) -> None:
    (line,) = collect_errors(dev_with_changes("broker/pods", pods))
    assert line.startswith("warren:broker.pods.")
    assert said in line
    assert "hunter2" not in line
