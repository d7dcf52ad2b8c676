"""Passwords of the embedded engine."""

import string

import pytest

from warren.deploy.engines.embedded.passwords import SPECIAL, create_resource
from warren.errors import WarrenError
from warren.values import is_secret, reveal_secrets

PASSWORD = "random:index/randomPassword:RandomPassword"
PLAIN = set(string.ascii_letters + string.digits)


def create_password(inputs):
    identity, outputs = create_resource(PASSWORD, inputs)
    assert identity == "none"
    assert is_secret(outputs["result"])
    assert {key: outputs[key] for key in inputs} == inputs
    return reveal_secrets(outputs["result"])


def test_passwords_have_the_requested_length_and_differ() -> None:
    found = {create_password({"length": 32, "special": False}) for _ in range(50)}
    assert len(found) == 50
    assert {len(password) for password in found} == {32}


def test_password_without_special_characters_uses_all_letters_and_digits() -> None:
    assert set(create_password({"length": 20_000, "special": False})) == PLAIN


def test_keepers_are_accepted_and_do_not_affect_the_length() -> None:
    assert (
        len(create_password({"length": 32, "special": False, "keepers": {"generation": "2"}})) == 32
    )


@pytest.mark.parametrize("inputs", [{}, {"special": True}])
def test_special_characters_are_used_by_default(inputs):
    assert set(create_password({"length": 20_000, **inputs})) == PLAIN | set(SPECIAL)


@pytest.mark.parametrize(
    ("type_", "option", "told"),
    [
        *((PASSWORD, x, f"passwords with '{x}'") for x in ("overrideSpecial", "minLower", "upper")),
        *(
            (f"random:index/{x}", "", x)
            for x in ("randomUuid:RandomUuid", "randomString:RandomString")
        ),
    ],
)
def test_unsupported_option_or_type_is_refused_by_name(type_, option, told):
    with pytest.raises(WarrenError, match=told):
        create_resource(type_, {"length": 20, **({option: 1} if option else {})})
