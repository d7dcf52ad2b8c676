"""An import lets in nobody whom the old brokers refused."""

import pytest
import yaml

from tests.unit.warren.setup.importing.brought_files import OLD_SERIES, VALUES, Import, manifest
from warren.components.settings.models.broker.broker import Broker
from warren.errors import WarrenError

QUERY = "auth_ldap.queries.vhost_access"
IN_GROUP = '{in_group, "cn=${vhost},ou=groups,dc=example,dc=com"}'
FIRST = "auth_backends.1 = internal\nauth_backends.2 = "
LDAP = f"{FIRST}ldap\nauth_ldap.servers.1 = 192.0.2.1\n"
BACKENDS = {
    "ldap": f"{LDAP}{QUERY} = {IN_GROUP}\n",
    "oauth2": f"{FIRST}oauth2\nauth_oauth2.issuer = https://192.0.2.1\n",
    "http": f"{FIRST}http\nauth_http.user_path = https://192.0.2.1/user\n",
}
USER = "default_user = app\ndefault_pass = secret\ndefault_user_tags.administrator = false\n"


@pytest.fixture
def run_import(tmp_path):
    def run(content, **options):
        is_conf = isinstance(content, str)
        file = tmp_path / ("rabbitmq.conf" if is_conf else "values.yaml")
        file.write_text(content if is_conf else yaml.safe_dump(content))
        return Import(file, **options)

    return run


def list_backends(result):
    return result.broker.get("authentication", {}).get("backends", [])


def read_keys(result):
    return result.broker["configuration"]["additional"]


def build_cluster(conf, advanced):
    spec = {"rabbitmq": {"additionalConfig": conf, "advancedConfig": advanced}}
    return manifest("RabbitmqCluster", version="rabbitmq.com/v1beta1", spec=spec)


def build_values(conf, advanced):
    return VALUES | {"extraConfiguration": conf, "advancedConfiguration": advanced}


def test_ldap_is_left_out_with_the_queries_of_its_group():
    result = Import("ldap-groups-operator.yaml")
    assert list_backends(result) == []
    assert "every account of the directory" in result.left_out["the login backend ldap"]
    assert read_keys(result)["auth_ldap.user_dn_pattern"] == "${username}@corp.example.com"
    assert "own users are asked first" not in result.report


def test_ldap_keeps_its_query_and_the_variables_in_it(run_import):
    result = run_import(BACKENDS["ldap"])
    assert (list_backends(result), read_keys(result)[QUERY]) == (["ldap"], IN_GROUP)


def test_query_of_several_lines_is_imported_without_its_comments(run_import):
    query = """{in_group, % "staff" too\n   "cn=100%  sure,dc=example"}"""
    result = run_import(f"{LDAP}{QUERY} = '''\n  {query}\n'''\nheartbeat = 20\n")
    assert read_keys(result)[QUERY] == '{in_group, "cn=100%  sure,dc=example"}'
    assert result.broker["configuration"]["heartbeat"] == 20


def test_query_of_several_lines_keeps_a_hash(run_import):
    query = '{in_group, "cn=C# devs"}'
    result = run_import(f"{LDAP}{QUERY} = '''\n{query}\n'''\n")
    assert read_keys(result)[QUERY] == f"'{query}'"


@pytest.mark.parametrize(
    "entry", [" = ldap", ".authn = internal\nhttp_dispatch.auth_backends.1.authz = ldap"]
)
def test_management_api_that_needs_ldap_still_lets_warren_in(run_import, entry):
    result = run_import(f"{BACKENDS['ldap']}http_dispatch.auth_backends.1{entry}")
    assert read_keys(result)["http_dispatch.auth_backends.2"] == "internal"
    del read_keys(result)["http_dispatch.auth_backends.2"]
    warnings = Broker.model_validate(result.broker).warnings
    assert any("can't log in to the management API" in text for _, text in warnings)


def test_ldap_without_a_query_lets_no_account_in(run_import):
    result = run_import(LDAP)
    assert (list_backends(result), read_keys(result)[QUERY]) == (["ldap"], "{constant, false}")
    assert "lets no account in" in result.text
    assert read_keys(run_import(LDAP, target=OLD_SERIES))[QUERY] == "{constant, false}"


