"""Finds the values of a RabbitMQ chart where Helm and GitOps tools put them.

That is a values file, a subchart's key in it, Flux's HelmRelease, Argo CD's Application, a helmfile, k3s'
HelmChart, or a kustomization's `helmCharts`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import (
    KnownKeys,
    mark_as_carried,
    note_replaced_values,
    note_unconverted_keys,
)
from warren.setup.importing.manifests import Manifests, is_manifest
from warren.setup.importing.notes import Notes
from warren.values import mapping_at

_RABBITMQ_CHART_KEYS = frozenset(
    (
        "extraPlugins",
        "additionalPlugins",
        "communityPlugins",
        "memoryHighWatermark",
        "loadDefinition",
        "peerDiscoveryK8sPlugin",
    )
)
"""Keys that hardly any other chart has."""

_COMMON_CHART_KEYS = frozenset(
    (
        "auth",
        "replicaCount",
        "persistence",
        "extraConfiguration",
        "clustering",
        *_RABBITMQ_CHART_KEYS,
    )
)

_AUTH_KEYS = frozenset(
    (
        "username",
        "password",
        "existingPasswordSecret",
        "existingErlangSecret",
        "existingPasswordKey",
    )
)
"""Keys under `auth` in Bitnami's or CloudPirates' chart."""

_ARGO_SOURCE_KEYS: KnownKeys = {
    **mark_as_carried("chart", "path", "repoURL"),
    "helm": mark_as_carried("valueFiles", "values", "valuesObject", "parameters"),
}
_ARGO_KEYS: KnownKeys = {"source": _ARGO_SOURCE_KEYS, "sources": _ARGO_SOURCE_KEYS}

_TOOL_KEYS: KnownKeys = {
    **mark_as_carried("apiVersion", "kind", "metadata", "status"),
    "spec": {
        **mark_as_carried(
            "chart", "chartRef", "repo", "values", "valuesFrom", "valuesContent", "set"
        ),
        **_ARGO_KEYS,
        "template": {**mark_as_carried("metadata"), "spec": _ARGO_KEYS},
    },
    "helmCharts": mark_as_carried(
        "name", "releaseName", "repo", "valuesFile", "additionalValuesFiles", "valuesInline"
    ),
    "releases": mark_as_carried("name", "chart", "installed", "values", "secrets", "set"),
}
"""The keys of GitOps tools that lead to a chart's values. Others, such as patches, are reported."""

_MAX_DEPTH = 4
"""Subcharts are searched for in this many levels of keys."""


@dataclass(frozen=True)
class Release:
    """The values of one RabbitMQ.

    Attributes:
        name: what a GitOps tool calls the release; empty for a values file.
        chart: the chart's name and repository, as far as the file has them.
        path: the keys above the values of a subchart, joined by dots.
    """

    values: JsonObject
    name: str = ""
    chart: str = ""
    path: str = ""


@dataclass(frozen=True)
class ValuesReader:
    """Resolves the values that a release refers to.

    Attributes:
        parse: returns the values in a text of YAML.
        read_file: returns the values in a file, by its path relative to the release's; None if it is missing.
        referrer: the object that installs the release.
    """

    parse: Callable[[str], JsonObject]
    read_file: Callable[[str], JsonObject | None]
    manifests: Manifests
    notes: Notes
    referrer: JsonObject | None = None


def find_releases(document: JsonObject, reader: ValuesReader) -> Iterator[Release]:
    """Yields each RabbitMQ that a YAML document installs."""
    has_releases = any(isinstance(document.get(key), list) for key in ("releases", "helmCharts"))
    if not (is_manifest(document) or has_releases):
        yield from _rabbitmq_releases_in(Release(document), reader.notes)
        return
    releases: list[Release] = []
    others: list[str] = []
    for name, chart, layers in _find_charts(document):
        # Of other charts' files, only a subchart matters: missing ones are not worth a note.
        notes = reader.notes if _is_rabbitmq(f"{name} {chart}") else Notes()
        chart_reader = replace(reader, notes=notes, referrer=document)
        values = _merge_layers([_load_layer(layer, chart_reader) for layer in layers], notes)
        found = list(_rabbitmq_releases_in(Release(values, name, chart), reader.notes))
        releases += found
        others += [] if found else [chart or name]
    if releases:
        note_unconverted_keys(document, _TOOL_KEYS, "", reader.notes)
        for chart in others:
            reader.notes.add_omission(f"chart '{chart}'", "it is no RabbitMQ")
    yield from releases


def find_overlay(
    document: JsonObject, base: Release, chart_keys: Collection[str], notes: Notes
) -> Iterator[Release]:
    """Yields the values that a further values file has for the release `base`, if it has any."""
    if base.path:
        values = _select_subchart(document, base.path, notes)
    else:
        is_of_application = any(_is_rabbitmq(key) and mapping_at(document, key) for key in document)
        is_of_chart = any(key in chart_keys or key in base.values for key in document)
        values = document if is_of_chart and not is_of_application else {}
    if values:
        yield Release(values)


