"""Settings of logins by LDAP, OAuth 2 or HTTP, for users that RabbitMQ does not keep."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from warren.components.settings.validation.credentials import is_credential
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import CaCertificates, Cidr

API_BACKENDS = "http_dispatch.auth_backends."
"""The prefix of the keys of rabbitmq.conf that give the management API backends of its own."""

VHOST_QUERY = "auth_ldap.queries.vhost_access"

LDAP_QUERY_TERMS = {
    VHOST_QUERY: "vhost_access_query",
    "auth_ldap.queries.resource_access": "resource_access_query",
    "auth_ldap.queries.topic_access": "topic_access_query",
    "auth_ldap.queries.tags": "tag_queries",
}
"""The keys of LDAP's queries, and their names in advanced.config, where series before 4.3 get them."""

LDAP_TLS = "auth_ldap.use_ssl"
HTTP_METHOD = "auth_http.http_method"
_STARTTLS = "auth_ldap.use_starttls"
_LDAP_PORT = "auth_ldap.port"
_LDAP_OPTIONS = "auth_ldap.ssl_options."

_CA = {
    "ldap": {"auth_ldap.ssl_options.cacertfile": "", "auth_ldap.ssl_options.verify": "verify_peer"},
    "oauth2": {"auth_oauth2.https.cacertfile": "", "auth_oauth2.https.verify": "verify_peer"},
    "http": {"auth_http.ssl_options.cacertfile": "", "auth_http.ssl_options.verify": "verify_peer"},
}
"""Keys by which each backend verifies its server; "" stands for the CA's file."""


def lacks_internal_api_backend(additional: Mapping[str, object]) -> bool:
    """Returns whether the management API has backends of its own, of which none knows warren's users."""
    entries: dict[str, set[str]] = {}
    for key, value in additional.items():
        if key.startswith(API_BACKENDS):
            number = key.removeprefix(API_BACKENDS).partition(".")[0]
            entries.setdefault(number, set()).add(_resolve_backend(value, additional))
    return bool(entries) and {"internal"} not in entries.values()


def find_api_backend_warnings(additional: Mapping[str, object]) -> Iterator[Finding]:
    """Reports backends of the management API that shut warren's administrator out."""
    if lacks_internal_api_backend(additional):
        yield (
            ("configuration", "additional"),
            f"no {API_BACKENDS}* is internal, so warren's Jobs and commands can't log in to the management "
            "API; add an entry with the next number and the value internal",
        )


def find_open_logins(
    logins: Authentication | None, additional: Mapping[str, object]
) -> Iterator[Finding]:
    """Reports missing keys of rabbitmq.conf whose default lets strangers in or gives passwords away.

    warren can't write the safe value, since it depends on the server, and a wrong one locks everybody out.
    """
    loc = ("configuration", "additional")
    asked = set(_list_asked_backends(logins, additional))
    names = {name for name, _ in asked}
    if ("ldap", True) in asked and VHOST_QUERY not in additional:
        yield (
            (*loc, VHOST_QUERY),
            "missing, so every account of the directory would have all rights. Name a group: write "
            f"""{VHOST_QUERY}: '{{in_group, "cn=mq-users,ou=groups,dc=example,dc=com"}}'. To let every """
            "account in, write '{constant, true}'",
        )
    keys = {*additional, *(logins.build_ldap_tls_keys(additional) if logins else ())}
    if "ldap" in names and LDAP_TLS not in keys and not _is_on(_STARTTLS, additional):
        yield (
            (*loc, LDAP_TLS),
            f"missing, so brokers would send passwords to the directory without TLS. Write {LDAP_TLS}: true "
            f"and {_LDAP_PORT}: 636, or {_STARTTLS}: true with the server's name as "
            f"auth_ldap.ssl_options.sni. To go without TLS, write {LDAP_TLS}: false",
        )
    if "http" in names and HTTP_METHOD not in additional:
        yield (
            (*loc, HTTP_METHOD),
            "missing, so brokers would send passwords in the URL, which servers and proxies log. Write "
            f"{HTTP_METHOD}: post, or get if your server takes nothing else",
        )


def find_missing_ldap_ca(
    logins: Authentication | None, additional: Mapping[str, object]
) -> Iterator[Finding]:
    """Reports LDAP by TLS without a CA. It is for series before 4.1, which do not load the image's CAs
    (`rabbit_ssl_options:fix_client/1`)."""
    if logins is None or logins.ca is not None or not logins.has_ldap_tls(additional):
        return
    is_unverified = additional.get(f"{_LDAP_OPTIONS}verify") == "verify_none"
    if not is_unverified and f"{_LDAP_OPTIONS}cacertfile" not in additional:
        yield (
            ("authentication", "ca"),
            "missing, and RabbitMQ before 4.1 does not verify the directory with the image's CAs, so every "
            "login by LDAP would fail; write the certificate (PEM) of the directory's CA here",
        )


def _is_on(key: str, keys: Mapping[str, object]) -> bool:
    return str(keys.get(key)).lower() == "true"


