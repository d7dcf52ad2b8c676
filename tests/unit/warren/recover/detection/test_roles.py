"""Roles as regions know them, in the status: who is primary, who is open, and what is wrong."""

from __future__ import annotations

import copy
from dataclasses import replace
from typing import Any

import pytest

from tests.unit.warren.observe.status.documents import declared, held
from tests.unit.warren.recover.estate import KNOWN
from warren.clients.stack.region import FENCE_PARAMETER, is_fenced
from warren.observe.status.drift import find_drift, list_fenced_users
from warren.observe.status.status import assign_roles
from warren.observe.status.status_model import RegionStatus, StackStatus
from warren.observe.status.text import format_status
from warren.recover.detection.agent_reports import AgentReport
from warren.recover.detection.roles import (
    Role,
    find_current_primary,
    find_replaced_region,
    find_takeovers,
    list_role_problems,
    next_epoch,
    parse_role,
)

TOLD = {
    "role": {
        "region": "east",
        "epoch": 2,
        "primary": "east",
        "open": True,
        "reachable": True,
        "why": "primary at epoch 2",
        "connections": 3,
        "at": 5,
        "peers": {"west": {"epoch": 2, "primary": "east", "open": False, "heard": True}},
    }
}
EAST = Role(2, "east", True, True, "primary at epoch 2", 3, {"west": True}, serving={"west": False})
WEST = Role(2, "east", False, False, "east is primary at epoch 2", 0, {})


def test_role_is_parsed_from_the_agent_report() -> None:
    assert parse_role(TOLD) == EAST


@pytest.mark.parametrize(("declared", "is_earlier"), [(1, True), (2, False), (None, False)])
def test_an_earlier_declared_epoch_is_read_from_its_field_in_any_wording(declared, is_earlier):
    why = "so; the stack file is behind"
    found = parse_role({"role": TOLD["role"] | {"why": why, "declared_epoch": declared}})
    assert found == changed(EAST, why=why, told_earlier=is_earlier)


@pytest.mark.parametrize(
    "state",
    [None, {}, {"role": None}, {"role": {}}, {"role": TOLD["role"] | {"epoch": "x"}},
     {"role": TOLD["role"] | {"peers": {"west": 1}}}, {"role": TOLD["role"] | {"primary": None}}],
)  # fmt: skip
def test_missing_or_malformed_role_yields_none(state: Any) -> None:
    assert parse_role(state) is None


def test_highest_known_epoch_wins() -> None:
    assert find_current_primary({"east": EAST, "west": None}, "west", 1) == ("east", 2)
    assert find_current_primary({"east": EAST, "west": WEST}, "west", 3) == ("east", 2), (
        "nobody carried it out"
    )
    assert find_current_primary({"east": EAST, "west": None}, "west", 3) == ("west", 3), (
        "east may not know yet"
    )
    assert next_epoch({"east": EAST, "west": None}, 5) == next_epoch({"east": EAST}, 1) + 3 == 6
    # With the same one the regions hold to what they had: the stack's is told as wrong.
    assert find_current_primary({"east": EAST}, "west", 2) == ("east", 2)
    assert find_current_primary({}, "west", 1) == ("west", 1)


def wrong(name: str, roles: dict[str, Role | None]) -> Any:
    return list(list_role_problems(name, roles))


def changed(one: Role, **values: Any) -> Role:
    return Role(**{**vars(one), **values})


def test_open_primary_and_closed_standby_have_no_problems() -> None:
    roles: dict[str, Role | None] = {"east": EAST, "west": WEST}
    assert wrong("east", roles) == wrong("west", roles) == []


@pytest.mark.parametrize(
    ("roles", "told"),
    [
        ({"east": None}, "its agents do not report whether it is open"),
        (
            {"east": changed(EAST, open=False, reachable=False, connections=0, why="it waits")},
            "closed to applications: it waits",
        ),
        (
            {"east": changed(EAST, open=False, why="it waits")},
            "closed to applications, but 3 of their connections are still open",
        ),
        (
            {"east": EAST, "west": changed(WEST, epoch=3, primary="west")},
            "open: primary at epoch 2; it does not know of epoch 3 yet",
        ),
        (
            {"east": EAST, "west": changed(WEST, open=True, reachable=True, epoch=1)},
            "open to applications at epoch 2, and so is west at epoch 1",
        ),
    ],
)
def test_wrong_fence_state_is_reported(roles: dict[str, Role | None], told: str) -> None:
    assert [text for text in wrong("east", roles) if text.startswith(told)]


def test_closing_standby_reports_its_open_connections() -> None:
    roles: dict[str, Role | None] = {"west": changed(WEST, reachable=True, connections=4)}
    assert wrong("west", roles) == [
        "closed to applications, but 4 of their connections are still open"
    ]


OWN = Role(2, "", True, True, "serves its own traffic at epoch 2", 3, {}, taken={"east": "west"})


