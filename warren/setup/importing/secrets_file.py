"""Writes the secrets of an import to a file of shell variables."""

from __future__ import annotations

import os
import shlex
from collections.abc import Mapping
from pathlib import Path

from warren.project.passwords import (
    HASH,
    external_variable,
    login_variable,
    password_config_key,
    password_variable,
)
from warren.project.project import EXTERNAL, LOGIN, OWN
from warren.setup.importing.users import Credential


def write_secrets_file(
    directory: Path,
    stack: str,
    users: Mapping[str, Credential],
    logins: Mapping[str, str],
    external: Mapping[str, str],
) -> Path | None:
    """Writes the file, which only its owner can read. Returns its path; None without secrets.

    Args:
        directory: the project's directory, where Git ignores `.warren/`.
        users: credentials, by user name.
        logins: secrets of authentication backends, by their key of rabbitmq.conf.
        external: passwords for external clusters, by their names.
    """
    entries = [(login_variable(key), f"{OWN}:{LOGIN}{key}", value) for key, value in logins.items()]
    entries += [
        (external_variable(name), f"{OWN}:{EXTERNAL}{name}", value)
        for name, value in external.items()
    ]
    for user, secret in users.items():
        name = password_variable(f"{HASH if secret.hashed else ''}{user}")
        entries.append((name, password_config_key(user, hashed=secret.hashed), secret.value))
    if not entries:
        return None
    file = directory / ".warren" / stack / "imported.env"
    file.parent.mkdir(exist_ok=True, mode=0o700)
    file.unlink(missing_ok=True)
    descriptor = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as out:
        for name, key, value in entries:
            # By a pipe, since other users of the machine can read a command's arguments.
            out.write(
                f"export {name}={shlex.quote(value)}\n"
                f'# printf %s "${name}" | pulumi config set --stack {shlex.quote(stack)} '
                f"--secret {shlex.quote(key)}\n"
            )
    return file