def _select_subchart(values: JsonObject, path: str, notes: Notes) -> JsonObject:
    """Returns the values of the subchart at `path` with the global ones, and notes all others."""
    level, prefix, others = values, "", list[str]()
    for part in path.split("."):
        others += [
            f"{prefix}{key}" for key in level if key != part and f"{prefix}{key}" != "global"
        ]
        level, prefix = mapping_at(level, part), f"{prefix}{part}."
    if others:
        notes.add_omission(", ".join(others), f"only the values under {path} are RabbitMQ's")
    inherited = {"global": values["global"]} if mapping_at(values, "global") else {}
    return merge_values({key: value for key, value in level.items() if key != "enabled"}, inherited)


def _merge_layers(layers: Sequence[JsonObject], notes: Notes) -> JsonObject:
    values: JsonObject = {}
    for layer in layers:
        note_replaced_values(values, layer, "", notes)
        values = merge_values(values, layer)
    return values


def combine_releases(releases: Sequence[Release], notes: Notes) -> Release:
    """Merges the first release with its overlays and all values files, as `helm -f ONE -f OTHER` does."""
    name = next((item.name for item in releases if item.name), "")
    for other in dict.fromkeys(item.name for item in releases if item.name not in ("", name)):
        notes.add_omission(
            f"release '{other}'", "it is another RabbitMQ; import it into its own stack"
        )
    selected = [item for item in releases if item.name in ("", name)]
    values = _merge_layers([item.values for item in selected], notes)
    return Release(values, name, " ".join(item.chart for item in selected))


def merge_values(lower: JsonObject, upper: JsonObject) -> JsonObject:
    """Returns the values of both, with those of `upper` where both have one."""
    merged = dict(lower)
    for key, value in upper.items():
        both = isinstance(value, dict) and isinstance(merged.get(key), dict)
        merged[key] = merge_values(merged[key], value) if both else value
    return merged


def is_unknown_chart(release: Release) -> bool:
    """Returns whether the values have an image or foreign keys, and nothing points to a known chart."""
    values = release.values
    image = values.get("image")
    has_image = isinstance(image, str) or mapping_at(image).keys() & {"repository", "name"}
    # Neither known chart has keys such as rabbitmqUsername, or the sections of definitions as texts.
    has_foreign_keys = any(re.match("rabbitmq[A-Z]", str(key)) for key in values) or any(
        isinstance(mapping_at(values, "definitions").get(key), str) for key in ("queues", "users")
    )
    return bool(has_image or has_foreign_keys) and not (
        re.search("bitnami|cloudpirates", f"{release.chart} {image}", re.IGNORECASE)
        or values.keys() & {"extraConfiguration", *_RABBITMQ_CHART_KEYS}
        or mapping_at(values, "auth").keys() & _AUTH_KEYS
        or _has_cloudpirates_keys(values)
    )


def _is_rabbitmq(name: str) -> bool:
    return "rabbit" in name.lower() and "operator" not in name.lower()


def _rabbitmq_releases_in(release: Release, notes: Notes) -> Iterator[Release]:
    """Yields the release itself if its chart is RabbitMQ's, otherwise its RabbitMQ subcharts."""
    values = release.values
    is_rabbitmq_chart = _is_rabbitmq(str(mapping_at(values, "image").get("repository")))
    subcharts = [] if is_rabbitmq_chart else list(_find_subcharts(values, "", _MAX_DEPTH))
    for number, (path, subchart) in enumerate(subcharts):
        if subchart.get("enabled") is False:
            notes.add_omission(path, "this subchart is not enabled")
            continue
        name = f"{release.name} {path}".strip() if number else release.name
        yield Release(_select_subchart(values, path, notes), name, path=path)
    if subcharts:
        return
    is_rabbitmq_chart = is_rabbitmq_chart or bool(values.keys() & _RABBITMQ_CHART_KEYS)
    if release.chart or release.name:
        is_rabbitmq_chart = is_rabbitmq_chart or _is_rabbitmq(release.chart or release.name)
    elif not any(_is_rabbitmq(key) and isinstance(values[key], dict) for key in values):
        # Otherwise they are of an application, with the address of its RabbitMQ.
        is_rabbitmq_chart = (
            is_rabbitmq_chart
            or bool(values.keys() & _COMMON_CHART_KEYS)
            or _has_cloudpirates_keys(values)
        )
    if is_rabbitmq_chart:
        yield release


def _has_cloudpirates_keys(values: JsonObject) -> bool:
    return "extraConfiguration" in mapping_at(values, "config") or "enabled" in mapping_at(
        values, "definitions"
    )


