"""The program of the tuning benchmark: the brokers of one region get RabbitMQ's defaults."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from unittest import mock

REGION = "west"

VARIABLES = {"RABBITMQ_SCHEDULER_BIND_TYPE": "db"}
"""The values in RabbitMQ's start script of the variables with which warren tunes the Erlang VM."""

REQUIRED_KEY_PREFIXES = (
    "cluster_name", "cluster_formation.", "definitions.", "log.", "auth_mechanisms.",
    "listeners.", "ssl_", "management.ssl.", "prometheus.ssl.",
)  # fmt: skip
"""Beginnings of the keys that make a cluster with TLS and users. Every other key counts as tuning."""


def strip_tuning(conf: str, common: Sequence[str] = ()) -> str:
    """Removes the tuning from a rabbitmq.conf, except the keys in `common`."""
    prefixes = (*REQUIRED_KEY_PREFIXES, *(f"{key} =" for key in common))
    return "".join(line for line in conf.splitlines(keepends=True) if line.startswith(prefixes))


def build(common: Sequence[str]) -> None:
    """Registers the stack. No setting removes warren's own keys, so their rendering is wrapped."""
    from warren.components import program
    from warren.components.rabbitmq.broker import configuration

    rendered = configuration.render_rabbitmq_conf

    def conf(broker: Any, names: Any, cluster_name: str, **options: Any) -> str:
        text = rendered(broker, names, cluster_name, **options)
        return strip_tuning(text, common) if cluster_name.endswith(f"-{REGION}") else text

    with mock.patch.object(configuration, "render_rabbitmq_conf", conf):
        program.build()
