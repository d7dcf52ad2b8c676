"""Reads the settings of the running Pulumi program. No other module of the settings uses Pulumi."""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable, Mapping
from typing import Any

import pulumi

from warren.components.settings.errors import build_settings_error, format_findings
from warren.components.settings.load import (
    PREFIX,
    SettingsError,
    find_misspelt_namespaces,
    list_top_level_keys,
    parse,
)
from warren.components.settings.models.monitoring import Monitoring
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.users import (
    HASH_KEY_PREFIX,
    User,
    config_name,
    detect_hash_algorithm,
)
from warren.components.settings.rules.default_tags import list_default_tag_warnings
from warren.components.settings.rules.warnings import list_warnings
from warren.components.settings.series import SeriesReader, keep_stack_series
from warren.components.settings.validation.credentials import suggest_secret_command
from warren.components.settings.validation.model import Finding
from warren.components.shared.engine_protocol import CHECKED_LOSSES, LIVE_ROLE
from warren.components.shared.names.external import CERTIFICATE_SUFFIX
from warren.components.shared.sdk_internals import is_secret_config, read_raw_config

PASSWORD = "password-"  # noqa: S105
"""Prefix of keys with a user's given password: `warren:password-<user>`."""

RECEIVER = "receiver-"
"""Prefix of keys with an alert receiver's secret: `warren:receiver-<name>`."""

LOGIN = "login-"
"""Prefix of keys with a secret of brokers' logins: `warren:login-<key of rabbitmq.conf>`."""

EXTERNAL = "external-"
"""Prefix of keys with the password or certificate for an external cluster: `warren:external-<name>`."""

BACKUP = "backup-"
"""Prefix of the key with the password of backups: `warren:backup-password`."""

_STRING_KEYS = {"domain", "namespace"}


def load(read_series: SeriesReader) -> Settings:
    """Returns the settings of the running Pulumi program's stack.

    Raises:
        SettingsError: they are wrong, or secrets of production would not be encrypted.
    """
    namespace_errors = [f"  {line}" for line in find_misspelt_namespaces(read_raw_config())]
    if namespace_errors:
        raise build_settings_error(f"Pulumi.{pulumi.get_stack()}.yaml", namespace_errors)
    config = pulumi.Config(PREFIX)
    values: dict[str, Any] = {}
    for key in sorted({*list_top_level_keys(), *_list_configured_keys()}):
        if key.startswith((PASSWORD, RECEIVER, LOGIN, EXTERNAL, BACKUP)) or config.get(key) is None:
            continue
        is_structured = key in list_top_level_keys() and key not in _STRING_KEYS
        values[key] = _read_structured_value(config, key) if is_structured else config.get(key)
    settings = parse(
        keep_stack_series(values, read_series), pulumi.get_stack(), pulumi.get_project()
    )
    refuse_empty_passphrase(settings)
    for text in list_warnings(settings):
        pulumi.log.warn(f"{PREFIX}:{text}")
    warn_of_default_tags(settings)
    return settings


def warn_of_default_tags(settings: Settings) -> None:
    """Warns of tags in the stack's config that the clouds' resources do not get."""
    for text in list_default_tag_warnings(settings, read_raw_config()):
        pulumi.log.warn(text)


def read_checked_losses() -> list[str]:
    """Returns the losses that `warren up` accepts for this run: it has checked the live brokers, or was told
    to delete."""
    namespace, _, key = CHECKED_LOSSES.partition(":")
    return pulumi.Config(namespace).get_object(key) or []


def read_live_role() -> tuple[int, str] | None:
    """Returns the epoch and its primary that `warren up` has found in the running stack, if any."""
    namespace, _, key = LIVE_ROLE.partition(":")
    role = pulumi.Config(namespace).get_object(key)
    return (int(role["epoch"]), str(role["primary"])) if role else None


