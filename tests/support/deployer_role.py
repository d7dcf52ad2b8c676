"""The Role that docs/clusters.md shows, and what it allows."""

from __future__ import annotations

from functools import cache
from typing import Any

import yaml

from tests.support.pages import read_blocks

PAGE = "docs/clusters.md"


@cache
def read_role() -> dict[str, Any]:
    (role,) = (text for text in read_blocks(PAGE, "yaml") if "kind: Role" in text)
    return yaml.safe_load(role)


def list_allowed_verbs(group: str, resource: str) -> set[str]:
    return {
        verb
        for rule in read_role()["rules"]
        if group in rule["apiGroups"] and resource in rule["resources"]
        for verb in rule["verbs"]
    }


def is_request_allowed(method: str, path: str, namespace: str) -> bool:
    """Judges a request of a user who has only the Role, as Kubernetes' RBAC does."""
    head, found, rest = f"{path}/".partition(f"/namespaces/{namespace}/")
    if not found:
        return path in ("/version", "/apis")
    group = head.split("/")[2] if head.startswith("/apis/") else ""
    resource, *name = rest.strip("/").split("/") if rest else ("namespaces", namespace)
    verbs = {"GET": "get" if name else "list", "POST": "create", "PUT": "update"}
    allowed = list_allowed_verbs(group, "/".join([resource, *name[1:]]))
    return verbs.get(method, method.lower()) in allowed
