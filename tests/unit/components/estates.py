"""Records the resources of an estate that has secrets."""

import pulumi

from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse


def built(values, secrets, *, secret=True):
    settings = parse(values, "dev")

    def program() -> None:
        keys = {f"warren:password-{user}": text for user, text in secrets.items()}
        pulumi.runtime.set_all_config(keys, list(keys) if secret else [])
        build(settings)

    return record(program)
