"""Recognizes values that a tool would have replaced: templates, variables, references to secret stores."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes

_ANYWHERE = re.compile(
    r"\{\{[^{}]*\w[^{}]*\}\}|\{%.{1,200}%\}|<%=?.{1,200}%>"  # Helm, Jinja, ERB
    r"|[$#]\{[A-Za-z_][^{}]*\}|\$\([A-Za-z_][\w.]*\)"  # Flux, envsubst, Octopus, RabbitMQ's own
    r"|<path:[^<>]+>"  # Argo CD's Vault plugin
)
_WHOLE = re.compile(
    r"(secret)?ref\+\w+://.*|(>>)?vault:.+#.+|(op|gcpsm|sm)://.+"  # helmfile's vals, Bank-Vaults, 1Password
    r"|arn:aws[\w-]*:(secretsmanager|ssm):.+|@Microsoft\.KeyVault\(.+\)"
    r"|ENC\[.+\]|\$ANSIBLE_VAULT;.+|encrypted:.+"  # SOPS, Ansible, rabbitmqctl encrypt_conf_value
    r"|<[\w .-]+>|\(\([\w./-]+\)\)|__[A-Z][A-Z0-9_]*__"
    r"|\$([A-Z][A-Z0-9]*_[A-Z0-9_]+|PASSWORD|USER|USERNAME)",
    re.DOTALL,
)

VARIABLE_REASON = (
    "it is a template, a variable or a reference to a secret store, which warren can't resolve"
)

_PASSWORDS = ("password", "password_hash")


def is_variable(value: Any) -> bool:
    """Returns whether a value is a template, a variable or a reference to a secret store."""
    return isinstance(value, str) and bool(
        _ANYWHERE.search(value) or _WHOLE.fullmatch(value.strip())
    )


def items_without_variables(
    section: str, items: list[JsonObject], notes: Notes
) -> Iterator[JsonObject]:
    """Yields the items of a section of definitions that have no variable. A user only loses its
    password."""
    for item in items:
        name = str(item.get("name") or item.get("user") or item.get("source"))[:60]
        unresolved = [key for key, value in item.items() if _has_variable(value)]
        if section == "users" and unresolved and set(unresolved) <= set(_PASSWORDS):
            notes.add_omission(f"the password of '{name}'", VARIABLE_REASON)
            yield {key: value for key, value in item.items() if key not in unresolved}
        elif unresolved:
            notes.add_omission(
                f"'{name}' of {section}",
                f"its {unresolved[0]} has a template or variable; import the rendered file",
            )
        else:
            yield item


def drop_variables(
    values: JsonObject, skipped: Collection[str], notes: Notes, path: str = ""
) -> JsonObject:
    """Returns a chart's values without those that have variables, except under the `skipped` keys."""
    resolved: JsonObject = {}
    for key, value in values.items():
        if key not in skipped and isinstance(value, dict):
            resolved[key] = drop_variables(value, skipped, notes, f"{path}{key}.")
        elif key not in skipped and _has_variable(value):
            notes.add_omission(f"{path}{key}", VARIABLE_REASON)
        else:
            resolved[key] = value
    return resolved


def _has_variable(value: Any) -> bool:
    if isinstance(value, dict):
        return any(map(_has_variable, (*value, *value.values())))
    return any(map(_has_variable, value)) if isinstance(value, list) else is_variable(value)
