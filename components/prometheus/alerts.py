"""Builds alerts from the templates in `alerts.yaml`, whose placeholders are words in capitals."""

from __future__ import annotations

import functools
import re
from collections.abc import Mapping
from importlib.resources import files
from typing import Any

import yaml

from warren.components.prometheus.model import Alert, Severity
from warren.components.shared.legacy_hooks import DESIGNS

_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


@functools.cache
def load_alert_templates() -> Mapping[str, Mapping[str, Any]]:
    """Returns the alerts of `alerts.yaml` here and in each design, by name."""
    text = "".join(
        files(f"warren.components.{package}").joinpath("alerts.yaml").read_text("utf-8")
        for package in ("prometheus", *DESIGNS)
    )
    templates: list[dict[str, Any]] = yaml.load(text, Loader=_LOADER)  # noqa: S506 - the safe one
    return {item["alert"]: item for item in templates}


def build_alert(name: str, **values: object) -> Alert:
    """Returns the alert `name`, with its placeholders replaced by the keyword arguments."""

    def fill_placeholders(text: str) -> str:
        return re.sub(rf"\b({'|'.join(values)})\b", lambda word: str(values[word[1]]), text)

    item = load_alert_templates()[name]
    fill = fill_placeholders if values else str
    return Alert(
        name,
        fill(item["expr"]),
        item["for"],
        Severity(item["severity"]),
        fill(item["summary"]),
        fill(item["description"]),
        fill(item["remedy"]),
        {key: fill(value) for key, value in item.get("labels", {}).items()},
    )
