"""Users' names: each has a Secret of its own, and none is a certificate's or a host's."""

from __future__ import annotations

import re
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.support.dev_values import dev
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.links import link_user_name
from warren.components.settings.models.topology.permissions import (
    ALL_BUT_LINK_OBJECTS,
    Permission,
    find_matching_link_object,
    validate_permissions,
)
from warren.components.settings.models.topology.users import user_secret_name
from warren.components.settings.rabbitmq.patterns import matches_pattern

NAMES = st.from_regex(r"[A-Za-z0-9][A-Za-z0-9._-]{0,12}", fullmatch=True)
SECRET = re.compile(r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$")
"""A DNS subdomain, as Kubernetes wants names of Secrets (apimachinery, IsDNS1123Subdomain)."""


def with_users(users: dict[str, Any]) -> dict[str, Any]:
    values = dev()
    values["topology"]["users"] = users
    return values


@pytest.mark.parametrize(
    ("users", "said"),
    [
        (["a_b", "a-b"], "like that of 'a_b'"),
        (["Orders", "orders"], "like that of 'Orders'"),
        (["Admin"], "like that of 'admin'"),
        (["admin"], "reserved"),
        (["guest"], "reserved"),
        (["link-x"], "reserved"),
        (["Link-x"], "reserved"),
        (["link:east.west:1"], "reserved"),
        (["west.rabbit.lab"], "could log in as this user"),
        (["North.Rabbit.Lab"], "could log in as this user"),
        (["east"], "could log in as this user"),
        (["rabbit.lab"], "could log in as this user"),
    ],
)
def test_colliding_or_reserved_user_names_are_refused(users: list[str], said: str) -> None:
    with pytest.raises(SettingsError, match=re.escape(said)):
        parse(with_users({name: {"role": "producer"} for name in users}), "dev")


@settings(max_examples=150)
@given(st.lists(NAMES, min_size=1, max_size=5, unique=True))
def test_secrets_are_unique_and_no_user_is_a_certificate(names: list[str]) -> None:
    """What the settings let through, whatever it is."""
    try:
        found = parse(with_users({name: {"role": "producer"} for name in names}), "dev")
    except SettingsError:
        return
    users = ["admin", "monitoring", *found.topology.users]
    secrets = [user_secret_name(user) for user in users]
    assert len(set(secrets)) == len(secrets)
    assert all(SECRET.match(secret) for secret in secrets)
    hosts = {f"{region}.{found.domain}" for region in found.regions} | {f"amqp.{found.domain}"}
    certificates = {link_user_name(link.pair, 1) for link in found.links} | hosts
    assert not {name.lower() for name in certificates} & {user.lower() for user in users}


def test_vhost_limit_below_its_declared_queues_is_refused() -> None:
    values = dev()
    values["topology"]["vhosts"]["shop"]["limits"] = {"max_queues": 1}
    with pytest.raises(SettingsError, match=r"max_queues: 1 is less than the 3 queues"):
        parse(values, "dev")
    values["topology"]["vhosts"]["shop"]["limits"] = {"max_queues": 3}
    parse(values, "dev")


def test_password_and_hash_config_keys_cannot_collide() -> None:
    users = {"x": {"role": "producer", "password": "hashed"}, "hash-x": {"role": "producer"}}
    parse(with_users(users))
    users["hash-x"]["password"] = "given"
    with pytest.raises(SettingsError, match=r"users\.hash-x: .*that with the hash of 'x'"):
        parse(with_users(users))


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("prodcer", r"no user 'prodcer' .*did you mean 'producer'"),
        ("legacy", "this user has password: given; change the stack's secret"),
    ],
)
def test_generation_of_an_unknown_or_given_password_is_refused(name: str, said: str) -> None:
    values = with_users(
        {"producer": {"role": "producer"}, "legacy": {"role": "producer", "password": "given"}}
    )
    values["topology"]["password_generations"] = {"producer": 2, "admin": 3, "monitoring": 2}
    assert parse(values)
    values["topology"]["password_generations"][name] = 2
    with pytest.raises(SettingsError, match=rf"topology\.password_generations\.{name}: {said}"):
        parse(values)


def test_a_framework_may_declare_queues_under_any_name_but_those_of_links() -> None:
    assert find_matching_link_object(".*") is not None
    assert find_matching_link_object(ALL_BUT_LINK_OBJECTS) is None
    assert all(
        matches_pattern(ALL_BUT_LINK_OBJECTS, name)
        for name in ("celery", "Shop.Events:Paid", "amq.gen-x")
    )
    ((loc, text),) = validate_permissions({"shop": Permission(configure=".*")})
    assert loc == ("permissions", "shop", "configure")
    assert ALL_BUT_LINK_OBJECTS in text
