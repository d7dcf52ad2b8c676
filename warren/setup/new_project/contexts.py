"""Chooses the kubeconfig contexts of a new stack, and names their regions."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from warren.clients.kubeconfig import list_contexts
from warren.errors import WarrenError

_LOCAL_PREFIXES = ("kind-", "k3d-")
"""Prefixes of the contexts of clusters in containers."""

_MAX_UNNAMED_CONTEXTS = 2
"""Up to this many contexts are used without being named. Among more, some likely have another purpose."""

_REMEDY = (
    "Name each region and its context, which `kubectl config get-contexts` lists: "
    "{command} --region east=CONTEXT --region west=CONTEXT"
)


@dataclass(frozen=True)
class KubeContext:
    """A context of a kubeconfig.

    Attributes:
        kubeconfig: path of the file, absolute or relative to the project; None for the user's own.
    """

    name: str
    kubeconfig: str | None = None


def choose_contexts(
    given: Sequence[str], kubeconfig: Path | None, directory: Path, command: str
) -> dict[str, KubeContext]:
    """Returns the contexts by region, the primary first.

    Args:
        given: arguments of the form `NAME=CONTEXT`. Without any, the contexts of kind and k3d are used, or
            all if there are none of these.
        kubeconfig: None for the files in $KUBECONFIG, or ~/.kube/config.
        command: the command that errors show as an example.

    Raises:
        WarrenError: an argument is malformed, or the choice is not obvious; exit code 2.
    """
    remedy = _REMEDY.format(command=command)
    files = _kubeconfig_paths(kubeconfig, directory)
    available: dict[str, KubeContext] = {}
    for file in files:
        # Named regions need no kubeconfig yet. The survey reports why their clusters were not asked.
        with suppress(WarrenError):
            for name in list_contexts(file, directory):
                available.setdefault(name, KubeContext(name, file))
    chosen: dict[str, KubeContext] = {}
    for region, _, name in (item.partition("=") for item in given):
        if not name or region in chosen:
            fault = "is given twice" if name else "has no context"
            raise WarrenError(f"Region '{region}' {fault}.", remedy, 2)
        chosen[region] = available.get(name, KubeContext(name, files[0]))
    if chosen:
        return chosen
    names = [name for name in available if name.startswith(_LOCAL_PREFIXES)] or list(available)
    if not names:
        location = kubeconfig or os.environ.get("KUBECONFIG") or "~/.kube/config"
        raise WarrenError(f"{location} is no readable kubeconfig with a context.", remedy, 2)
    if len(names) > _MAX_UNNAMED_CONTEXTS:
        raise WarrenError(
            f"The kubeconfig has {len(available)} contexts: {', '.join(available)}.", remedy, 2
        )
    return {
        region: available[name]
        for region, name in zip(_derive_region_names(names), names, strict=True)
    }


def _kubeconfig_paths(kubeconfig: Path | None, directory: Path) -> list[str | None]:
    """Returns the kubeconfigs' paths for a stack file; None for the first of $KUBECONFIG, which is the
    default."""

    def path(file: Path) -> str:
        file = file.expanduser().resolve()
        return str(file.relative_to(directory) if file.is_relative_to(directory) else file)

    if kubeconfig is not None:
        return [path(kubeconfig)]
    others = os.environ.get("KUBECONFIG", "").split(os.pathsep)[1:]
    return [None, *(path(Path(file)) for file in others if file)]


def _derive_region_names(contexts: Sequence[str]) -> list[str]:
    """Names each region by the last word of its context, as `east` for `kind-east`; else by number."""
    names = [re.split(r"[^a-z0-9]", context.lower())[-1] for context in contexts]
    if len(set(names)) == len(names) and all(
        re.fullmatch(r"[a-z]\w{0,11}", name) for name in names
    ):
        return names
    return [f"region{number}" for number, _ in enumerate(contexts, 1)]
