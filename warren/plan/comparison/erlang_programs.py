"""Describes the ConfigMaps with Erlang programs so that a comparison names the modules that change."""

from __future__ import annotations

import re
from typing import Any

from warren.components.shared.erlang_archive import CURRENT_ARCHIVE, unpack_modules

_PLUGIN_DIGEST = re.compile(r"(?<=-plugin-)[0-9a-f]{10}$")
_ARCHIVE_KEY = re.compile(r"warren_\w+-[0-9a-f]{10}\.json\.bz2\.b64")


def unpack_config_map(resource: dict[str, Any]) -> dict[str, Any]:
    """Returns an entry of a description with its program's modules in place of their archive.

    The plugin's ConfigMap loses the digest in its URN, so that two releases of it are compared.
    """
    if resource["type"] != "kubernetes:core/v1:ConfigMap":
        return resource
    data: Any = resource["inputs"].get("data") or {}
    archive = next(filter(_ARCHIVE_KEY.fullmatch, data), None)
    if archive is None:
        return resource
    files = {key: text for key, text in data.items() if key not in (archive, CURRENT_ARCHIVE)}
    return {
        **resource,
        **{key: _PLUGIN_DIGEST.sub("source", resource[key]) for key in ("urn", "name")},
        "inputs": {**resource["inputs"], "data": files | unpack_modules(data[archive])},
    }
