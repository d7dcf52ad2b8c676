"""Configuration files of Prometheus and Alertmanager, as text."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import yaml

DUMPER = getattr(yaml, "CSafeDumper", yaml.SafeDumper)
"""The dumper of libyaml, if PyYAML has it, writes the same text in an eighth of the time."""


def render_yaml(content: Mapping[str, Any]) -> str:
    """Returns the content as YAML, with its keys in their given order."""
    return yaml.dump(content, Dumper=DUMPER, sort_keys=False, width=110)
