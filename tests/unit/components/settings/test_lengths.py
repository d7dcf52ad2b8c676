"""Names that are put together from several settings fit into what takes them."""

from __future__ import annotations

import re
from typing import Any

import pytest

from tests.support import recorder
from tests.support.cloud_regions import region, values
from tests.support.dev_values import dev
from warren.components.link_definitions.federation import upstream_queue_name
from warren.components.program import build
from warren.components.settings import SettingsError, parse

LONGEST = 40
"""Of a region, a namespace and a global record."""


def long_dev(**more: Any) -> dict[str, Any]:
    found = dev()
    name = "e" * LONGEST
    found["regions"] = {name: found["regions"]["east"], "west": found["regions"]["west"]}
    found["links"] = []
    found["dr"] = {"primary": "west"}
    found["namespace"] = "n" * LONGEST
    return found | more


@pytest.mark.parametrize(
    ("found", "stack", "said"),
    [
        (
            long_dev(),
            "s" * 16,
            "regions.eeee.*have 64 characters.*label allows 63.*shorten the name",
        ),
        (
            long_dev(domain=".".join(["d" * 53] * 4)),
            "dev",
            r"regions\.eeee.*256 characters, and DNS allows 253; write a shorter warren:domain",
        ),
        (
            dev() | {"domain": ".".join(["d" * 61] * 4) + ".io", "naming": None},
            "dev",
            r"warren:domain: 'amqp' under .*255 characters",
        ),
        (
            dev() | {"domain": ".".join(["d" * 61] * 4) + ".io"},
            "dev",
            r"warren:naming\.record: 'amqp' under .*characters, and DNS allows",
        ),
        (
            values({"one": region("aws")}),
            "Prod_1",
            r"regions\.one: .*'Prod_1' is not valid.*rename the stack",
        ),
    ],
)
def test_overlong_derived_names_are_refused(found: dict[str, Any], stack: str, said: str) -> None:
    with pytest.raises(SettingsError, match=said):
        parse(found, stack)


def test_a_projects_name_fits_into_those_of_clouds_resources() -> None:
    with pytest.raises(
        SettingsError, match=r"regions\.one: .*the project's.*'My_Project' is not valid"
    ):
        parse(values({"one": region("aws")}), "prod", "My_Project")
    parse(dev(), "dev", "My_Project")
    with pytest.raises(SettingsError, match="label allows 63"):
        parse(dev(), "dev", "p" * 60)


def test_names_at_the_length_limit_are_accepted() -> None:
    parse(long_dev(), "s" * 15)
    parse(long_dev(domain=".".join(["d" * 52] * 4)), "dev")
    parse(dev(), "Dev_1")


def test_exchange_with_an_overlong_upstream_queue_name_is_refused() -> None:
    def named(length: int) -> dict[str, Any]:
        found = dev()
        shop = found["topology"]["vhosts"]["shop"]
        shop["exchanges"]["x" * length] = {}
        found["links"][0]["exchanges"] = "^(orders|x+)$"
        return found

    fits = 255 - len(upstream_queue_name("", "warren-{}-west".format("s" * 49)) + " A")
    assert len(upstream_queue_name("x" * fits, f"warren-{'s' * 49}-west") + " A") == 255
    parse(named(fits), "s" * 49)
    with pytest.raises(SettingsError, match=r"links\[0\]\.exchanges: .*256 bytes.*AMQP allows"):
        parse(named(fits + 1), "s" * 49)


def test_every_name_in_a_certificate_fits_where_names_are_as_long_as_may_be(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """RFC 5280, ub-common-name: 64, and Erlang refuses more. RFC 1035: labels of 63, names of 253."""
    stack = "s" * 15
    monkeypatch.setattr(recorder, "STACK", stack)
    settings = parse(long_dev(), stack)
    recording = recorder.record(lambda: build(settings))
    names: list[str] = []
    subjects: set[str] = set()
    for item in recording.resources:
        names += item.inputs.get("dnsNames") or []
        if subject := item.inputs.get("subject"):
            subjects.add(subject["commonName"])
    assert any(stack in name for name in subjects)
    assert all(len(name) <= 64 for name in subjects), subjects
    # Of each region the brokers' server, the nodes and their CA, and both servers that watch it.
    assert len(subjects) == 2 * 5 + 1, "and the stack's CA"
    assert len(names) > 20
    for name in names:
        assert len(name) <= 253
        parts = name.split(".")
        assert all(re.fullmatch(r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?", part) for part in parts)
