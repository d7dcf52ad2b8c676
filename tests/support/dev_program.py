"""What the program registers for the stack `dev`."""

import functools

from tests.support.dev import config_without_monitoring
from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse


def values():
    """Of `dev`, whose monitoring has tests of its own."""
    return {
        key.removeprefix("warren:"): value for key, value in config_without_monitoring().items()
    }


@functools.cache
def record_dev_program(preview):
    settings = parse(values(), "dev")
    return record(lambda: build(settings), preview=preview)
