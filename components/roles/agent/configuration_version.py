"""Keeps a running cluster's first fence from agents that would close the cluster for it.

An agent of 0.6.0 or earlier closes a region that has a fence and no role yet. In an upgrade, such an agent
can read the new configuration before it starts the new code. Agents keep their last configuration if they
don't know the new one's version, so a first fence comes as version 2, which has the fields of version 1.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from warren.components.roles.agent.configuration import VERSION
from warren.components.shared.document_compression import unpacked
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import ResourceKey, read_property

FIRST_FENCE_VERSION = 2


def choose_version(config_map: ResourceKey, configuration: Mapping[str, Any]) -> int:
    """Returns the version of a configuration that replaces the one in a ConfigMap.

    Version 2 stays, so that the next preview is empty.
    """
    text = read_property(get_known_state().find_outputs(config_map), "data", "orders.json")
    if not text or "fence" not in configuration:
        return VERSION
    deployed = json.loads(unpacked(text))
    return int(deployed["v"]) if "fence" in deployed else FIRST_FENCE_VERSION
