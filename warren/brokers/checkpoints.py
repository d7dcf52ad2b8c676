"""What an unfinished command notes in a region, so that a run from any machine can continue it."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef

RESTART = "restart"
"""This checkpoint has the UID of each pod from before the restart."""
FORGET = "forget"
"""This checkpoint has the `broker`, and the UID of its old `claim`."""
UPGRADE = "upgrade"
"""This checkpoint has the `image`, and the stack file's earlier `values`."""
STATEFUL_SET = "statefulset"
"""This checkpoint is the StatefulSet with its new claim template."""

DAY = 24 * 3600
_KEY = "checkpoint.json"


@dataclass(frozen=True)
class Checkpoints:
    """The checkpoints of a region, each in a ConfigMap. Methods raise `FAILURES`."""

    cluster: Cluster
    namespace: str

    def read(self, name: str, max_age: float | None = None) -> dict[str, Any] | None:
        """Returns a checkpoint; None if there is none, or it is older than `max_age` seconds."""
        live = self.cluster.get(self._ref(name))
        if live is None:
            return None
        stored = json.loads(live["data"][_KEY])
        is_old = max_age is not None and time.time() - stored["time"] > max_age
        return None if is_old else stored["values"]

    def write(self, name: str, values: Mapping[str, Any]) -> None:
        """Creates or replaces a checkpoint."""
        ref = self._ref(name)
        body = {
            "apiVersion": ref.api_version,
            "kind": ref.kind,
            "metadata": {"name": ref.name, "labels": {"app.kubernetes.io/part-of": "warren"}},
            "data": {_KEY: json.dumps({"time": int(time.time()), "values": values})},
        }
        self.cluster.apply(ref, body)

    def delete(self, name: str) -> None:
        """Deletes a checkpoint, if it exists."""
        self.cluster.delete(self._ref(name))

    def _ref(self, name: str) -> ObjectRef:
        return ObjectRef("v1", "ConfigMap", self.namespace, f"warren-unfinished-{name}")