def refuse_empty_passphrase(settings: Settings) -> None:
    """Refuses production with an empty passphrase.

    Raises:
        SettingsError: its secrets would not be encrypted.
    """
    if settings.production and os.environ.get("PULUMI_CONFIG_PASSPHRASE") == "":
        raise SettingsError(
            "warren:production: PULUMI_CONFIG_PASSPHRASE is empty, so the CA key and the passwords "
            "in the state would not be encrypted. Unset the variable, and use a cloud KMS: pulumi "
            f"stack change-secrets-provider awskms://alias/... --stack {shlex.quote(pulumi.get_stack())}"
        )


def given_passwords(users: Mapping[str, User]) -> dict[str, pulumi.Output[str]]:
    """Reads the given passwords, and the hashes of users with `password: hashed`, as secrets by user.

    Raises:
        SettingsError: one is missing, in plaintext, not used by any user, or no hash.
    """
    hashed = [name for name, user in users.items() if user.password == "hashed"]  # noqa: S105
    keys = {
        f"{HASH_KEY_PREFIX if name in hashed else ''}{name}": name
        for name, user in users.items()
        if user.needs_secret
    }
    required: dict[str, Finding] = {
        key: (("topology", "users", name, "password"), f"is '{users[name].password}'")
        for key, name in keys.items()
    }
    secrets = _read_secrets(
        PASSWORD, required, _describe_unused_password, "write that for the user"
    )
    errors: list[Finding] = []
    for name in hashed:
        try:
            detect_hash_algorithm(
                name,
                read_raw_config()[f"{PREFIX}:{PASSWORD}{config_name(f'{HASH_KEY_PREFIX}{name}')}"],
            )
        except ValueError as error:
            errors.append((("topology", "users", name, "password"), str(error)))
    if errors:
        raise build_settings_error(f"Pulumi.{pulumi.get_stack()}.yaml", format_findings(errors))
    return {keys[key]: value for key, value in secrets.items()}


def _describe_unused_password(key: str) -> str:
    """Returns why a secret with a password or hash is an error."""
    name = key.removeprefix(HASH_KEY_PREFIX)
    return f"no user '{name}' has password: {'given' if name == key else 'hashed'}"


def given_receivers(monitoring: Monitoring) -> dict[str, pulumi.Output[str]]:
    """Reads the secrets of alert receivers, by their names.

    Raises:
        SettingsError: as for `given_passwords`.
    """
    return _read_secrets(
        RECEIVER,
        {
            name: (("monitoring", "receivers"), f"'{name}' needs a secret")
            for name in monitoring.secrets
        },
        lambda name: f"no receiver '{name}' needs it",
        "declare the receiver under monitoring.receivers",
    )


def given_logins(settings: Settings) -> dict[str, pulumi.Output[str]]:
    """Reads the secrets of brokers' logins, by their keys in rabbitmq.conf.

    Raises:
        SettingsError: as for `given_passwords`.
    """
    return _read_secrets(
        LOGIN,
        {
            key: (("regions", region, "broker", "authentication", "secrets"), f"'{key}' is listed")
            for key, region in settings.login_secrets.items()
        },
        lambda name: f"no region's broker.authentication.secrets has '{name}'",
        "list it there",
    )


def given_external(settings: Settings) -> dict[str, pulumi.Output[str]]:
    """Reads the passwords for external clusters as secrets, by the clusters' names.

    Raises:
        SettingsError: as for `given_passwords`.
    """
    secrets = _read_external_secrets(settings)
    return {name: secrets[name] for name in settings.external if name in secrets}


def given_external_certificates(settings: Settings) -> dict[str, pulumi.Output[str]]:
    """Reads the client certificates with their keys as secrets, by the names of the external clusters.

    Raises:
        SettingsError: as for `given_passwords`, or one lacks the certificate or an unencrypted key.
    """
    secrets = _read_external_secrets(settings)
    keys = {
        name: f"{name}{CERTIFICATE_SUFFIX}"
        for name, cluster in settings.external.items()
        if cluster.client_certificate
    }
    errors: list[Finding] = [
        (
            f"{EXTERNAL}{key}",
            "needs a certificate and its private key in PEM, without a passphrase; run: cat tls.crt "
            f"tls.key | {suggest_secret_command(f'{PREFIX}:{EXTERNAL}{key}', pulumi.get_stack())}",
        )
        for key in keys.values()
        if not _has_certificate_and_key(read_raw_config()[f"{PREFIX}:{EXTERNAL}{key}"])
    ]
    if errors:
        raise build_settings_error(f"Pulumi.{pulumi.get_stack()}.yaml", format_findings(errors))
    return {name: secrets[key] for name, key in keys.items()}


