"""How wrong settings are told: all at once, by clean paths, in words, and with no secret."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev, dev_with_changes
from warren.components.settings import SettingsError
from warren.components.settings.running import load


@pytest.mark.parametrize(
    ("path", "value"),
    [
        ("links/0/to", "mars"),
        ("regions", {"EAST": {"cloud": "existing", "context": "x"}}),
        ("topology/vhosts", {"a:b": {}}),
        ("broker/resources", {"memory": "1Mi"}),
        ("regions/east/cloud", "ibm"),
        ("domain", "x y"),
        ("dr", "east"),
        ("links", {}),
        ("topology", []),
    ],
)
def test_errors_use_file_paths_and_no_validator_jargon(path: str, value: object) -> None:
    for line in collect_errors(dev_with_changes(path, value)):
        assert re.match(r"warren:[a-z]\w*[^ ]*: \S", line), line
        assert "(all)" not in line
        assert "[key]" not in line
        assert ".(" not in line
        assert "^[" not in line
        assert "pattern" not in line
        assert "dictionary" not in line


@pytest.mark.parametrize(
    ("path", "told"),
    [
        ("", "warren:''"),
        ("broker/", "warren:broker.''"),
        ("dr/ ", "warren:dr.' '"),
        (" ", "warren:' '"),
    ],
)
def test_empty_key_is_quoted_in_its_path(path: str, told: str) -> None:
    assert any(
        line.startswith(f"{told}: unknown key")
        for line in collect_errors(dev_with_changes(path, 1))
    )


@pytest.mark.parametrize(
    ("path", "value"),
    [
        ("broker/password", "hunter2hunter2"),
        ("broker/configuration/additional", {"ldap.dn_lookup_bind.password": "hunter2hunter2"}),
        ("domain", "amqps://admin:hunter2hunter2@rabbit.test"),
        ("regions/east/kubeconfig", "-----BEGIN RSA PRIVATE KEY-----hunter2hunter2"),
        ("regions/east/secretKey", "hunter2hunter2"),
        ("topology/users/shop", {"role": "producer", "password": "hunter2hunter2"}),
        ("broker/image", "AKIAABCDEFGHIJKLMNOP"),
    ],
)
def test_plaintext_password_is_refused_without_being_shown(path: str, value: object) -> None:
    text = "\n".join(collect_errors(dev_with_changes(path, value)))
    assert "plaintext password or key" in text
    assert "hunter2" not in text


def test_secret_like_key_names_are_accepted() -> None:
    values = dev_with_changes("broker/image_pull_secrets", ["registry"])
    values["topology"]["vhosts"]["shop"]["bindings"] += [
        {"exchange": "amq.headers", "queue": "orders.work", "arguments": {"token": "x"}}
    ]
    from warren.components.settings import parse

    assert parse(values, "dev")


def test_terminal_escapes_are_stripped_from_errors() -> None:
    text = "\n".join(collect_errors(dev_with_changes("broker/image", "\x1b[2Jgone")))
    assert "\x1b" not in text


@pytest.mark.parametrize("sign", ["\ud800", "\udfff", "\0"])
@pytest.mark.parametrize(
    ("path", "shown"),
    [
        ("domain", "domain"),
        ("regions/east/context", "regions.east.context"),
        ("topology/vhosts/shop/exchanges/orders/arguments", "topology.vhosts.shop.exchanges"),
        ("links/0/exchanges", "links[0].exchanges"),
        ("regions/east/broker/image", "regions.east.broker.image"),
    ],
)
def test_invalid_character_in_a_value_is_refused_at_its_key(
    path: str, shown: str, sign: str
) -> None:
    value = f"x{sign}y"
    (line,) = collect_errors(
        dev_with_changes(path, {"x": value} if path.endswith("arguments") else value)
    )
    assert line.startswith(f"warren:{shown}")
    assert "write the character itself" in line
    line.encode()


def test_invalid_character_in_a_key_is_refused() -> None:
    (line,) = collect_errors(dev_with_changes("topology/vhosts/shop/exchanges", {"a\ud800": {}}))
    assert line.startswith("warren:topology.vhosts.shop.exchanges: ")


def test_values_that_are_too_deep_are_refused() -> None:
    deep: Any = "x"
    for _ in range(900):
        deep = {"a": deep}
    (line,) = collect_errors(dev_with_changes("topology/vhosts/shop/exchanges", deep))
    assert line.startswith("warren:topology.vhosts.shop.exchanges.a")
    assert "has more than 40 nested levels" in line
    assert len(line) < 400


@pytest.mark.parametrize(
    ("path", "key"),
    [
        ("topology/vhosts/shop/queues/orders.work/arguments", "x-a"),
        ("topology/vhosts/shop/exchanges/orders/arguments", "str"),
        ("broker/configuration/additional", "a.b"),
    ],
)
@pytest.mark.parametrize("value", [None, [1], {"b": 1}])
def test_non_scalar_argument_is_reported_once_at_its_key(
    path: str, key: str, value: object
) -> None:
    (line,) = collect_errors(dev_with_changes(path, {key: value}))
    assert line.startswith(f"warren:{path.replace('/', '.')}.{key}: should be a single value")


@pytest.mark.parametrize(
    ("key", "value", "said"),
    [
        *(
            ("warren:dr", value, r"warren:dr: should be a mapping")
            for value in ("east", "[" * 100_000, "1" * 5000, "{")
        ),
        # pulumi.Config answers for known names only.
        ("warren:topologie", "{}", r"warren:topologie: unknown key"),
        ("waren:domain", "rabbit.test", r"waren:domain: .*did you mean 'warren:domain'"),
    ],
)
def test_pulumi_program_reports_the_same_errors(
    key: str, value: str, said: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Under `pulumi up` nobody else reads the file."""
    config = {f"warren:{name}": json.dumps(item) for name, item in dev().items()}
    config |= {"warren:domain": "rabbit.test", key: value}
    monkeypatch.setenv("PULUMI_CONFIG", json.dumps(config))
    with pytest.raises(SettingsError, match=said):
        load(lambda _: None)
