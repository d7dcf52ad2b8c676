"""Parents for resources that stay registered although the program no longer has them."""

from __future__ import annotations

import pulumi


class FormerParents:
    """Empty components with one name. A URN has only the types of its parents."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._parents: dict[tuple[str, ...], pulumi.Resource] = {}

    def create_parent(self, types: tuple[str, ...]) -> pulumi.Resource | None:
        """Returns the component whose parents have the first of these types, and itself the last."""
        if types and types not in self._parents:
            options = pulumi.ResourceOptions(parent=self.create_parent(types[:-1]))
            self._parents[types] = pulumi.ComponentResource(types[-1], self._name, None, options)
        return self._parents.get(types)
