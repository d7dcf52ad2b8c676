"""The support bundle: findings, objects, logs and the brokers' state in one archive, without secrets."""

from __future__ import annotations

import io
import json
import platform
import re
import tarfile
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from importlib.metadata import version
from typing import Any

from warren.clients import agent
from warren.clients.objects import pluralize_kind
from warren.clients.pods import read_log
from warren.clients.stack.region import ACCESS_ERRORS, explain_failure
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import StackOutputs
from warren.observe.health.findings import Health
from warren.observe.health.redaction import Redactor, extract_secrets
from warren.observe.health.survey import HealthSurvey
from warren.project.progress import Progress

_INSTANCE = "app.kubernetes.io/instance"

LOG_LINES = 2000
"""The last ones of each container."""

_PAGE = "page=1&page_size=500"
_OF_CLUSTER = {
    "overview": "overview",
    "definitions": "definitions",
    "feature-flags": "feature-flags",
    "queues": f"queues?{_PAGE}&sort=messages&sort_reverse=true",
    "connections": f"connections?{_PAGE}",
    "shovels": "shovels",
    "federation-links": "federation-links",
}
_COLOURS = re.compile(r"\x1b\[[0-9;]*m")


@dataclass
class _RegionFiles:
    """One region's files by name, before redaction, and what could not be read."""

    files: dict[str, Any] = field(default_factory=dict[str, Any])
    secrets: list[str] = field(default_factory=list[str])
    missing: list[str] = field(default_factory=list[str])


def build_bundle(
    outputs: StackOutputs[str],
    health: Health,
    surveys: Sequence[HealthSurvey],
    status: JsonMapping,
    progress: Progress,
) -> bytes:
    """Returns the archive (tar.gz). It is made in memory, so nothing reaches a disk before it is redacted.

    Args:
        surveys: the surveys that produced the findings.
        status: what `warren status --json` prints.
        progress: is told what is left out.
    """
    with ThreadPoolExecutor() as pool:
        regions = list(pool.map(_collect_region, surveys))
    passwords = [
        text for users in (outputs.users, *outputs.operators.values()) for text in users.values()
    ]
    redactor = Redactor([*passwords, *(text for region in regions for text in region.secrets)])
    missing = [text for region in regions for text in region.missing]
    for text in missing:
        progress(f"not in the bundle: {redactor.redact_text(text)}")
    about = {"warren": version("warren"), "python": platform.python_version(), "missing": missing}
    files = {
        "about.json": about,
        "health.txt": f"{health}\n",
        "health.json": health.to_json(),
        "status.json": status,
    }
    for region in regions:
        files |= region.files
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, content in files.items():
            clean = redactor.redact_document(content)
            data = (clean if isinstance(clean, str) else json.dumps(clean, indent=1)).encode()
            entry = tarfile.TarInfo(f"warren-support/{name}")
            entry.size, entry.mtime = len(data), int(time.time())
            archive.addfile(entry, io.BytesIO(data))
    return packed.getvalue()


def _collect_region(survey: HealthSurvey) -> _RegionFiles:
    if not survey.reachable:
        return _RegionFiles(missing=[f"{survey.name}, whose Kubernetes API does not answer"])
    try:
        secrets = survey.list_objects("v1", "Secret")
    except ACCESS_ERRORS as error:
        text = (
            f"{survey.name}, whose Secrets must be read to remove them from its files: "
            f"{explain_failure(error)}"
        )
        return _RegionFiles(missing=[text])
    data = {item["metadata"]["name"]: item.get("data") or {} for item in secrets}
    found = _RegionFiles(
        secrets=[text for entries in data.values() for text in extract_secrets(entries)]
    )
    own = [secret["metadata"]["name"] for secret in _select_own(survey, secrets)]
    names = [f"{name}/{key}" for name in own for key in data[name]]
    found.files[f"{survey.name}/kubernetes/secret-names.json"] = names
    for name, read in (
        *_list_kubernetes_sources(survey),
        *_list_broker_sources(survey),
        *_list_log_sources(survey),
    ):
        try:
            found.files[f"{survey.name}/{name}"] = read()
        except ACCESS_ERRORS as error:
            found.missing.append(f"{survey.name}/{name}: {explain_failure(error)}")
    return found