def _list_asked_backends(
    logins: Authentication | None, additional: Mapping[str, object]
) -> Iterator[tuple[str, bool]]:
    """Yields each backend of clients and of the management API, and whether it gives the rights."""
    yield from ((name, True) for name in (logins.backends if logins else ()))
    for key, value in additional.items():
        if key.startswith(API_BACKENDS):
            yield _resolve_backend(value, additional), not key.endswith(".authn")


def _resolve_backend(value: object, additional: Mapping[str, object]) -> str:
    """Returns the short name of a backend, or of the one behind the cache."""
    name = str(value).removeprefix("rabbit_auth_backend_")
    asked = additional.get("auth_cache.cached_backend") if name == "cache" else name
    return str(asked).removeprefix("rabbit_auth_backend_")


def _validate_secret_key(value: str) -> str:
    if not is_credential(value.rpartition(".")[2], "text"):
        raise ValueError(f"'{value[:60]}' holds no secret; write it under configuration.additional")
    return value


class Authentication(Model):
    """Logins of users that RabbitMQ does not keep itself. Their rights come from the same backend."""

    backends: list[Literal["ldap", "oauth2", "http"]] = Field(
        min_length=1,
        description="RabbitMQ's backends that are asked, in this order, for users that its internal one does "
        "not let in. Their keys, such as `auth_ldap.*`, go under `configuration.additional`. LDAP needs "
        "`auth_ldap.queries.vhost_access`, and HTTP needs `auth_http.http_method`.",
    )
    servers: list[Cidr] = Field(
        min_length=1,
        description="Address ranges (CIDR) of the servers, to which network policies let brokers connect.",
    )
    ports: list[Annotated[int, Field(ge=1, le=65535)]] = Field(
        min_length=1,
        description="Ports of the servers. On 636, LDAP uses TLS by default.",
    )
    ca: CaCertificates | None = Field(
        default=None,
        description="CA certificates (PEM) that the servers are verified with; those of the image by "
        "default.",
    )
    secrets: list[Annotated[str, AfterValidator(_validate_secret_key)]] = Field(
        default_factory=list[str],
        description="Keys of rabbitmq.conf that hold a password, such as "
        "auth_ldap.dn_lookup_bind.password. Each value is in the stack's secret `warren:login-<key>` (pulumi "
        "config set --secret).",
    )

    @property
    def plugins(self) -> frozenset[str]:
        return frozenset(f"rabbitmq_auth_backend_{name}" for name in self.backends)

    def build_conf_keys(self, ca_file: str) -> Mapping[str, str]:
        """Returns the keys of rabbitmq.conf: the backends, RabbitMQ's own first, since warren's users need
        it."""
        order = ("internal", *self.backends)
        conf_keys = {f"auth_backends.{number}": name for number, name in enumerate(order, 1)}
        if self.ca is not None:
            for name in self.backends:
                conf_keys |= {key: value or ca_file for key, value in _CA[name].items()}
        return conf_keys

    def build_ldap_tls_keys(self, additional: Mapping[str, object]) -> Mapping[str, str]:
        """Returns the missing keys of LDAPS, if the server's port is one of it and no key decides against it.

        Erlang verifies the server's certificate by default, with the image's CAs unless `ca` is given.
        """
        is_off = LDAP_TLS in additional and not _is_on(LDAP_TLS, additional)
        if "ldap" not in self.backends or is_off or _is_on(_STARTTLS, additional):
            return {}
        tls = {} if LDAP_TLS in additional else {LDAP_TLS: "true"}
        if _LDAP_PORT in additional:
            # 3269 is that of Active Directory's global catalog.
            return tls if str(additional[_LDAP_PORT]) in ("636", "3269") else {}
        has_only_ldaps = 636 in self.ports and 389 not in self.ports
        return {**tls, _LDAP_PORT: "636"} if has_only_ldaps else {}

    def has_ldap_tls(self, additional: Mapping[str, object]) -> bool:
        """Returns whether brokers connect to the directory by LDAPS or STARTTLS."""
        keys = {**additional, **self.build_ldap_tls_keys(additional)}
        return "ldap" in self.backends and (_is_on(LDAP_TLS, keys) or _is_on(_STARTTLS, keys))

    def build_ldap_verification_keys(self, additional: Mapping[str, object]) -> Mapping[str, str]:
        """Returns a TLS option if there is none. Without one, RabbitMQ 4.1 and early 4.2 do not load the
        image's CAs (`rabbit_auth_backend_ldap:ssl_conf/0`)."""
        has_options = self.ca is not None or any(
            key.startswith(_LDAP_OPTIONS) for key in additional
        )
        if has_options or not self.has_ldap_tls(additional):
            return {}
        return {f"{_LDAP_OPTIONS}verify": "verify_peer"}

    def find_errors(self) -> Iterator[Finding]:
        for key in ("backends", "secrets"):
            given = getattr(self, key)
            if len(set(given)) != len(given):
                yield key, "one is listed twice; remove it"
