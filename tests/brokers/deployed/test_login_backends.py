"""Warren's vhost is closed to a real directory, behind the cache, in mixed pairs, and beside the watchdog."""

import re
import shutil
import textwrap

import pika
import pytest
import yaml

from tests.brokers.broker import HOST
from tests.brokers.deployed.outside_logins import (
    EVERYTHING,
    SHOP,
    TOKEN_KEYS,
    call_api,
    can_use_amqp,
    connect,
    run_broker,
    sign_token,
)
from tests.brokers.image import ROOT
from tests.brokers.links.certificates import Authority
from tests.support.login_servers import NON_MEMBER, serving_http_logins, serving_ldap_logins
from warren.components.settings.models.links.replication import VHOST

_STOP_VERIFYING = """
{ok, Options} = application:get_env(rabbitmq_auth_backend_ldap, ssl_options),
application:set_env(rabbitmq_auth_backend_ldap, ssl_options, [{verify, verify_none} | Options])
"""
_OPEN_WATCHDOG = """
warren_watchdog:order({direct, #{open => true, needs_lease => false, exempt => [<<"guest">>]}})
"""


def list_open_vhosts(cluster, *login):
    return [vhost for vhost in (SHOP, VHOST) if can_use_amqp(cluster, vhost, *login)]


def list_writable_vhosts(cluster, *login):
    """Returns those in which the management API declares an exchange."""
    return [
        vhost
        for vhost in (SHOP, VHOST)
        if call_api(cluster, login, "PUT", "exchanges", vhost, "x", body={"type": "direct"})[0]
        < 300
    ]


def describe_logins(*backends):
    return {"backends": list(backends), "servers": [f"{HOST}/32"], "ports": [443]}


@pytest.mark.skipif(not shutil.which("apt-get"), reason="skipped: OpenLDAP comes from apt-get")
def test_manuals_ldap_example_lets_in_only_its_group_and_not_into_warrens_vhost(tmp_path):
    page = (ROOT / "docs/rabbitmq.md").read_text("utf-8")
    (example,) = re.findall(r"## Logins by LDAP.*\n\n((?:    .*\n)+)", page)
    settings = yaml.safe_load(textwrap.dedent(example))["warren:broker"]
    authority = Authority()
    authority.write_certificate(tmp_path / "slapd", "localhost")
    with serving_ldap_logins(HOST, tmp_path, tmp_path / "slapd") as ldap:
        settings["configuration"]["additional"]["auth_ldap.servers.1"] = "localhost"
        conf_keys = dict.fromkeys(settings["authentication"]["secrets"], ldap.password)
        conf_keys["auth_ldap.port"] = ldap.port
        with run_broker(tmp_path, settings, authority=authority, conf_keys=conf_keys) as cluster:
            assert list_open_vhosts(cluster, ldap.user, ldap.password) == [SHOP]
            assert list_open_vhosts(cluster, NON_MEMBER, ldap.password) == []
            assert "LDAP auth will not work" not in cluster.broker.read_log()


@pytest.mark.skipif(not shutil.which("apt-get"), reason="skipped: OpenLDAP comes from apt-get")
def test_directory_is_verified_without_a_key_that_asks_for_it(tmp_path):
    Authority().write_certificate(tmp_path / "slapd", "localhost")
    with serving_ldap_logins(HOST, tmp_path, tmp_path / "slapd") as ldap:
        settings = {
            "authentication": describe_logins("ldap"),
            "configuration": {"additional": ldap.conf_keys | {"auth_ldap.servers.1": "localhost"}},
        }
        with run_broker(
            tmp_path, settings, conf_keys={"auth_ldap.ssl_options.verify": ""}
        ) as cluster:
            with pytest.raises(pika.exceptions.ProbableAuthenticationError):
                connect(cluster, SHOP, ldap.user, ldap.password)
            cluster.evaluate(_STOP_VERIFYING)
            assert list_open_vhosts(cluster, ldap.user, ldap.password) == [SHOP]


def test_cache_and_mixed_pairs_are_refused_in_warrens_vhost(tmp_path):
    with serving_http_logins(HOST) as server:
        settings = {
            "plugins": ["rabbitmq_auth_backend_cache"],
            "authentication": describe_logins("oauth2", "http"),
            "configuration": {"additional": TOKEN_KEYS | server.conf_keys},
        }
        backends = {
            "auth_backends.2": "cache",
            "auth_cache.cached_backend": "http",
            "auth_backends.3": "",
            "auth_backends.3.authn": "oauth2",
            "auth_backends.3.authz": "internal",
        }
        with run_broker(tmp_path, settings, conf_keys=backends) as cluster:
            cluster.put("users", "app", password="app", tags="")
            for vhost in (SHOP, VHOST):
                cluster.put("permissions", vhost, "app", **EVERYTHING)
            assert list_open_vhosts(cluster, "app", "app") == [SHOP, VHOST]
            assert list_open_vhosts(cluster, "app", sign_token(cluster, "app")) == [SHOP]
            assert list_open_vhosts(cluster, server.user, server.password) == [SHOP]


def test_backends_of_the_management_api_alone_are_refused_in_warrens_vhost(tmp_path):
    of_api = {
        # The first entry refuses a token without an internal user, and the second has to be asked.
        "http_dispatch.auth_backends.1.authn": "oauth2",
        "http_dispatch.auth_backends.1.authz": "internal",
        "http_dispatch.auth_backends.2": "oauth2",
        "http_dispatch.auth_backends.3": "internal",
    }
    settings = {
        "plugins": ["rabbitmq_auth_backend_oauth2"],
        "configuration": {"additional": TOKEN_KEYS | of_api},
    }
    with run_broker(tmp_path, settings) as cluster:
        token = sign_token(cluster)
        assert list_writable_vhosts(cluster, "outsider", token) == [SHOP]
        assert list_writable_vhosts(cluster, "guest", "guest") == [SHOP, VHOST]
        with pytest.raises(pika.exceptions.ProbableAuthenticationError):
            connect(cluster, SHOP, "outsider", token)


def test_watchdog_opens_only_the_applications_vhosts_to_a_token(tmp_path):
    settings = {
        "authentication": describe_logins("oauth2"),
        "configuration": {"additional": TOKEN_KEYS},
    }
    with run_broker(tmp_path, settings, watchdog=True) as cluster:
        login = ("outsider", sign_token(cluster))
        for _ in ("first start", "start in the same Erlang VM"):
            with pytest.raises(pika.exceptions.ProbableAccessDeniedError, match="StreamLostError"):
                connect(cluster, SHOP, *login)
            assert list_writable_vhosts(cluster, *login) == [SHOP]
            cluster.evaluate(_OPEN_WATCHDOG)
            assert list_open_vhosts(cluster, *login) == [SHOP]
            assert list_writable_vhosts(cluster, *login) == [SHOP]
            cluster.evaluate("ok = rabbit:stop(), ok = rabbit:start()")
            cluster.wait_until_started()