def test_active_active_roles_list_taken_over_regions() -> None:
    told = {key: value for key, value in TOLD["role"].items() if key != "primary"}
    found = parse_role({"role": told | {"taken": {"east": "west"}}})
    assert found is not None
    assert (found.primary, found.taken) == ("", {"east": "west"})
    closed = changed(OWN, open=False, reachable=False, connections=0, why="west has it")
    roles: dict[str, Role | None] = {"west": OWN, "east": closed, "north": OWN}
    assert find_current_primary(roles, "east", 1) == ("west", 2), (
        "who has the traffic of the declared primary"
    )
    assert find_current_primary(roles, "north", 1) == ("north", 2)
    assert find_takeovers({"west": OWN, "east": changed(OWN, epoch=1, taken={})}) == {
        "east": "west"
    }
    assert find_takeovers({"west": WEST, "east": None}) is find_takeovers({}) is None
    assert wrong("west", roles) == wrong("north", roles) == []
    assert wrong("east", roles) == ["closed to applications: west has it"]


def test_taken_over_region_is_not_awaited() -> None:
    closed = region(changed(OWN, open=False, connections=0, why="west has it"), "east")
    told = {"east": closed, "west": region(OWN, "west")}
    assign_roles(replace(KNOWN, epoch=2), told)
    assert (told["east"].role, told["west"].role) == ("standby", "active")
    found = StackStatus("dev", "west", 2, told, [])
    assert found.problems == ["east: closed to applications: west has it"]
    assert (found.transient_problems, found.verdict) == ([], "degraded")


def test_agents_fencing_failure_is_reported() -> None:
    failing = replace(
        region(None, "west"), warden=AgentReport(True, unfenced="could not read limits")
    )
    told = {"west": failing}
    assign_roles(KNOWN, told)
    assert (
        "fencing does not work, so do not restart its brokers: the agent could not read limits"
        in told["west"].problems
    )


def test_replaced_region_follows_primary_and_takeovers() -> None:
    regions = ["east", "west", "north"]
    assert [find_replaced_region(name, "west", None, regions) for name in regions] == [
        "west",
        "",
        "west",
    ]
    assert [find_replaced_region(name, "west", {}, regions) for name in regions] == [
        "west",
        "east",
        "west",
    ]
    # Who is closed replaces nobody, and is replaced already.
    assert [find_replaced_region(name, "west", {"east": "west"}, regions) for name in regions] == [
        "",
        "north",
        "west",
    ]
    assert find_replaced_region("west", "west", {"east": "west"}, ["east", "west"]) == ""


def region(fence: Role | None, name: str) -> RegionStatus:
    return RegionStatus(
        True, "standby", 1, 1, "4.3.6", f"amqps://{name}:5671", name, "", fenced=True, fence=fence
    )


def estate(east: Role | None, west: Role | None) -> StackStatus:
    return StackStatus(
        "dev", "east", 2, {"east": region(east, "east"), "west": region(west, "west")}, []
    )


def test_status_table_shows_open_state_and_reason() -> None:
    lines = format_status(estate(EAST, WEST)).splitlines()
    assert "region  epoch  applications  why" in lines
    assert "east    2      open          primary at epoch 2" in lines
    assert "west    2      closed        east is primary at epoch 2" in lines
    assert "applications" not in format_status(estate(None, None))
    assert estate(EAST, WEST).verdict == "healthy"
    assert estate(changed(EAST, open=False), WEST).verdict == "down"


def test_json_has_the_complete_fence_state() -> None:
    found = estate(EAST, None).to_json()["regions"]
    told = {
        key: value for key, value in TOLD["role"].items() if key not in ("region", "at", "peers")
    }
    assert found["east"]["fence"] == {
        **{**told, "heard": {"west": True}, "serving": {"west": False}},
        **{"boot": "", "settled": True, "taken": None, "told_earlier": False},
    }
    assert (found["west"]["fenced"], found["west"]["fence"]) == (True, None)


def fenced_document() -> tuple[dict[str, Any], dict[str, Any]]:
    """What is declared, and what brokers hold of it while the region is closed."""
    wanted: dict[str, Any] = copy.deepcopy(declared())
    limits = {"max-connections": 9, "max-channels": 9}
    for user in wanted["users"]:
        user["limits"] = dict(limits)
    name = wanted["users"][-1]["name"]
    value = {"primary": "east", "epoch": 1, "users": {name: limits}}
    wanted["global_parameters"] = [{"name": FENCE_PARAMETER, "value": value}]
    live: dict[str, Any] = held(wanted)
    kept = [item for item in live["global_parameters"] if item["name"] != FENCE_PARAMETER]
    live["global_parameters"] = [*kept, *copy.deepcopy(wanted["global_parameters"])]
    for user in live["users"]:
        user["limits"] = limits | ({"max-connections": 0} if user["name"] == name else {})
    return wanted, live


def test_fenced_limits_are_no_drift_and_a_changed_role_is() -> None:
    wanted, live = fenced_document()
    assert list_fenced_users(wanted) == [wanted["users"][-1]["name"]]
    assert (is_fenced(wanted), is_fenced(declared())) == (True, False)
    assert find_drift(wanted, live) == []
    other = next(item for item in live["users"] if item["name"] not in list_fenced_users(wanted))
    other["limits"] = {"max-connections": 0}
    (fence,) = (item for item in live["global_parameters"] if item["name"] == FENCE_PARAMETER)
    fence["value"] = {**fence["value"], "epoch": 7}
    user, role = find_drift(wanted, live)
    assert "max-connections" in user.detail
    assert role.name == f"global parameter {FENCE_PARAMETER}"
