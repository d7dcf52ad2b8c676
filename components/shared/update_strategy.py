"""How a deployed StatefulSet tells its `broker.update_strategy`, for the program and the command."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

STRATEGY_ANNOTATION = "warren.dev/update-strategy"
"""The StatefulSet's own strategy is always OnDelete, so this annotation has the declared one."""


def read_update_strategy(stateful_set: Mapping[str, Any]) -> str:
    """Returns the declared strategy."""
    metadata: Mapping[str, Any] = stateful_set.get("metadata") or {}
    annotations: Mapping[str, str] = metadata.get("annotations") or {}
    return annotations.get(STRATEGY_ANNOTATION, "RollingUpdate")
