"""AWS' provider creates, reads and deletes the stacks on moto, with calls that the IAM policy allows."""

import shutil
from dataclasses import dataclass, replace

import pytest

from tests.clouds.emulator import (
    AT_ONCE,
    MOTOS_ACCOUNT,
    list_refused,
    read_calls,
    serve_moto,
    translate_for_moto,
)
from tests.clouds.stacks import find_stacks
from tests.clouds.translation import Referring
from warren.components.settings.declarations import Declarations
from warren.plan.aws_policy import build_aws_policy
from warren.project.settings import validate_settings

STACKS = find_stacks("aws")


@dataclass(frozen=True)
class Update:
    """The program's lookups, and the provider's plan and calls, without a refresh."""

    lookups: list
    plan: dict
    calls: list


@dataclass(frozen=True)
class Life:
    """The stacks' resources, their state once created, the plan after that, what is left, and all calls.

    Attributes:
        refresh_calls: the calls of the second plan, which refreshes as a search for drift does.
        update: an update of `prod` that changes nothing.
        failover: the update of `prod` that fails over from `use1`.
    """

    resources: dict
    created: dict
    second_plan: dict
    left: dict
    calls: list
    refresh_calls: list
    update: Update
    failover: Update


def fail_over(project):
    roles = {"primary": "weu", "standby": ["use1", "ane1"], "epoch": 2, "lost": ["use1"]}
    return replace(project, config={**project.config, "warren:dr": project.section("dr") | roles})


def update_prod(tofu, state, project, schemas, log):
    """Plans and applies a version of `prod` on a copy of its part of the state."""
    handler = Referring(project, schemas)
    resources = translate_for_moto("prod", project, schemas, handler)
    tofu.configure(resources)
    shutil.copy(state.directory / "terraform.tfstate", tofu.directory)
    tofu.forget([address for address in tofu.read_state() if ".prod__" not in address])
    earlier = len(read_calls(log))
    plan = tofu.plan("-refresh=false")
    tofu.run("apply", "plan")
    lookups = [token for token in handler.lookups if token.startswith("aws:")]
    return Update(lookups, plan, read_calls(log)[earlier:])


@pytest.fixture(scope="module")
def lifecycle(make_tofu, schemas, tmp_path_factory):
    resources = {}
    for name, project in STACKS.items():
        resources |= translate_for_moto(name, project, schemas)
    log = tmp_path_factory.mktemp("moto") / "calls"
    with serve_moto(log) as url:
        tofu = make_tofu("apply", aws=url)
        tofu.configure(resources)
        tofu.run("apply", "-auto-approve", AT_ONCE)
        earlier = len(read_calls(log))
        created, second_plan = tofu.read_state(), tofu.plan(AT_ONCE)
        refresh_calls = read_calls(log)[earlier:]
        updates = [
            update_prod(make_tofu("update", aws=url), tofu, project, schemas, log)
            for project in (STACKS["prod"], fail_over(STACKS["prod"]))
        ]
        tofu.forget([address for address, item in resources.items() if item.is_retained])
        tofu.run("destroy", "-auto-approve", "-refresh=false", AT_ONCE)
    left = tofu.read_state()
    return Life(resources, created, second_plan, left, read_calls(log), refresh_calls, *updates)


def test_every_resource_is_created_and_deleted(lifecycle):
    assert lifecycle.created.keys() == lifecycle.resources.keys()
    assert lifecycle.left == {}


def test_a_second_plan_changes_nothing(lifecycle):
    changed = {
        address: {
            key: (value, change["after"].get(key))
            for key, value in change["before"].items()
            if value != change["after"].get(key)
        }
        for address, change in lifecycle.second_plan.items()
        if change["actions"] != ["no-op"]
    }
    assert lifecycle.second_plan.keys() == lifecycle.resources.keys()
    assert changed == {}


def test_an_update_checks_the_account_in_us_east_1(lifecycle):
    """This shows that the mock sees the calls which a failover must not make."""
    calls = {(call["region"], call["operation"]) for call in lifecycle.update.calls}
    assert calls == {("us-east-1", "GetCallerIdentity")}
    assert lifecycle.update.lookups


def test_failover_from_use1_asks_aws_nothing_and_changes_nothing_there(lifecycle):
    failover = lifecycle.failover
    assert (failover.lookups, failover.calls) == ([], [])
    actions = {address: change["actions"] for address, change in failover.plan.items()}
    assert actions == {address: ["no-op"] for address in lifecycle.update.plan}


def list_arns(lifecycle, stack):
    return [
        values["arn"]
        for address, values in lifecycle.created.items()
        if values.get("arn") and lifecycle.resources[address].provider["access_key"] == stack
    ]


def read_policy(stack, *, read_only=False):
    """The statements that `warren aws-policy` prints."""
    settings = validate_settings(STACKS[stack])
    policy = build_aws_policy(
        Declarations().add_settings(settings), "warren", stack, MOTOS_ACCOUNT, read_only=read_only
    )
    return policy["Statement"]


@pytest.mark.parametrize("stack", STACKS)
def test_the_policy_allows_every_call(lifecycle, stack):
    calls = [call for call in lifecycle.calls if call["caller"] == stack]
    assert {"CreateCluster", "DeleteCluster"} <= {call["operation"] for call in calls}
    assert list_refused(calls, list_arns(lifecycle, stack), read_policy(stack)) == []


@pytest.mark.parametrize("stack", STACKS)
def test_the_reading_policy_allows_every_call_of_a_refresh(lifecycle, stack):
    calls = [call for call in lifecycle.refresh_calls if call["caller"] == stack]
    assert "DescribeCluster" in {call["operation"] for call in calls}
    assert (
        list_refused(calls, list_arns(lifecycle, stack), read_policy(stack, read_only=True)) == []
    )
