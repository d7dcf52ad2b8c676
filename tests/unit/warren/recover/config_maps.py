"""A Kubernetes API that knows ConfigMaps and their versions, and nothing else."""

from __future__ import annotations

import copy
from collections.abc import Callable
from typing import Any

from warren.clients.kubernetes import ApiError
from warren.clients.objects import ObjectRef


class ConfigMaps:
    """In the place of `Cluster`.

    Attributes:
        found: by name.
        before_write: is called before each write, as somebody else who writes meanwhile.
    """

    def __init__(self) -> None:
        self.found: dict[str, dict[str, Any]] = {}
        self.before_write: Callable[[], None] = lambda: None
        self.writes = 0

    def get(self, ref: ObjectRef) -> dict[str, Any] | None:
        return copy.deepcopy(self.found.get(ref.name))

    def request(self, method: str, path: str, body: dict[str, Any]) -> dict[str, Any]:
        assert path.startswith("/api/v1/namespaces/rabbitmq/configmaps")
        self.before_write()
        name = body["metadata"]["name"]
        there = self.found.get(name)
        if method == "POST" and there is not None:
            raise ApiError(409, "AlreadyExists", "it is there")
        if method == "PUT":
            assert path.endswith(f"/{name}")
            version = body["metadata"].get("resourceVersion")
            if there is None or version != there["metadata"]["resourceVersion"]:
                raise ApiError(409, "Conflict", "it was changed")
        self.writes += 1
        kept = copy.deepcopy(body)
        kept["metadata"]["resourceVersion"] = str(self.writes)
        self.found[name] = kept
        return kept
