"""A raised generation calls a link's certificate back: new key, new name, new user, by the whole program."""

import functools

import pytest

from tests.support.dev_values import dev
from tests.support.recorder import record, secret_content
from warren.components.program import build
from warren.components.settings import parse

KEY, REQUEST, CERTIFICATE = "PrivateKey", "CertRequest", "LocallySignedCert"


@functools.cache
def stack(generation=None):
    values = dev()
    if generation is not None:
        values["tls"] = {**values.get("tls", {}), "link_generations": {"west": generation}}
    return record(lambda: build(parse(values, "dev")))


def of_links(recording, type_, *, links=True):
    """Inputs of what belongs to links' certificates, or of what does not, by URN."""
    every = recording.find(type_)
    return {item.urn: item.inputs for item in every if item.name.startswith("links-") is links}


def test_a_raised_generation_makes_another_key_another_name_and_another_user() -> None:
    for type_ in (KEY, REQUEST, CERTIFICATE):
        old, new = (of_links(side, type_) for side in (stack(), stack(2)))
        assert (len(old), len(new)) == (1, 1)
        assert not old.keys() & new.keys(), f"{type_} is another resource: the old one goes"
    for side, generation in ((stack(), 1), (stack(2), 2)):
        (request,) = of_links(side, REQUEST).values()
        user = f"link:east.west:{generation}"
        assert request["subject"]["commonName"] == user
        users = [item["name"] for item in side.definitions("east")["users"]]
        assert [name for name in users if name.startswith("link:")] == [user]
        files = {f"east.west.{generation}.{kind}" for kind in ("crt", "key")}
        assert {
            x for x in secret_content(side.find_one("Secret", "west-links")) if "east.west" in x
        } == files


def test_link_certificate_is_valid_for_395_days_by_default() -> None:
    """That is longer than the servers' certificates, whose end is noticed at once."""
    (own,) = of_links(stack(), CERTIFICATE).values()
    assert (own["validityPeriodHours"], own["earlyRenewalHours"]) == (395 * 24, 90 * 24)


def test_the_first_generation_may_be_written_down() -> None:
    assert of_links(stack(1), KEY) == of_links(stack(), KEY)


@pytest.mark.parametrize("type_", [KEY, REQUEST])
def test_raising_a_link_generation_keeps_server_keys(type_: str) -> None:
    kept = of_links(stack(), type_, links=False)
    assert kept == of_links(stack(2), type_, links=False) != {}
