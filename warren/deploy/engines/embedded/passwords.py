"""`random:*`: passwords made once and kept in the state. Same inputs and outputs as pulumi-random, as far as
the program uses it."""

from __future__ import annotations

import secrets
import string

from warren.errors import WarrenError
from warren.values import Properties, mark_secret, reveal_secrets

SPECIAL = "!@#$%&*()-_=+[]{}<>:?"
"""The special characters of pulumi-random's RandomPassword."""

_OPTIONS = {"keepers", "length", "special"}
"""`keepers` does not shape the password: changing it only generates a new one."""


def create_resource(type_: str, inputs: Properties) -> tuple[str, Properties]:
    """Creates a password, and returns its ID and outputs.

    Raises:
        WarrenError: the type is not known here, or one of its options.
    """
    if type_.rpartition(":")[2] != "RandomPassword":
        raise WarrenError(
            f"The embedded engine does not support {type_}.",
            "Install the pulumi CLI and use --engine pulumi.",
        )
    given = reveal_secrets(inputs)
    unknown = sorted(given.keys() - _OPTIONS)
    if unknown:
        raise WarrenError(
            f"The embedded engine does not support passwords with '{unknown[0]}'.",
            "Install the pulumi CLI and use --engine pulumi.",
        )
    letters = string.ascii_letters + string.digits
    if given.get("special", True):
        letters += SPECIAL
    result = "".join(secrets.choice(letters) for _ in range(int(given["length"])))
    return "none", {**given, "result": mark_secret(result)}