def _has_certificate_and_key(pem: str) -> bool:
    is_locked = "BEGIN ENCRYPTED" in pem or "Proc-Type: 4,ENCRYPTED" in pem
    return "-----BEGIN CERTIFICATE-----" in pem and "PRIVATE KEY-----" in pem and not is_locked


def _read_external_secrets(settings: Settings) -> dict[str, pulumi.Output[str]]:
    """Reads passwords and certificates together, since their keys have the same prefix."""
    required: dict[str, Finding] = {}
    for name, cluster in settings.external.items():
        if cluster.user is not None:
            required[name] = ("external", name, "user"), "needs a password"
        if cluster.client_certificate:
            required[f"{name}{CERTIFICATE_SUFFIX}"] = (
                ("external", name, "client_certificate"),
                "needs a certificate and its private key in PEM",
            )

    def describe_unused(key: str) -> str:
        name = key.removesuffix(CERTIFICATE_SUFFIX)
        if name not in settings.external:
            return f"there is no external cluster '{name}'"
        return f"external cluster '{name}' has no {'user' if name == key else 'client_certificate'}"

    return _read_secrets(EXTERNAL, required, describe_unused, "declare it under warren:external")


def given_backup(settings: Settings) -> pulumi.Output[str] | None:
    """Reads the password of backups as a secret; None without backups. It is not generated, since it has to
    outlive the stack's state.

    Raises:
        SettingsError: as for `given_passwords`.
    """
    return _read_secrets(
        BACKUP,
        {"password": ("backup", "needs a password")} if settings.backup else {},
        lambda _: "no backup needs it",
        "declare warren:backup, with warren:backup-password",
    ).get("password")


def _read_secrets(
    prefix: str, required: Mapping[str, Finding], describe_unused: Callable[[str], str], remedy: str
) -> dict[str, pulumi.Output[str]]:
    """Reads the secrets in the stack's config whose keys have a prefix, and refuses missing and unused ones.

    Args:
        required: names that need a secret, with the key that says so.
        describe_unused: says why a secret with any other name is an error.
        remedy: what to do about such a secret, other than removing it.
    """
    config = pulumi.Config(PREFIX)
    configured = {key for key in _list_configured_keys() if key.startswith(prefix)}
    keys_of = {f"{prefix}{config_name(name)}": name for name in sorted(required)}
    errors: list[Finding] = []
    for key in sorted(keys_of.keys() | configured):
        command = suggest_secret_command(f"{PREFIX}:{key}", pulumi.get_stack())
        if key not in configured:
            loc, reason = required[keys_of[key]]
            errors.append((loc, f"{reason}, and the stack has none; run: {command}"))
        elif key not in keys_of:
            errors.append(
                (key, f"{describe_unused(key.removeprefix(prefix))}; remove it, or {remedy}")
            )
        elif not is_secret_config(f"{PREFIX}:{key}"):
            errors.append((key, f"is in plaintext; rotate it, and run: {command}"))
    if errors:
        raise build_settings_error(f"Pulumi.{pulumi.get_stack()}.yaml", format_findings(errors))
    return {name: config.require_secret(key) for key, name in keys_of.items()}


def _read_structured_value(config: pulumi.Config, key: str) -> Any:
    """Returns the key's value; a string if it is not JSON. `warren:dr: east` is an error to report like
    others."""
    try:
        return config.get_object(key)
    except pulumi.ConfigTypeError, ValueError, RecursionError:
        return config.get(key)


def _list_configured_keys() -> list[str]:
    """Returns all keys under `warren:` in the stack, so that misspelt ones are reported."""
    return [key.partition(":")[2] for key in read_raw_config() if key.startswith(f"{PREFIX}:")]
