"""Runs `warren import` without a cluster."""

import json
from pathlib import Path

import yaml
from typer.testing import CliRunner

from warren.cli.app import app
from warren.components.settings import parse

FILES = Path(__file__).parent / "files"
REGIONS = ("--region", "east=kind-east", "--region", "west=kind-west")


def run(*arguments, **environment):
    done = CliRunner().invoke(app, ["import", *map(str, arguments)], env=environment)
    return done.exit_code, done.output, done.exception


def imported(directory, *arguments, stack="dev"):
    """The settings that an import writes, and its answer as JSON."""
    code, text, error = run(*arguments, "--json", "--cwd", directory, "--stack", stack)
    assert code == 0, (text, error)
    written = yaml.safe_load((directory / f"Pulumi.{stack}.yaml").read_text("utf-8"))["config"]
    values = {key.removeprefix("warren:"): value for key, value in written.items()}
    return parse(values, stack), json.loads(text[text.index("{") :])


def told(answer, kind):
    return {
        name: note["text"]
        for note in answer["notes"]
        if note["kind"] == kind
        for name in note["of"]
    }
