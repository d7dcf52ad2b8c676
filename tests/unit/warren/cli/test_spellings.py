"""A region, a time, a duration and a report have one spelling."""

import re
import shlex

import pytest
import typer
from typer.main import get_command
from typer.testing import CliRunner

from warren.cli.app import GROUPS, app

GROUP = get_command(app)


def parse(line):
    name, *words = shlex.split(line)
    parent = GROUP.make_context("warren", [name])
    return GROUP.get_command(parent, name).make_context(name, words, parent=parent).params


def read_help(*command):
    return CliRunner().invoke(app, [*command, "--help"], env={"COLUMNS": "200"}).output


@pytest.mark.parametrize(
    ("number", "duration"),
    [
        ("restart --timeout 120", "restart --timeout 2m"),
        ("drill --to b --max-pause 1.5", "drill --to b --max-pause 1.5s"),
        ("status --every 0.5", "status --every 0.5s"),
        ("migrate finish --quiet-for 3600", "migrate finish --quiet-for 1h"),
    ],
)
def test_a_duration_without_a_unit_is_in_seconds(number, duration):
    assert parse(number) == parse(duration)


def test_a_duration_reaches_the_command_as_seconds():
    assert parse("restart")["timeout"] == 1800
    assert parse("dashboard --since 2d")["since"] == 172_800
    assert "[default: 30m]" in read_help("restart")


@pytest.mark.parametrize("value", ["soon", "", "s", "-1", "0", "1.5s", "nan", "inf", "5 weeks"])
def test_an_invalid_duration_is_refused(value):
    with pytest.raises(typer.BadParameter, match=f"'{value}'"):
        parse(f"restart '--timeout={value}'")


def test_the_help_lists_every_command_in_one_of_five_groups():
    text = read_help()
    assert re.findall(r"─ (\w[\w ]*) ─", text) == ["Options", *GROUPS]
    assert len(GROUPS) == 5
    assert sum(map(len, GROUPS.values())) == sum(not one.hidden for one in GROUP.commands.values())
