"""A Job restarts the brokers, and runs only when their pods or their number change."""

from __future__ import annotations

from typing import Any

import pulumi
import pytest

from tests.support.cloud_regions import region, values
from tests.support.recorder import record
from warren.components.estate import Estate, EstateArgs, build_context
from warren.components.settings import parse


def register(broker: dict[str, Any], opts: pulumi.ResourceOptions | None = None, **more: Any):
    settings = parse(values({"east": region("existing", context="east", broker=broker)}) | more)
    return record(
        lambda: Estate("estate", EstateArgs(build_context(settings), settings), opts) and None
    )


def read_job(found: Any) -> dict[str, Any]:
    return found.find_one("Job", "east-rollout").inputs


@pytest.fixture(scope="module")
def default():
    return register({})


def test_kubernetes_restarts_no_broker_and_no_engine_waits_for_all(default) -> None:
    brokers = default.find_one("StatefulSet", "east").inputs
    assert brokers["spec"]["updateStrategy"] == {"type": "OnDelete"}
    assert brokers["metadata"]["annotations"]["pulumi.com/skipAwait"] == "true"


@pytest.mark.parametrize("broker", [{"configuration": {"heartbeat": 31}}, {"replicas": 5}])
def test_other_pods_run_the_job_again(default, broker: dict[str, Any]) -> None:
    assert read_job(register(broker))["spec"]["template"] != read_job(default)["spec"]["template"]


def test_a_transformation_of_the_pods_runs_the_job_again(default) -> None:
    def add_priority(args: pulumi.ResourceTransformationArgs) -> None:
        if args.type_.endswith(":StatefulSet"):
            args.props["spec"].template.spec.priority_class_name = "high"

    changed = register({}, pulumi.ResourceOptions(transformations=[add_priority]))
    assert read_job(changed) != read_job(default)


def test_a_new_user_does_not_run_the_job(default) -> None:
    changed = register({}, topology={"users": {"late": {"role": "consumer"}}})
    assert read_job(changed) == read_job(default)


def test_the_job_may_delete_only_brokers(default) -> None:
    rules = default.find_one("Role", "east-rollout").inputs["rules"]
    writing, events = [rule for rule in rules if not {*rule["verbs"]} <= {"get", "list"}]
    assert (events["verbs"], events["resources"]) == (["list", "create"], ["events"])
    assert (writing["verbs"], writing["resources"]) == (["delete"], ["pods"])
    assert writing["resourceNames"] == [f"rabbitmq-{ordinal}" for ordinal in range(9)]


def test_on_delete_has_no_job() -> None:
    jobs = register({"update_strategy": "OnDelete"}).find("Job")
    assert "east-rollout" not in [job.name for job in jobs]
