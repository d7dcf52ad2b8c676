"""A region, a time, a duration and a report have one spelling; the earlier ones work and are hidden."""

import re
import shlex

import pytest
import typer
from typer.main import get_command
from typer.testing import CliRunner

from warren.cli.app import GROUPS, app
from warren.cli.old_names import COMMAND_FLAGS

GROUP = get_command(app)


def parse(line):
    name, *words = shlex.split(line)
    parent = GROUP.make_context("warren", [name])
    return GROUP.get_command(parent, name).make_context(name, words, parent=parent).params


def read_help(*command):
    return CliRunner().invoke(app, [*command, "--help"], env={"COLUMNS": "200"}).output


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("scale east 5", "scale --region east 5"),
        ("scale -ys prod east --storage 1Gi", "scale --region east --storage 1Gi -y -s prod"),
        ("scale --yes -- east 5", "scale 5 --region=east --yes"),
        ("forget --stack=prod east rabbitmq-2", "forget --region east rabbitmq-2 -s prod"),
        ("restart -sprod east west", "restart --region east --region west -s prod"),
        ("restart east --timeout 120", "restart --region east --timeout 2m"),
        ("upgrade --image x west", "upgrade --region west --image x"),
        ("rotate --user app passwords west", "rotate passwords --region west --user app"),
        ("health --json east", "health --region east --json"),
        ("load --html a.html east", "load --region east --report a.html"),
        ("dashboard --html=a.html", "dashboard --report a.html"),
        ("disconnect -u app --in east", "disconnect -u app --region east"),
        ("restore --to latest --in west", "restore --at latest --region west"),
        ("backup verify --to latest --in b", "backup verify --at latest --scratch-region b"),
        (
            "drill --to b --seconds 20 --max-pause 1.5",
            "drill --to b --duration 20s --max-pause 1.5s",
        ),
        ("status --every 0.5", "status --every 0.5s"),
        ("migrate finish --quiet-for 3600", "migrate finish --quiet-for 1h"),
    ],
)
def test_old_spelling_parses_like_the_new_one_without_a_warning(old, new, capsys):
    assert parse(old) == parse(new)
    assert capsys.readouterr() == ("", "")


def test_a_duration_reaches_the_command_as_seconds():
    assert parse("restart")["timeout"] == 1800
    assert parse("dashboard --since 2d")["since"] == 172_800
    assert "[default: 30m]" in read_help("restart")


@pytest.mark.parametrize("value", ["soon", "", "s", "-1", "0", "1.5s", "nan", "inf", "5 weeks"])
def test_an_invalid_duration_is_refused(value):
    with pytest.raises(typer.BadParameter, match=f"'{value}'"):
        parse(f"restart '--timeout={value}'")


@pytest.mark.parametrize("command", COMMAND_FLAGS)
def test_the_help_has_only_the_new_spelling(command):
    flags = set(re.findall(r"--([\w-]+)", read_help(command)))
    assert flags >= set(COMMAND_FLAGS[command].values())
    assert not flags & COMMAND_FLAGS[command].keys()


def test_the_help_lists_every_command_in_one_of_five_groups():
    text = read_help()
    assert re.findall(r"─ (\w[\w ]*) ─", text) == ["Options", *GROUPS]
    assert len(GROUPS) == 5
    assert sum(map(len, GROUPS.values())) == sum(not one.hidden for one in GROUP.commands.values())
