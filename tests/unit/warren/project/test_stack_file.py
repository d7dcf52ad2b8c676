"""Roles in a stack file are changed in their places; all else stays as somebody wrote it."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from warren.cli.roles_file import declare_roles, write_roles
from warren.errors import WarrenError
from warren.project.stack_file import edit_roles, format_diff, replace_file

BLOCK = """# Ours.
config:
  warren:domain: rabbit.lab   # kept
  warren:dr:
    primary: "east"  # since May
    standby:
      - west # the second
      - north
    epoch: 1
    shape: active-passive
  warren:more: 'x'
"""


def _lost(text: str) -> list[str]:
    return yaml.safe_load(text)["config"]["warren:dr"]["lost"]


def test_block_style_roles_are_edited_in_place() -> None:
    assert format_diff("a", BLOCK, edit_roles(BLOCK, "west", "east", 2)).splitlines()[3:] == [
        "   warren:dr:",
        '-    primary: "east"  # since May',
        "+    lost: [east]",
        "+    primary: west  # since May",
        "     standby:",
        "-      - west # the second",
        "+      - east # the second",
        "       - north",
        "-    epoch: 1",
        "+    epoch: 2",
        "     shape: active-passive",
    ]


def test_flow_style_roles_are_edited_in_place() -> None:
    text = "config:\n  warren:dr: {primary: east, standby: [west, north]} # roles\n"
    assert edit_roles(text, "west", "east", 2) == (
        "config:\n"
        "  warren:dr: {primary: west, epoch: 2, lost: [east], standby: [east, north]} # roles\n"
    )


def test_lost_region_is_appended_to_the_existing_list() -> None:
    text = BLOCK.replace(
        "    epoch: 1\n", "    lost:\n      - north\n      - south # gone\n    epoch: 1\n"
    )
    after = edit_roles(text, "west", "east", 2)
    assert _lost(after) == ["north", "south", "east"]
    assert "# gone" in after
    assert _lost(edit_roles(text, "north", "", 2)) == ["south"]


def test_promoted_region_is_removed_from_lost() -> None:
    text = BLOCK.replace("    epoch: 1\n", "    lost: [west]\n    epoch: 1\n")
    assert _lost(edit_roles(text, "west", "east", 2)) == ["east"]
    assert _lost(edit_roles(text, "west", "", 2)) == []


def test_switchover_participant_is_removed_from_lost() -> None:
    text = BLOCK.replace("    epoch: 1\n", "    lost: [north, east]\n    epoch: 1\n")
    assert _lost(edit_roles(text, "west", "", 2, returned="east")) == ["north"]


def test_no_lost_key_is_written_without_a_lost_region() -> None:
    assert "lost" not in edit_roles(BLOCK, "west", "", 2)


def test_writing_roles_is_idempotent() -> None:
    after = edit_roles(BLOCK, "west", "east", 2)
    assert edit_roles(after, "west", "east", 2) == after


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("config: {}\n", "it has no warren:dr"),
        ("config:\n  warren:dr: {standby: [west]}\n", "it has no dr.primary"),
        (
            "config:\n  warren:dr:\n    primary: &e east\n    standby: [west]\n    epoch: *e\n",
            "its roles use YAML aliases",
        ),
        (
            "config:\n  warren:dr: {primary: &e east, standby: [west]}\n  warren:lab: {regions: [*e]}\n",
            "would damage it",
        ),
        (
            "config:\n  warren:lab: {regions: [&w west]}\n  warren:dr: {primary: east, standby: [*w]}\n",
            "would damage it",
        ),
        ("config:\n  warren:dr: {primary: east\n", "it is not valid YAML"),
    ],
)
def test_uneditable_file_gets_the_values_to_write_by_hand(text: str, why: str) -> None:
    with pytest.raises(WarrenError, match=why) as told:
        edit_roles(text, "west", "east", 2)
    assert "primary: west, epoch: 2, lost: [east]" in told.value.remedy


def test_empty_lost_key_gets_a_value() -> None:
    text = "config:\n  warren:dr:\n    primary: east\n    lost:\n    standby: [west]\n"
    assert _lost(edit_roles(text, "west", "east", 2)) == ["east"]


def test_file_is_replaced_atomically_and_keeps_its_mode(tmp_path: Path) -> None:
    file = tmp_path / "Pulumi.dev.yaml"
    file.write_text("a")
    file.chmod(0o640)
    replace_file(file, "b\r\n")
    assert (file.read_bytes(), file.stat().st_mode & 0o777) == (b"b\r\n", 0o640)
    assert [item.name for item in tmp_path.iterdir()] == [file.name]
    with pytest.raises(WarrenError, match="Cannot write"):
        replace_file(tmp_path / "none" / "file", "b")


def test_roles_that_pulumi_config_set_has_written_stay_as_they_are() -> None:
    text = """config:
  warren:dr:
    primary: "west"
    standby:
      - east
    epoch: "2"
    lost:
      - east
      - north
"""
    assert edit_roles(text, "west", "east", 2) == text


@pytest.mark.parametrize(("lost", "wanted"), [("", []), ("west", ["west"])])
def test_a_list_at_the_indentation_of_its_key_stays_valid_yaml(lost, wanted):
    roles = {"epoch": 4, "lost": ["east"], "primary": "west", "standby": ["east"]}
    text = edit_roles(yaml.safe_dump({"config": {"warren:dr": roles}}), "east", lost, 5)
    assert yaml.safe_load(text)["config"]["warren:dr"] == {
        "epoch": 5,
        "lost": wanted,
        "primary": "east",
        "standby": ["west"],
    }


@pytest.mark.parametrize("is_declared", [True, False])
def test_failover_keeps_line_ends_and_byte_order_mark(tmp_path: Path, is_declared: bool) -> None:
    def save_on_windows(text: str) -> bytes:
        return f"# Zürich 🐇\n{text}".replace("\n", "\r\n").encode("utf-8-sig")

    file = tmp_path / "Pulumi.dev.yaml"
    file.write_bytes(save_on_windows(BLOCK))
    if is_declared:
        declare_roles(file, "west", "east", 2, dry_run=False)
    else:
        write_roles(file, "west", "east", 2, keep=False, is_open=False)
    assert file.read_bytes() == save_on_windows(edit_roles(BLOCK, "west", "east", 2))


def test_ambiguous_values_elsewhere_do_not_stop_a_failover() -> None:
    more = "  app:x: [yes, 2026-13-45, 0123, 14:00, !!binary aGk=, .nan]\n"
    assert (
        edit_roles(BLOCK + more, "west", "east", 2) == edit_roles(BLOCK, "west", "east", 2) + more
    )
