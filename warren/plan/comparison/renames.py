"""Resources that an earlier release named differently, and that Pulumi takes over by an alias."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

Resource = Mapping[str, Any]

_ACCESS = re.compile(r"(.*\$aws:eks/access\w+:\w+::.*-admin-)(?:[0-9]+|[0-9]{12}-(?:role|user)/.*)")
"""The URN of an administrator's access to EKS, which ends with a position or with an ARN."""


def rename_resources(base: Sequence[Resource], head: Sequence[Resource]) -> list[Resource]:
    """Returns the older version's resources with the URNs and names that the newer one has for them."""
    successors = {_identify(item): item for item in head}
    return [
        {**item, "urn": new["urn"], "name": new["name"]}
        for item in base
        for new in [successors.get(_identify(item), item)]
    ]


def _identify(resource: Resource) -> tuple[str, ...]:
    access = _ACCESS.fullmatch(resource["urn"])
    return (access[1], resource["inputs"]["principalArn"]) if access else (resource["urn"],)