@pytest.mark.parametrize(
    ("conf", "key", "value"),
    [
        ("auth_backends.1 = ldap\nauth_ldap.servers.1 = 192.0.2.1", "auth_ldap.use_ssl", False),
        ("auth_backends.1 = http", "auth_http.http_method", "get"),
    ],
)
def test_default_that_a_stack_refuses_is_written_out(run_import, conf, key, value):
    assert read_keys(run_import(conf))[key] == value


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("ldap", "auth_ldap.user_dn_pattern = cn=${username},${BASE_DN}"),
        ("ldap", "auth_ldap.user_dn_pattern = cn=$${username},ou=staff"),
        ("ldap", "auth_ldap.queries.resource_access = $(QUERY)"),
        ("oauth2", "auth_oauth2.scope_prefix = {{ prefix }}"),
        ("oauth2", "auth_oauth2.no_such_key = 1"),
        ("ldap", "loopback_users.ops = true"),
        ("oauth2", "http_dispatch.auth_backends.1 = ${BACKEND}"),
        ("http", "auth_http.vhost_path = https://app:secret@192.0.2.1/vhost"),
    ],
)
def test_backend_is_left_out_with_one_of_its_keys(run_import, name, line):
    assert list_backends(run_import(BACKENDS[name])) == [name]
    result = run_import(BACKENDS[name] + line)
    assert list_backends(result) == []
    assert line.partition(" ")[0] in result.left_out[f"the login backend {name}"]


@pytest.mark.parametrize("build", [build_cluster, build_values])
@pytest.mark.parametrize("name", BACKENDS)
def test_backend_is_left_out_only_if_advanced_config_concerns_it(run_import, build, name):
    for advanced, backends in (
        (f'[{{rabbitmq_auth_backend_{name}, [{{key, "${{username}}"}}]}}].', []),
        ("[{rabbit, [{auth_backends, [rabbit_auth_backend_internal]}]}].", []),
        ("${ADVANCED_CONFIG}", []),
        ("[{rabbit, [{channel_max, 5}]}].", [name]),
    ):
        assert list_backends(run_import(build(BACKENDS[name], advanced))) == backends


@pytest.mark.parametrize(
    "values",
    [
        {"advancedConfigurationExistingSecret": "advanced"},
        {"ldap": {"enabled": True, "authorisationEnabled": True}},
        {"configuration": '{{ include "queries" . }}'},
        {"configuration": "{{ if .Release.Name }}\nauth_ldap.queries.topic_access = x\n{{ end }}"},
    ],
)
def test_backend_is_left_out_if_a_chart_has_unread_settings(run_import, values):
    assert (
        list_backends(run_import(VALUES | {"extraConfiguration": BACKENDS["ldap"]} | values)) == []
    )


def test_other_backends_stay_and_the_management_api_loses_the_one_that_is_left_out(run_import):
    result = run_import(
        f"{BACKENDS['http']}auth_backends.3 = ldap\nauth_ldap.dn_lookup_base = ${{BASE}}\n"
        "auth_ldap.dn_lookup_bind.password = secret\nhttp_dispatch.auth_backends.1 = ldap"
    )
    assert list_backends(result) == ["http"]
    assert "secrets" not in result.broker["authentication"]
    assert read_keys(result)["http_dispatch.auth_backends.1"] == "internal"


@pytest.mark.parametrize("value", ["''", "'team#1.'"])
def test_value_keeps_the_quotes_that_it_needs(run_import, value):
    result = run_import(f"{BACKENDS['oauth2']}auth_oauth2.scope_prefix = {value}")
    assert read_keys(result)["auth_oauth2.scope_prefix"] == value


@pytest.mark.parametrize(
    ("conf", "advanced", "is_kept"),
    [
        ("", "", True),
        (LDAP, "", True),
        ("auth_backends.1 = cache\nauth_cache.cached_backend = internal", "", True),
        ("auth_backends.1 = ldap", "", False),
        ("auth_backends.1.authn = ldap\nauth_backends.1.authz = internal", "", False),
        ("auth_backends.1.authn = internal\nauth_backends.1.authz = http", "", False),
        ("", "[rabbit_auth_backend_ldap, rabbit_auth_backend_internal]", True),
        ("", "[{rabbit_auth_backend_ldap, rabbit_auth_backend_internal}]", False),
    ],
)
def test_password_that_let_nobody_in_is_not_imported(run_import, conf, advanced, is_kept):
    terms = advanced and f"[{{rabbit, [{{auth_backends, {advanced}}}]}}]."
    result = run_import(build_cluster(USER + conf, terms))
    assert "app" in result.users
    assert result.passwords == ({"app": "secret"} if is_kept else {})


def test_refusal_of_advanced_config_names_its_settings_of_logins(tmp_path):
    file = tmp_path / "advanced.config"
    file.write_text("[{rabbitmq_auth_backend_oauth2, [{verify_aud, true}]}].")
    with pytest.raises(WarrenError, match="may let in more people"):
        Import(file)
