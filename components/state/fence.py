"""The roles in a region's definitions."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

FENCE_PARAMETER = "warren_fence"
"""The global parameter with the declared roles and the fenced users, for the region's agents. They set these
users' limits, so the topology Job does not change them, and creates new users with a connection limit of
0."""


def read_fence(document: Mapping[str, Any]) -> Mapping[str, Any]:
    """Returns the roles and the fenced users in a region's definitions; nothing without fencing."""
    parameters = document.get("global_parameters", ())
    return next((item["value"] for item in parameters if item["name"] == FENCE_PARAMETER), {})