Sources = Iterator[tuple[str, Callable[[], Any]]]


def _select_own(survey: HealthSurvey, items: Sequence[JsonMapping]) -> list[JsonMapping]:
    """Leaves out the objects that other teams have in the region's namespace."""
    return [
        item
        for item in items
        if "namespace" not in item["metadata"]
        or item["metadata"].get("labels", {}).get(_INSTANCE) == survey.cluster_name
    ]


def _list_own_events(survey: HealthSurvey) -> list[JsonMapping]:
    own = {
        (kind, item["metadata"]["name"])
        for kind, items in survey.objects.items()
        for item in _select_own(survey, items)
    }
    return [
        event
        for event in survey.list_objects("v1", "Event")
        if (event["involvedObject"].get("kind"), event["involvedObject"].get("name")) in own
    ]


def _list_kubernetes_sources(survey: HealthSurvey) -> Sources:
    for kind, items in survey.objects.items():
        # The other ConfigMaps hold warren's programs and dashboards.
        kept = [
            item
            for item in _select_own(survey, items)
            if kind != "ConfigMap" or item["metadata"]["name"] == "rabbitmq-config"
        ]
        yield f"kubernetes/{pluralize_kind(kind)}.json", partial(_trim_metadata, kept)
    yield "kubernetes/events.json", lambda: _trim_metadata(_list_own_events(survey))
    yield (
        "kubernetes/networkpolicies.json",
        lambda: _trim_metadata(
            _select_own(survey, survey.list_objects("networking.k8s.io/v1", "NetworkPolicy"))
        ),
    )
    yield "kubernetes/version.json", lambda: survey.cluster.request("GET", "/version")


def _trim_metadata(items: Sequence[JsonMapping]) -> Sequence[JsonMapping]:
    """Takes out the metadata that only repeats an object."""
    for metadata in (item["metadata"] for item in items):
        metadata.pop("managedFields", None)
        metadata.get("annotations", {}).pop(
            "kubectl.kubernetes.io/last-applied-configuration", None
        )
    return items


def _list_broker_sources(survey: HealthSurvey) -> Sources:
    def get(pod: str, path: str) -> Any:
        with survey.management(pod) as api:
            return api.get(f"/api/{path}")

    pods = sorted(survey.answers)
    for pod in pods:
        yield f"rabbitmq/nodes-seen-by-{pod}.json", partial(get, pod, "nodes")
    if pods:
        for name, path in _OF_CLUSTER.items():
            yield f"rabbitmq/{name}.json", partial(get, pods[0], path)
        yield "rabbitmq/checks.json", lambda: survey.answers
        yield (
            "agent.json",
            lambda: agent.fetch_state(survey.cluster, survey.namespace, pods, survey.login),
        )


def _list_log_sources(survey: HealthSurvey) -> Sources:
    def log(pod: str, **options: str) -> str:
        text = read_log(survey.cluster, survey.namespace, pod, tailLines=LOG_LINES, **options)
        return _COLOURS.sub("", text)

    for item in _select_own(survey, survey.objects.get("Pod", ())):
        pod, status = item["metadata"]["name"], item["status"]
        for container in (
            *status.get("initContainerStatuses", ()),
            *status.get("containerStatuses", ()),
        ):
            name = f"logs/{pod}.{container['name']}"
            read = partial(log, pod, container=container["name"])
            if "waiting" not in container["state"]:
                yield f"{name}.log", read
            if container.get("lastState"):
                yield f"{name}.previous.log", partial(read, previous="true")
