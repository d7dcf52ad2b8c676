"""Which changes of the clouds' resources cause a replacement, and which follow from another resource's.

The lists are in `components/settings/models/clouds`, and `make test-clouds` compares them with
the providers' plans. A change that is not listed there is shown as an update in place.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any, cast

from warren.components.settings.models.clouds import registry
from warren.values import is_unknown

Resource = Mapping[str, Any]
"""An entry of a description's `resources`."""


def cloud_replacement_paths(type_: str, paths: Sequence[str]) -> list[str]:
    """Returns the changed paths that cause a replacement of a cloud's resource."""
    patterns = registry.replacing_properties(type_)
    return [path for path in paths if any(re.fullmatch(pattern, path) for pattern in patterns)]


def inherit_changes(
    before: Resource, after: Resource, kinds: Mapping[str, str]
) -> tuple[Resource, Resource]:
    """Returns both versions of a cloud resource, with the changes that its dependencies cause.

    An ID is unknown in both versions, but differs if its resource is replaced.

    Args:
        kinds: what happens to the resources that it depends on, by their URNs.
    """
    if after["type"].startswith(("kubernetes:", "pulumi:", "random:", "tls:")):
        return before, after
    old, new = dict(before["inputs"]), dict(after["inputs"])
    for key, urns in after.get("uses", {}).items():
        if key not in old or key not in new:
            continue
        names = sorted({urn.rpartition("::")[2] for urn in urns if kinds.get(urn) == "replaced"})
        for side, age in ((old, "old"), (new, "new")):
            if names:
                side[key] = _label_unknowns(side[key], f"(of the {age} {', '.join(names)})")
            elif key == "launchTemplate" and any(kinds.get(urn) == "changed" for urn in urns):
                # Each update of a launch template is a new version of it.
                side[key] = {**side[key], "version": f"(the {age} one)"}
    return {**before, "inputs": old}, {**after, "inputs": new}


def _label_unknowns(value: Any, label: str) -> Any:
    if isinstance(value, dict):
        entries = cast("dict[str, Any]", value).items()
        return {key: _label_unknowns(item, label) for key, item in entries}
    if isinstance(value, list):
        return [_label_unknowns(item, label) for item in cast("list[Any]", value)]
    return label if is_unknown(value) else value
