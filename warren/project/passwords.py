"""Reads the stack's encrypted secrets (users' passwords, alert receivers, brokers' logins) from the
environment, for the embedded engine, which cannot decrypt pulumi's."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Mapping
from typing import Any, cast

from warren.errors import WarrenError
from warren.project.project import BACKUP, EXTERNAL, LOGIN, OWN, PASSWORD, RECEIVER, Project
from warren.values import mapping_at, value_at

UNKNOWN = "given when the stack is brought up"
"""Dummy value for a password in a plan."""

UNKNOWN_HASH = base64.b64encode(UNKNOWN.encode().ljust(36)[:36]).decode()
"""Dummy value for a password hash: as long as one of SHA-256."""

UNKNOWN_CERTIFICATE = "\n".join(
    f"-----BEGIN {label}-----\n{UNKNOWN}" for label in ("CERTIFICATE", "PRIVATE KEY")
)
"""Dummy value for a client certificate and its key."""

CERTIFICATE = ".pem"
"""After an external cluster's name in the key of its client certificate."""

HASH = "hash-"
"""Before the user's name in the key and the variable of a password hash."""


def password_variable(user: str) -> str:
    return f"WARREN_PASSWORD_{re.sub(r'[^A-Za-z0-9]', '_', _user_names(user)[0]).upper()}"


def receiver_variable(name: str) -> str:
    """Returns the name of the environment variable with an alert receiver's secret."""
    return f"WARREN_RECEIVER_{re.sub(r'[^A-Za-z0-9]', '_', name).upper()}"


def login_variable(key: str) -> str:
    """Returns the name of the environment variable with a secret of brokers' logins."""
    return f"WARREN_LOGIN_{re.sub(r'[^A-Za-z0-9]', '_', key).upper()}"


def external_variable(name: str) -> str:
    return f"WARREN_EXTERNAL_{re.sub(r'[^A-Za-z0-9]', '_', name).upper()}"


def certificate_variable(name: str) -> str:
    """Returns the name of the environment variable with the client certificate for an external cluster."""
    return f"WARREN_CERTIFICATE_{re.sub(r'[^A-Za-z0-9]', '_', name).upper()}"


def read_secrets(
    project: Project, environment: Mapping[str, str], *, needed: bool
) -> dict[str, str]:
    """Returns the stack's encrypted secrets, by config key.

    Args:
        needed: fail if one is missing; a plan uses dummy values.

    Raises:
        WarrenError: a needed one is missing.
    """
    wanted = [
        *(
            (PASSWORD, user, password_variable(user), "the password of user")
            for user in _list_users(project, "given")
        ),
        *(
            (
                f"{PASSWORD}{HASH}",
                user,
                password_variable(f"{HASH}{user}"),
                "the password hash of user",
            )
            for user in _list_users(project, "hashed")
        ),
        *(
            (RECEIVER, name, receiver_variable(name), "the secret of receiver")
            for name in _list_receivers(project)
        ),
        *(
            (LOGIN, key, login_variable(key), "the secret of login key")
            for key in _list_login_keys(project)
        ),
        *(
            (EXTERNAL, name, external_variable(name), "the password for external cluster")
            for name in _list_external_clusters(project, "user")
        ),
        *(
            (EXTERNAL, f"{name}{CERTIFICATE}", certificate_variable(name), "the client certificate")
            for name in _list_external_clusters(project, "client_certificate")
        ),
    ]
    if project.section("backup") is not None:
        wanted.append((BACKUP, "password", "WARREN_BACKUP_PASSWORD", "the backups' secret"))
    found: dict[str, str] = {}
    for prefix, name, where, what in wanted:
        value = environment.get(where)
        if not value and needed:
            raise WarrenError(
                f"Pulumi.{project.stack}.yaml: {what} '{name}' is encrypted by pulumi, and the "
                "embedded engine cannot decrypt it.",
                f"Set {where}, or use --engine pulumi.",
                exit_code=2,
            )
        key = f"{OWN}:{prefix}{_user_names(name)[1]}"
        found[key] = value or choose_dummy(key)
    return found


def list_own_dummies(project: Project) -> dict[str, str]:
    """Returns what a plan has in place of the secrets that a program of the user's own reads."""
    config = {**project.config, **{key: {"secure": ""} for key in project.encrypted}}
    plain = {key: replace_encrypted(key, value) for key, value in config.items()}
    return {
        key if ":" in key else f"{project.name}:{key}": value
        if isinstance(value, str)
        else json.dumps(value)
        for key, value in plain.items()
        if value != config[key] and not key.startswith(f"{OWN}:")
    }


def replace_encrypted(key: str, value: object) -> object:
    """Returns a config key's value with a dummy value for each encrypted part."""
    if isinstance(value, list):
        return [replace_encrypted(key, item) for item in cast("list[object]", value)]
    if not isinstance(value, dict):
        return value
    fields = cast("dict[str, object]", value)
    if set(fields) == {"secure"}:
        return choose_dummy(key)
    return {name: replace_encrypted(key, item) for name, item in fields.items()}


def choose_dummy(key: str) -> str:
    """Returns a value that the program accepts in place of the encrypted one of a config key."""
    if key.startswith(f"{OWN}:{PASSWORD}{HASH}"):
        return UNKNOWN_HASH
    is_certificate = key.startswith(f"{OWN}:{EXTERNAL}") and key.endswith(CERTIFICATE)
    return UNKNOWN_CERTIFICATE if is_certificate else UNKNOWN


def password_config_key(user: str, *, hashed: bool) -> str:
    """Returns the key of the stack's secret with a user's password, or with its hash."""
    return f"{OWN}:{PASSWORD}{HASH if hashed else ''}{_user_names(user)[1]}"


def _user_names(user: str) -> tuple[str, str]:
    """Returns the user in names of objects, and in the stack's config."""
    from warren.components.settings.models.topology.users import config_name, object_name

    return object_name(user), config_name(user)


def _list_users(project: Project, password: str) -> list[str]:
    """Returns the users with this value of `password`."""
    users = mapping_at(project.section("topology"), "users")
    return sorted(
        str(name) for name, user in users.items() if value_at(user, "password") == password
    )


def _list_receivers(project: Project) -> list[str]:
    """Returns the receivers with a secret; none if the settings are invalid, which the program reports."""
    from pydantic import ValidationError

    from warren.components.settings.models.monitoring import Monitoring

    try:
        return Monitoring.model_validate(project.section("monitoring") or {}).secrets
    except ValidationError:
        return []


def _list_login_keys(project: Project) -> list[str]:
    """Returns the keys of rabbitmq.conf that brokers' logins have among the stack's secrets."""
    regions = mapping_at(project.section("regions")).values()
    brokers = [project.section("broker"), *(value_at(region, "broker") for region in regions)]
    listed = [value_at(broker, "authentication", "secrets") for broker in brokers]
    return sorted(
        {str(key) for keys in listed if isinstance(keys, list) for key in cast("list[Any]", keys)}
    )


def _list_external_clusters(project: Project, key: str) -> list[str]:
    """Returns the external clusters that set this key."""
    clusters = mapping_at(project.section("external"))
    return sorted(str(name) for name, cluster in clusters.items() if value_at(cluster, key))
