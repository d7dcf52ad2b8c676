"""Logins by LDAP, OAuth 2 and HTTP: what the brokers get, and what is refused."""

from __future__ import annotations

import re
from typing import Any

import pulumi
import pytest

from tests.support.certificates import CA
from tests.support.dev_values import collect_errors, dev_with_changes, stack_with_shape
from tests.support.recorder import Recording, record
from warren.components import RabbitMQCluster
from warren.components.program import build
from warren.components.rabbitmq.broker.configuration import render_config_files, render_secret_conf
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.rabbitmq.releases import load_releases
from warren.components.settings.rules.restrictions import find_unsafe_logins
from warren.components.settings.rules.unsafe import find_unsafe
from warren.components.settings.values import parse_major_minor

BIND = "auth_ldap.dn_lookup_bind.password"


LDAP = {"backends": ["ldap"], "servers": ["192.0.2.0/28"], "ports": [636], "ca": CA}
QUERY = "auth_ldap.queries.vhost_access"
GROUP = {QUERY: '{in_group, "cn=mq,dc=example"}'}


def conf(version: str, **settings: Any) -> dict[str, str]:
    broker = Broker.model_validate(
        {
            "image": f"rabbitmq:{version}",
            "version": version,
            "authentication": {**LDAP, **settings},
            "configuration": {"additional": {"auth_ldap.servers.1": "ldap.example.com"}},
        }
    )
    assert broker.warnings == []
    found = render_config_files(broker, BrokerNames("rabbitmq"), "c")
    assert found["authentication-ca.crt"] == CA
    for backend in settings.get("backends", ["ldap"]):
        assert f"rabbitmq_auth_backend_{backend}" in found["enabled_plugins"]
    return dict(line.split(" = ", 1) for line in found["rabbitmq.conf"].splitlines())


@pytest.mark.parametrize("version", ["4.0", "4.3"])
def test_internal_backend_comes_first_and_servers_are_verified(version: str) -> None:
    keys = conf(version, backends=["oauth2", "ldap", "http"])
    order = [value for key, value in keys.items() if key.startswith("auth_backends.")]
    assert order == ["internal", "oauth2", "ldap", "http"]
    assert keys["auth_ldap.ssl_options.cacertfile"] == "/etc/rabbitmq/authentication-ca.crt"
    assert keys["auth_ldap.ssl_options.verify"] == "verify_peer"
    (release,) = [
        found for found in load_releases() if found.version[:2] == parse_major_minor(version)
    ]
    assert [key for key in keys if release.find_key(key) is None] == []


def test_secret_value_is_quoted_and_injection_is_refused() -> None:
    assert render_secret_conf({BIND: "a#b c"}) == f"{BIND} = 'a#b c'\n"
    for wrong in ("a\nlisteners.tcp.default = 5672", "a'b"):
        with pytest.raises(ValueError, match=BIND):
            render_secret_conf({BIND: wrong})


def stack(**more: Any) -> dict[str, Any]:
    values = dev_with_changes("broker/authentication", {**LDAP, **more})
    values["broker"].setdefault("configuration", {})["additional"] = GROUP
    return values


def built(config: dict[str, str]) -> Recording:
    settings = parse(stack(secrets=[BIND]), "dev")

    def program() -> None:
        pulumi.runtime.set_all_config(config, list(config))
        build(settings)

    return record(program)


@pytest.mark.parametrize(
    ("logins", "additional", "missing"),
    [
        (LDAP, {}, QUERY),
        (LDAP, {"auth_ldap.queries.resource_access": "{constant, true}"}, QUERY),
        (LDAP, GROUP, None),
        (LDAP, {QUERY: "{constant, true}"}, None),
        (LDAP | {"ports": [389]}, GROUP, "auth_ldap.use_ssl"),
        (LDAP, GROUP | {"auth_ldap.port": 389}, "auth_ldap.use_ssl"),
        (LDAP | {"ports": [389]}, GROUP | {"auth_ldap.use_ssl": False}, None),
        (LDAP | {"ports": [389]}, GROUP | {"auth_ldap.use_starttls": True}, None),
        (LDAP | {"ports": [389]}, GROUP | {"auth_ldap.use_starttls": False}, "auth_ldap.use_ssl"),
        (None, {"http_dispatch.auth_backends.1": "ldap", "auth_ldap.use_ssl": True}, QUERY),
        (None, {"http_dispatch.auth_backends.1.authn": "ldap"}, "auth_ldap.use_ssl"),
        (LDAP | {"backends": ["http"]}, {}, "auth_http.http_method"),
        (LDAP | {"backends": ["http"]}, {"auth_http.http_method": "get"}, None),
        (LDAP | {"backends": ["oauth2"]}, {}, None),
    ],
)
def test_backend_whose_default_admits_all_or_leaks_passwords_is_refused(
    logins: dict[str, Any] | None, additional: dict[str, Any], missing: str | None
) -> None:
    values = dev_with_changes("broker/authentication", logins)
    values["broker"].setdefault("configuration", {})["additional"] = additional
    settings = parse(values, "dev")
    paths = [loc for loc, _ in find_unsafe(settings)]
    assert paths == ([("broker", "configuration", "additional", missing)] if missing else [])


def test_cluster_with_ldap_and_no_group_is_refused_with_the_line_to_write() -> None:
    with pytest.raises(SettingsError, match=rf"Name a group: write {QUERY}: '{{in_group"):
        record(lambda: RabbitMQCluster("mq", authentication=LDAP, allowed_sources=["10.0.0.0/8"]))


