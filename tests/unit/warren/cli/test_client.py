"""`warren client`: what an application needs, and no secret unless it is asked for."""

import json

import pytest
from typer.testing import CliRunner

from tests.support.client_outputs import CLIENT
from tests.support.paths import PROJECT
from tests.unit.warren.cli.deployed import OUTPUTS
from warren.cli.app import app
from warren.components.shared.stack_outputs import serialize_outputs
from warren.errors import WarrenError
from warren.values import mark_secret

KNOWN = {
    **OUTPUTS,
    "users": mark_secret({"producer": "s3cr3t", "idle": "other"}),
    "operators": mark_secret({}),
    "client": serialize_outputs(CLIENT),
}


def refuse_access(*_):
    raise WarrenError("No region answers.", "")


def asked(monkeypatch, *arguments, outputs=KNOWN):
    monkeypatch.setattr("warren.deploy.outputs.read_stack_outputs", lambda *_: outputs)
    monkeypatch.setattr("warren.deploy.users.open_cluster", refuse_access)
    done = CliRunner().invoke(app, ["client", *arguments, "--cwd", str(PROJECT)])
    if isinstance(done.exception, WarrenError):
        raise done.exception
    assert done.exit_code == 0, done.output
    return done.stdout


def test_json_has_its_schema_and_hides_the_password(monkeypatch: pytest.MonkeyPatch) -> None:
    text = asked(monkeypatch, "--user", "producer", "--json")
    assert json.loads(text)["schema"] == "warren.client/1"
    assert json.loads(text)["password"] == "[secret]"
    assert "s3cr3t" not in text
    shown = asked(monkeypatch, "--user", "producer", "--json", "--show-secrets")
    assert json.loads(shown)["uri"].startswith("amqps://producer:s3cr3t@amqp.rabbit.lab:5671/shop")
    assert "other" not in shown


def test_hashed_user_has_no_password_to_show(monkeypatch) -> None:
    outputs = {**KNOWN, "users": mark_secret({"idle": "other"})}
    text = asked(monkeypatch, "--user", "producer", "--json", outputs=outputs)
    assert json.loads(text)["password"] is None
    with pytest.raises(WarrenError, match="Only the application knows the password") as caught:
        asked(monkeypatch, "--user", "producer", "--show-secrets", outputs=outputs)
    assert caught.value.exit_code == 2


def test_region_option_selects_that_regions_address(monkeypatch: pytest.MonkeyPatch) -> None:
    text = asked(monkeypatch, "--user", "producer", "--region", "east", "--json")
    assert json.loads(text)["host"] == "10.200.0.64"


def test_text_output_shows_the_uri_without_the_password(monkeypatch: pytest.MonkeyPatch) -> None:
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
def test_unknown_user_region_or_vhost_lists_the_choices(monkeypatch, arguments, words):
    with pytest.raises(WarrenError, match=words) as caught:
        asked(monkeypatch, *arguments)
    assert caught.value.exit_code == 2


def test_outputs_without_client_settings_are_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    old = {key: value for key, value in KNOWN.items() if key != "client"}
    with pytest.raises(WarrenError, match="has no client settings"):
        asked(monkeypatch, "--user", "producer", outputs=old)
