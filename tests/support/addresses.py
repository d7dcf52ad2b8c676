"""A cluster at an address of the test's choice."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

import yaml

from warren.clients import kubernetes as module
from warren.clients import rabbitmq as management
from warren.clients.kubernetes import Cluster as ApiCluster
from warren.clients.reasons import UnansweredError as Unanswered
from warren.errors import WarrenError as Failure

__all__ = ["HERE", "ApiCluster", "Failure", "Unanswered", "make_cluster", "management", "module"]

HERE = "127.0.0.1"


def make_cluster(
    url: str, *, ca: str = "", user: dict[str, Any] | None = None, **more: str
) -> ApiCluster:
    """The cluster of a kubeconfig that names the address, a CA (PEM), how to log in, and more keys."""
    server: dict[str, Any] = {"server": url, **more}
    if ca:
        server["certificate-authority-data"] = base64.b64encode(ca.encode()).decode()
    content = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "c", "cluster": server}],
        "users": [{"name": "u", "user": user or {}}],
        "contexts": [{"name": "test", "context": {"cluster": "c", "user": "u"}}],
    }
    return ApiCluster(yaml.safe_dump(content), "test", Path())
