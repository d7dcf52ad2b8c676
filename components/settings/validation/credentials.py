"""Finds plaintext passwords and keys in a stack file."""

from __future__ import annotations

import functools
import re
import shlex
from collections.abc import Iterator, Mapping
from typing import Any, cast

from warren.components.shared.names.external import CERTIFICATE_SUFFIX

_CREDENTIAL_KEYS = re.compile(
    r"(pass(word|wd|phrase)?|secret|token|(access|account|api|private|secret|storage)[_-]?key"
    r"|connection[_-]?string|cookie|sas)$",
    re.IGNORECASE,
)
"""Endings of keys whose values are secrets, in the settings of warren, the providers and RabbitMQ."""

_HARMLESS = {"tls_secret", "ca_secret", "secret_name", "image_pull_secrets"}
"""Keys with such an ending that hold a Secret's name."""

_PASSWORD_SOURCES = {"generated", "given", "hashed", "none"}
"""Values of a user's `password`, which only say where it comes from."""

_CREDENTIAL_VALUES = re.compile(
    r"\b(AKIA|ASIA)[0-9A-Z]{16}\b"  # AWS access key identifiers
    r"|-----BEGIN [A-Z ]*PRIVATE KEY"
    r"|\"private_key\"\s*:"  # a Google service account's file
    r"|\bAccountKey=|\bSharedAccessKey="  # Azure connection strings
    r"|\bgh[pousr]_[A-Za-z0-9]{30,}"
    r"|\b[a-z][a-z0-9+.-]*://[^/\s:@]+:[^/\s@]+@"  # a URL with a password in it
)


def is_credential(key: str, value: Any) -> bool:
    """Returns whether a value is a credential, judged by its key's name and its own format."""
    if isinstance(value, str) and _CREDENTIAL_VALUES.search(value):
        return True
    return (
        _is_credential_key(key)
        and isinstance(value, str | int | float)
        and not isinstance(value, bool)
        and value != ""
        and value not in _PASSWORD_SOURCES
    )


@functools.lru_cache(maxsize=10_000)
def _is_credential_key(key: str) -> bool:
    # camelCase, as the providers' keys are, ends in a word of its own.
    last = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", key.rpartition(":")[2].rpartition(".")[2])
    return (
        last not in _HARMLESS
        and re.search(rf"(^|[_-])({_CREDENTIAL_KEYS.pattern[:-1]})$", last, re.IGNORECASE)
        is not None
    )


def find_plaintext_secrets(values: Mapping[str, Any], stack: str = "") -> Iterator[str]:
    """Yields plaintext secrets as error messages, without their values.

    Args:
        values: a stack's config, by full key (`warren:broker`, `aws:secretKey`).
        stack: the stack's name, for the remedy; "" if it is unknown.
    """
    for key, value in values.items():
        for path in find_credential_paths(str(key), str(key), value):
            yield (
                f"{path}: plaintext password or key; remove it and rotate the credential. "
                f"{_suggest_remedy(path, stack)}"
            )


def suggest_secret_command(key: str, stack: str) -> str:
    """Makes the command that encrypts a key's value in a stack; "" is an unknown stack."""
    chosen = ["--stack", stack] if stack else []
    return shlex.join(["pulumi", "config", "set", "--secret", key, *chosen])


def _suggest_remedy(path: str, stack: str) -> str:
    if not path.startswith("warren:"):
        return f"Pass it by the environment, or encrypt it: {suggest_secret_command(path, stack)}"
    if path.startswith("warren:external."):
        suffix = (
            CERTIFICATE_SUFFIX if re.search(r"certificate|key$", path.rpartition(".")[2]) else ""
        )
        key = f"warren:external-{path.split('.')[1]}{suffix}"
        return f"Encrypt it: {suggest_secret_command(key, stack)}"
    if path in ("warren:backup.password", "warren:backup-password"):
        return f"Encrypt it: {suggest_secret_command('warren:backup-password', stack)}"
    if "broker.pods." in path or "broker.certificate." in path or path.startswith("warren:backup."):
        return "Put it into a Kubernetes Secret, and refer to that with secret_name"
    return "warren generates users' passwords, or uses an encrypted one with password: given"


def find_credential_paths(path: str, key: str, value: Any) -> Iterator[str]:
    """Yields the paths of the plaintext secrets in the value of a key, which has the path `path`."""
    if isinstance(value, dict):
        if set(cast("dict[str, Any]", value)) == {"secure"}:
            return
        for name, item in cast("dict[str, Any]", value).items():
            yield from find_credential_paths(f"{path}.{name}", str(name), item)
    elif isinstance(value, list):
        for number, item in enumerate(cast("list[Any]", value)):
            yield from find_credential_paths(f"{path}[{number}]", "", item)
    elif ".arguments." not in path and is_credential(key, value):
        # Arguments of bindings are matched with messages' headers, whatever those are called.
        yield path
