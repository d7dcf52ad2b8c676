"""`warren client`: what an application needs, and no secret unless it is asked for."""

import importlib
import json

import pytest
from typer.testing import CliRunner

from components.outputs import properties
from tests.unit.cli.test_loading import OUTPUTS, ROOT
from tests.unit.components.test_client import CLIENT
from warren.cli.app import app
from warren.errors import WarrenError
from warren.values import secret

KNOWN = {
    **OUTPUTS,
    "users": secret({"producer": "s3cr3t", "idle": "other"}),
    "operators": secret({}),
    "client": properties(CLIENT),
}


def asked(monkeypatch, *arguments, outputs=KNOWN):
    module = importlib.import_module("warren.cli.client")
    monkeypatch.setattr(module, "outputs_of", lambda *_: outputs)
    done = CliRunner().invoke(app, ["client", *arguments, "--cwd", str(ROOT)])
    if isinstance(done.exception, WarrenError):
        raise done.exception
    assert done.exit_code == 0, done.output
    return done.stdout


def test_json_names_its_form_and_hides_the_password(monkeypatch: pytest.MonkeyPatch) -> None:
    text = asked(monkeypatch, "--user", "producer", "--json")
    assert json.loads(text)["schema"] == "warren.client/1"
    assert json.loads(text)["password"] == "[secret]"
    assert "s3cr3t" not in text
    shown = asked(monkeypatch, "--user", "producer", "--json", "--show-secrets")
    assert json.loads(shown)["uri"].startswith("amqps://producer:s3cr3t@amqp.rabbit.lab:5671/shop")
    assert "other" not in shown


def test_a_password_that_only_the_application_knows_is_not_made_up(monkeypatch) -> None:
    outputs = {**KNOWN, "users": secret({"idle": "other"})}
    text = asked(monkeypatch, "--user", "producer", "--json", outputs=outputs)
    assert json.loads(text)["password"] is None
    with pytest.raises(WarrenError, match="Only the application knows the password") as caught:
        asked(monkeypatch, "--user", "producer", "--show-secrets", outputs=outputs)
    assert caught.value.exit_code == 2


def test_a_region_can_be_named(monkeypatch: pytest.MonkeyPatch) -> None:
    text = asked(monkeypatch, "--user", "producer", "--region", "east", "--json")
    assert json.loads(text)["host"] == "10.200.0.64"


def test_people_read_it_too(monkeypatch: pytest.MonkeyPatch) -> None:
    text = asked(monkeypatch, "-u", "producer")
    assert "uri: amqps://producer@amqp.rabbit.lab:5671/shop?heartbeat=30" in text
    assert "s3cr3t" not in text


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (("--user", "admin"), "no application user 'admin'. Choose one of: idle, producer"),
        (("-u", "producer", "--region", "north"), "no region 'north'. Choose one of: east, west"),
        (("-u", "producer", "--vhost", "bank"), "no vhost of user 'producer' 'bank'"),
    ],
)
def test_what_there_is_not_is_told_with_what_there_is(monkeypatch, arguments, words):
    with pytest.raises(WarrenError, match=words) as caught:
        asked(monkeypatch, *arguments)
    assert caught.value.exit_code == 2


def test_outputs_of_before_are_told(monkeypatch: pytest.MonkeyPatch) -> None:
    old = {key: value for key, value in KNOWN.items() if key != "client"}
    with pytest.raises(WarrenError, match="warren up --stack dev"):
        asked(monkeypatch, "--user", "producer", outputs=old)
