"""What was written under an old name works on under it."""

from __future__ import annotations

import jsonschema
import pytest
from typer.main import get_command

from scripts import schema
from tests.support.cloud_regions import region, values
from warren.cli.app import app
from warren.cli.old_names import FLAGS
from warren.components.settings import SettingsError, parse
from warren.components.settings.load import RENAMED_KEYS

GROUP = get_command(app)

REGIONS = {name: region("existing", context=name) for name in ("east", "west")}


def roles(**more: object) -> dict[str, object]:
    return {"primary": "east", "standby": ["west"], "shape": "active-passive", **more}


def test_a_key_is_read_under_its_old_name() -> None:
    assert RENAMED_KEYS == {("dr", "alone"): "without_quorum"}
    assert parse(values(REGIONS, dr=roles(alone="open"))).dr.without_quorum == "open"
    with pytest.raises(SettingsError, match="alone"):
        parse(values(REGIONS, dr=roles(alone="open", without_quorum="closed")))


def test_old_key_is_in_the_schema_but_not_in_the_reference() -> None:
    text = schema.render_reference()
    for (part, old), new in RENAMED_KEYS.items():
        config = schema.build_schema()["properties"]["config"]["properties"]
        name = config[f"warren:{part}"]["$ref"].rpartition("/")[2]
        keys = schema.build_schema()["$defs"][name]
        jsonschema.Draft202012Validator(keys["properties"][old]).validate("open")
        assert f"| `{new}` |" in text
        assert f"| `{old}` |" not in text


@pytest.mark.parametrize("old", FLAGS)
@pytest.mark.parametrize("command", ["switchover", "failback", "drill"])
def test_old_flag_name_is_accepted(command: str, old: str) -> None:
    above = GROUP.make_context("warren", [command])
    where = ["--to", "east"]
    found = GROUP.get_command(above, command).make_context(
        command, [*where, f"--{old}"], parent=above
    )
    assert found.params[FLAGS[old]] is True
