"""Changes that replace a resource."""

from __future__ import annotations

import re
from collections.abc import Sequence

from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.components.shared.replacing_fields import CLAIM_TEMPLATES, list_replacing_fields
from warren.plan.differences import PropertyChange


def paths_hidden_from_plan(ignored: Sequence[str]) -> list[str]:
    """Returns the `ignore_changes` paths that plans hide.

    They show claim templates, which `up` changes itself, and AKS' pools, which Pulumi's previews ignore.
    """
    return [path for path in ignored if path not in (CLAIM_TEMPLATES, "agentPoolProfiles")]


def changes_outside(
    changes: Sequence[PropertyChange], paths: Sequence[str]
) -> list[PropertyChange]:
    """Returns the changes that are neither at nor below any of the paths."""
    return [item for item in changes if not _is_within(item.path, paths)]


def _is_within(path: str, paths: Sequence[str]) -> bool:
    # Pulumi writes a key with dots as `annotations["a.b/c"]`, and a change's path has no brackets for it.
    plain = (re.sub(r'\["([^"]*)"\]', r".\1", one) for one in paths)
    return any(re.match(rf"{re.escape(one)}($|[.\[])", path) for one in plain)


def replacement_paths(
    type_: str,
    changes: Sequence[PropertyChange],
    ignored: Sequence[str] = (),
    replacing: Sequence[str] = (),
) -> list[str]:
    """Returns the paths of the changes that replace a resource of this type.

    Args:
        ignored: the resource's `ignore_changes`.
        replacing: its `replace_on_changes`.
    """
    paths = [change.path for change in changes_outside(changes, ignored)]
    # A random value or a key depends on all of its inputs.
    if type_.startswith(("random:", "tls:")) or ALL_PROPERTIES in replacing:
        return paths
    fields = (*replacing, *list_replacing_fields(type_))
    return [path for path in paths if _is_within(path, fields)]
