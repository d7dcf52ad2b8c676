"""The series of RabbitMQ that tests on real brokers run: Debian's, or that of `WARREN_RABBITMQ`."""

from typing import Any

import pytest
import yaml

from tests.support.paths import DEV_FILE
from warren.lab.images import DEBIAN_SERIES, DEFAULT_RABBITMQ

IMAGE = f"lab.local/rabbitmq:{DEFAULT_RABBITMQ}"

needs_newer_series = pytest.mark.skipif(
    DEFAULT_RABBITMQ == DEBIAN_SERIES,
    reason="skipped: RabbitMQ 4.4 is not tested, since WARREN_RABBITMQ names no archive of it",
)


def fit_to_series(config: dict[str, Any], series: str = DEFAULT_RABBITMQ) -> dict[str, Any]:
    """Gives the brokers and the lab of a stack's config the image of a series, and returns the config."""
    config["warren:broker"] |= {"image": f"lab.local/rabbitmq:{series}", "version": series}
    config["warren:lab"]["rabbitmq"] = [series]
    return config


def read_dev_stack() -> dict[str, Any]:
    """Returns the content of the tests' stack file `dev`, with the series."""
    return {"config": fit_to_series(yaml.safe_load(DEV_FILE.read_text("utf-8"))["config"])}
