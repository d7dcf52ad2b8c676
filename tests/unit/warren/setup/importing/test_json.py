"""Definitions that were edited by hand, or written by a script, give the same stack."""

import json

import pytest

from tests.unit.warren.setup.importing.brought_files import BROUGHT, Import
from tests.unit.warren.setup.importing.conversion import converted, parameter
from warren.errors import WarrenError


def test_whole_numbers_with_a_decimal_point_are_kept(write):
    text = json.dumps(
        {
            "queues": [{"name": "work", "arguments": {"x-message-ttl": 60000}}],
            "policies": [
                {"name": "p", "pattern": "^w", "priority": 60000, "definition": {"expires": 60000}}
            ],
            "parameters": [parameter("vhost-limits", "limits", {"max-queues": 60000})],
        }
    )
    found = Import(write(text.replace("60000", "60000.0"), name="a.json"))
    assert found.text == Import(write(text, name="b.json")).text
    assert found.vhosts["/"]["queues"]["work"]["arguments"] == {"x-message-ttl": 60000}


def test_a_fraction_is_not_rounded():
    _, report = converted(queues=[{"name": "work", "arguments": {"x-message-ttl": 0.5}}])
    assert "x-message-ttl" in report.partition("Left out:")[2]


@pytest.mark.parametrize("name", ["definitions.json", "definitions"])
@pytest.mark.parametrize("comment", ['// the "shop', "/* one\n two */", "# note"])
def test_comments_in_json_are_skipped(write, name, comment):
    text = (BROUGHT / "federated-dr.json").read_text().replace("\n", f" {comment}\n")
    assert Import(write(f"{comment}\n{text}", name=name)).text == Import("federated-dr.json").text


@pytest.mark.parametrize(("head", "line"), [("/* a\nb */", 4), ("Exporting definitions", 1)])
def test_an_error_in_json_is_not_called_invalid_yaml(write, head, line):
    with pytest.raises(WarrenError, match=f"line {line}: invalid JSON"):
        Import(write(head + '\n{\n"queues": [,]}', name="a.json"))