@pytest.mark.parametrize(
    ("additional", "expected"),
    [
        ({}, {"use_ssl = true", "port = 636"}),
        ({"auth_ldap.port": 3269}, {"use_ssl = true", "port = 3269"}),
        ({"auth_ldap.use_ssl": False}, {"use_ssl = false"}),
        ({"auth_ldap.use_ssl": True}, {"use_ssl = true", "port = 636"}),
        (
            {"auth_ldap.use_starttls": False},
            {"use_starttls = false", "use_ssl = true", "port = 636"},
        ),
        ({"auth_ldap.use_starttls": True}, {"use_starttls = true"}),
    ],
)
def test_ldap_uses_tls_on_its_port_unless_a_key_decides(
    additional: dict[str, Any], expected: set[str]
) -> None:
    broker = Broker.model_validate(
        {"authentication": LDAP | {"ca": None}, "configuration": {"additional": additional}}
    )
    text = render_config_files(broker, BrokerNames("rabbitmq"), "c")["rabbitmq.conf"]
    assert set(re.findall(r"auth_ldap\.(.*)", text)) == expected


@pytest.mark.parametrize(
    ("version", "ca", "additional", "is_refused"),
    [
        ("4.0", None, {}, True),
        ("4.0", None, {"auth_ldap.use_starttls": True}, True),
        ("4.0", None, {"auth_ldap.use_ssl": False}, False),
        ("4.0", None, {"auth_ldap.ssl_options.verify": "verify_none"}, False),
        ("4.0", CA, {}, False),
        ("4.1", None, {}, False),
    ],
    ids=lambda value: "ca" if value is CA else None,
)
def test_series_that_ignores_the_images_cas_is_refused_tls_without_a_ca(
    version: str, ca: str | None, additional: dict[str, Any], is_refused: bool
) -> None:
    values = stack(ca=ca)
    values["broker"] |= {"image": f"rabbitmq:{version}", "version": version}
    values["broker"]["configuration"]["additional"] = GROUP | additional
    paths = [loc for loc, _ in find_unsafe_logins(parse(values, "dev"))]
    assert paths == ([("broker", "authentication", "ca")] if is_refused else [])


def test_series_that_needs_a_tls_option_to_use_the_images_cas_gets_one() -> None:
    old = {"image": "rabbitmq:4.1", "version": "4.1", "authentication": LDAP | {"ca": None}}
    files = render_config_files(Broker.model_validate(old), BrokerNames("rabbitmq"), "c")
    assert "auth_ldap.ssl_options.verify = verify_peer" in files["rabbitmq.conf"]


def test_series_without_keys_for_queries_gets_the_group_in_advanced_config() -> None:
    old = {"image": "rabbitmq:4.0", "version": "4.0", "configuration": {"additional": GROUP}}
    broker = Broker.model_validate(old | {"authentication": LDAP})
    files = render_config_files(broker, BrokerNames("rabbitmq"), "c")
    assert "queries" not in files["rabbitmq.conf"]
    assert files["advanced.config"] == (
        f"[{{rabbitmq_auth_backend_ldap,[{{vhost_access_query,{GROUP[QUERY]}}}]}}].\n"
    )


def test_secrets_are_in_a_secret_and_servers_are_reached() -> None:
    recording = built({f"warren:login-{BIND}": "hunter2"})
    boot = recording.find_one("Secret", "east-boot")
    assert boot.inputs["stringData"]["secret.conf"] == f"{BIND} = 'hunter2'\n"
    assert "hunter2" not in str(boot.seen)
    for config in recording.find("ConfigMap"):
        assert "hunter2" not in str(config.inputs)
    pod = recording.find_one("StatefulSet", "east").inputs["spec"]["template"]["spec"]
    (volume,) = [item for item in pod["volumes"] if item["name"] == "config"]
    paths = [
        item["path"]
        for source in volume["projected"]["sources"]
        for item in source.get("secret", {}).get("items", [])
    ]
    assert paths == ["boot/definitions.json", "conf.d/secret.conf"]
    rules = recording.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["egress"]
    assert [
        rule["ports"][0]["port"]
        for rule in rules
        if [peer.get("ipBlock", {}).get("cidr") for peer in rule["to"]] == ["192.0.2.0/28"]
    ] == [636]


def test_a_missing_secret_is_named() -> None:
    with pytest.raises(SettingsError, match=rf"pulumi config set --secret warren:login-{BIND}"):
        built({})


@pytest.mark.parametrize(
    ("settings", "is_guarded"),
    [
        ({}, False),
        ({"authentication": LDAP}, True),
        ({"configuration": {"additional": {"http_dispatch.auth_backends.1": "ldap"}}}, True),
        ({"authentication": LDAP, "image": "rabbitmq:4.2", "version": "4.2"}, False),
    ],
)
def test_brokers_with_outside_logins_guard_warrens_vhost(
    settings: dict[str, Any], is_guarded: bool
) -> None:
    files = render_config_files(Broker.model_validate(settings), BrokerNames("rabbitmq"), "c")
    assert ("warren_broker_logins:start()" in files["preload.eval"]) == is_guarded
    # An earlier release, or a stock broker with this file, does not have the module.
    assert "warren_broker_logins" not in files["rabbitmq.conf"]


def test_no_series_without_the_guard_has_warrens_vhost() -> None:
    values = stack_with_shape()
    values["broker"] |= {"image": "rabbitmq:4.2", "version": "4.2"}
    assert "4.3 or later" in str(collect_errors(values))