def _find_subcharts(values: JsonObject, path: str, depth: int) -> Iterator[tuple[str, JsonObject]]:
    """Yields path and values of each mapping with the keys of a RabbitMQ chart. An alias can have any
    name."""
    for key, value in values.items():
        if not isinstance(value, dict) or key == "global" or "." in key or not depth:
            continue
        is_named = _is_rabbitmq(key) and not re.search("external|exporter", key, re.IGNORECASE)
        has_keys = value.keys() & {*_COMMON_CHART_KEYS, "resources"} or value.keys() == {"enabled"}
        has_own_keys = key != "config" and (
            value.keys() & _RABBITMQ_CHART_KEYS or "erlangCookie" in mapping_at(value, "auth")
        )
        inner = list(_find_subcharts(value, f"{path}{key}.", depth - 1))
        if has_own_keys or (is_named and has_keys and not inner):
            yield f"{path}{key}", value
        else:
            yield from inner


_Layer = tuple[str, Any]
"""One source of a release's values: "values", "file", "set" or "object", and what the tool's key has."""


def _find_charts(document: JsonObject) -> Iterator[tuple[str, str, list[_Layer]]]:
    """Yields name, chart and sources of values of each release of a GitOps tool, the strongest source
    last."""
    kind, spec = document.get("kind"), mapping_at(document, "spec")
    name = str(mapping_at(document, "metadata").get("name") or "")
    if kind == "HelmRelease":
        chart = (
            mapping_at(spec, "chart", "spec")
            or mapping_at(spec, "chart")
            or mapping_at(spec, "chartRef")
        )
        chart_reference = chart.get("chart") or chart.get("name") or chart.get("path")
        repository = mapping_at(chart, "sourceRef").get("name") or chart.get("repository")
        layers: list[_Layer] = [("object", item) for item in spec.get("valuesFrom") or ()]
        # An entry with a targetPath overrides the inline values.
        layers.append(("values", spec.get("values")))
        layers.sort(key=lambda layer: layer[0] == "object" and "targetPath" in layer[1])
        yield name, _chart_name(chart_reference, repository), layers
    elif kind in ("Application", "ApplicationSet"):
        spec = mapping_at(spec, "template", "spec") or spec
        for source in spec.get("sources") or [mapping_at(spec, "source")]:
            if helm := mapping_at(source, "helm") or ({"values": {}} if "chart" in source else {}):
                layers = [("file", path) for path in helm.get("valueFiles") or ()]
                layers.append(("values", helm.get("valuesObject") or helm.get("values")))
                layers += [("set", item) for item in helm.get("parameters") or ()]
                chart_reference = source.get("chart") or source.get("path")
                yield name, _chart_name(chart_reference, source.get("repoURL")), layers
    elif kind == "HelmChart" and "helm.cattle.io" in str(document["apiVersion"]):
        layers = [("values", spec.get("valuesContent"))]
        layers += [("set", {"name": key, "value": x}) for key, x in mapping_at(spec, "set").items()]
        yield name, _chart_name(spec.get("chart"), spec.get("repo")), layers
    for item in document.get("helmCharts") or ():
        paths = [item.get("valuesFile"), *(item.get("additionalValuesFiles") or ())]
        layers = [("file", path) for path in paths if path]
        layers.insert(1 if paths[0] else 0, ("values", item.get("valuesInline")))
        chart_name = _chart_name(item.get("name"), item.get("repo"))
        yield str(item.get("releaseName") or item.get("name")), chart_name, layers
    for item in document.get("releases") or ():
        if item.get("installed") is not False:
            entries = (*(item.get("values") or ()), *(item.get("secrets") or ()))
            layers = [("file" if isinstance(x, str) else "values", x) for x in entries]
            layers += [("set", entry) for entry in item.get("set") or ()]
            yield str(item.get("name")), str(item.get("chart") or ""), layers


def _chart_name(name: Any, repository: Any) -> str:
    """Returns the chart's name, prefixed with `cloudpirates/` if it is from their repository."""
    is_cloudpirates = "cloudpirates" in str(repository).lower()
    return f"{'cloudpirates/' if is_cloudpirates else ''}{name or ''}"


def _load_layer(layer: _Layer, reader: ValuesReader) -> JsonObject:
    kind, given = layer
    if kind == "set":
        return _nest_value(given["name"], given.get("value", given.get("values")), reader.notes)
    if kind == "values":
        return reader.parse(given) if isinstance(given, str) else dict(given or {})
    if kind == "file":
        description, values = f"values file '{given}'", reader.read_file(given)
    else:
        description = f"values of {given.get('kind')} '{given.get('name')}'"
        key = given.get("valuesKey", "values.yaml")
        data = reader.manifests.use_data(
            str(given.get("kind")), given.get("name"), reader.referrer, [key]
        )
        values = data.get(key)
        if values is not None:
            path = given.get("targetPath")
            values = _nest_value(path, values, reader.notes) if path else reader.parse(values)
    if values is None:
        reader.notes.add_omission(description, "warren did not find them; name their file too")
    return values or {}


def _nest_value(path: str, value: Any, notes: Notes) -> JsonObject:
    """Returns the values that `helm --set PATH=VALUE` gives."""
    if "[" in path:
        notes.add_omission(
            path, "warren reads no single item of a list; write the list in the values"
        )
        return {}
    if value in ("true", "false"):
        value = value == "true"
    for key in reversed(re.split(r"(?<!\\)\.", path)):
        value = {key.replace("\\.", "."): value}
    return value
