"""The user's own Kubernetes objects in the state, and which of them a resource of the program stands for."""

from __future__ import annotations

import functools
import json
import re
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

import pulumi

from warren.components.shared.sdk_internals import SIGNATURE_KEY
from warren.components.state.records import name_provider
from warren.components.state.resources import Urn

CHART = re.compile(r"kubernetes:(helm\.sh/v4|yaml/v2|kustomize/v2):\w+")
"""The types of the components whose children the provider makes, which it can't without its cluster."""


@dataclass(frozen=True)
class ApplicationObject:
    """What only an export of the state tells about an object that warren has not made.

    Attributes:
        parent: the URN of its parent.
        provider: the name of its provider.
        public: the names of its outputs that have no secret in them.
        is_read: whether Pulumi only reads it.
    """

    urn: str
    id: str
    parent: str
    provider: str
    public: Collection[str]
    is_read: bool
    protect: bool
    retain_on_delete: bool


@dataclass(frozen=True)
class OtherResources:
    """The Kubernetes objects and charts that warren has not made. They are known without an export too.

    Attributes:
        readers: a function for each URN that decodes the resource, since few are ever needed.
    """

    readers: Mapping[str, Callable[[], Mapping[str, Any]]] = field(default_factory=dict)

    def read_outputs(self, urn: str) -> Mapping[str, Any]:
        """Returns a resource's outputs, with their secrets revealed."""
        return self.readers[urn]().get("outputs") or {}

    def list_of_type(self, type_: str) -> list[Urn]:
        """Returns the resources of a type, and their descendants."""
        return self._by_type.get(type_, [])

    @functools.cached_property
    def _by_type(self) -> Mapping[str, list[Urn]]:
        index: dict[str, list[Urn]] = {}
        for urn in map(Urn.parse, self.readers):
            for type_ in set(urn.types):
                index.setdefault(type_, []).append(urn)
        return index

    def list_matches(self, args: pulumi.ResourceTransformationArgs) -> list[str]:
        """Returns the URNs that a resource may have had. With an alias, its parent may have had any type."""
        aliases = args.opts.aliases or ()
        names = [args.name, *(getattr(alias, "name", None) for alias in aliases)]
        parent = args.opts.parent
        parents = () if parent is None else (parent.pulumi_resource_type,)
        found = [
            urn
            for name in names
            for urn in self.list_of_type(args.type_)
            if (urn.types[-1], urn.name) == (args.type_, name)
        ]
        same = [urn for urn in found if urn.types[-2:-1] == parents]
        return list(map(str, same or (found if has_own_alias(args) else ())))

    def list_children(self, chart: pulumi.ResourceTransformationArgs) -> list[str]:
        """Returns the objects whose names have a chart's prefix; none if that is empty or an Output."""
        prefix = chart.props.get("resource_prefix")
        start = chart.name if prefix is None else prefix
        if not (CHART.fullmatch(chart.type_) and isinstance(start, str)):
            return []
        return [
            str(urn)
            for urn in self.list_of_type(chart.type_)
            if urn.types[-1] != chart.type_ and urn.name.startswith(f"{start}:")
        ]


def has_own_alias(args: pulumi.ResourceTransformationArgs) -> bool:
    """The SDK gives each object aliases for its kind's former API versions, which do not count."""
    return any(
        isinstance(alias, pulumi.Output) or getattr(alias, "type_", None) in (None, ...)
        for alias in args.opts.aliases or ()
    )


def is_kubernetes_object(urn: Urn) -> bool:
    return urn.types[-1].startswith("kubernetes:")


def parse_application_objects(
    resources: Mapping[str, Mapping[str, Any]], own: Collection[str]
) -> list[ApplicationObject]:
    """Reads resources in the form of `pulumi stack export`, by URN. `own` are the URNs of warren's."""
    return [
        ApplicationObject(
            urn=urn,
            id=resource.get("id") or "",
            parent=resource.get("parent") or "",
            provider=name_provider(resource.get("provider")),
            public={key for key in outputs if SIGNATURE_KEY not in json.dumps(outputs[key])},
            is_read=bool(resource.get("external")),
            protect=bool(resource.get("protect")),
            retain_on_delete=bool(resource.get("retainOnDelete")),
        )
        for urn, resource in resources.items()
        if urn not in own and resource.get("custom") and is_kubernetes_object(Urn.parse(urn))
        for outputs in [resource.get("outputs") or {}]
    ]
