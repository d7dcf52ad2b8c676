"""A rule on the tags in the config of Pulumi's default providers, which warren's providers do not read."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any, cast

from warren.components.settings.models.stack import Settings
from warren.components.shared.argument_names import name_key

_KEYS_BY_CLOUD = {"aws": ("aws:defaultTags", "tags"), "gcp": ("gcp:defaultLabels", None)}
"""The key of the config, and the key inside its value under which the tags are."""


def list_default_tag_warnings(settings: Settings, config: Mapping[str, str]) -> Iterator[str]:
    """Yields a warning for each cloud with default tags that its regions or its DNS zone lack.

    They are not applied instead, since other tags replace the nodes of a running region.
    """
    taggable = {f"regions.{name}": region for name, region in settings.regions.items()}
    for cloud, (key, inner) in _KEYS_BY_CLOUD.items():
        wanted = _list_tag_names(config.get(key), inner)
        lacking = {
            name_key(path, "tags"): missing
            for path, one in {**taggable, "naming": settings.naming}.items()
            if one is not None
            and one.cloud == cloud
            and (missing := wanted - set(getattr(one, "tags", ())))
        }
        if lacking:
            names = ", ".join(sorted(set[str]().union(*lacking.values())))
            yield (
                f"{key}: is not read, since only Pulumi's default provider reads it; write {names} under "
                f"{' and '.join(lacking)}. That replaces the nodes of a running region (docs/clouds.md)"
            )


def _list_tag_names(text: str | None, inner: str | None) -> set[str]:
    try:
        tags: Any = json.loads(text or "{}")
        tags = tags[inner] if inner else tags
    except ValueError, LookupError, TypeError:
        return set()
    return set(cast("dict[str, Any]", tags)) if isinstance(tags, dict) else set()
