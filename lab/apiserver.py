"""Calls a region's API server from inside the region's network namespace, so a cut WAN does not matter.

kubectl would take 0.15 s of CPU time for each call, while all regions start on the same few CPUs.
"""

from __future__ import annotations

import json
import ssl
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import quote

lazy import urllib3

from warren.lab.network import call_in_namespace

PORT = 6443
FIELD_MANAGER = "lab"
"""The field manager of the objects that the lab applies."""

_TIMEOUT_SECONDS = 10


@dataclass(frozen=True)
class ApiServer:
    """A client for one region's API server.

    Attributes:
        namespace: name of the region's network namespace.
        address: the node's IP address.
        pki: the directory with the CA certificate and the administrator's certificate.
    """

    namespace: str
    address: str
    pki: Path

    def is_ready(self) -> bool:
        return self._request("GET", "/readyz") is not None

    def get(self, path: str) -> Mapping[str, Any] | None:
        """Returns the object at a path; None if it does not exist or the server does not answer."""
        body = self._request("GET", path)
        return json.loads(body) if body else None

    def apply(self, objects: Sequence[Mapping[str, Any]]) -> bool:
        """Applies the objects in order by server-side apply, and returns whether all were accepted."""
        return all(
            self._request(
                "PATCH", f"{object_path(item)}?fieldManager={FIELD_MANAGER}&force=true", item
            )
            is not None
            for item in objects
        )

    def _request(
        self, method: str, path: str, body: Mapping[str, Any] | None = None
    ) -> bytes | None:
        try:
            tls = ssl.create_default_context(cafile=self.pki / "ca.crt")
            tls.load_cert_chain(self.pki / "admin.crt", self.pki / "admin.key")
            headers = {"Content-Type": "application/apply-patch+yaml"} if body else {}
            with urllib3.HTTPSConnectionPool(
                self.address, PORT, timeout=_TIMEOUT_SECONDS, retries=False, ssl_context=tls
            ) as pool:
                answer = call_in_namespace(
                    self.namespace, lambda: pool.request(method, path, json=body, headers=headers)
                )
        except OSError, urllib3.exceptions.HTTPError:
            return None
        return answer.data if answer.status in (200, 201) else None


def object_path(item: Mapping[str, Any]) -> str:
    version, meta = item["apiVersion"], item["metadata"]
    kind = item["kind"].lower()
    namespace_path = f"/namespaces/{meta['namespace']}" if "namespace" in meta else ""
    return (
        f"/{'apis' if '/' in version else 'api'}/{version}{namespace_path}"
        f"/{kind}{'es' if kind.endswith('s') else 's'}/{quote(meta['name'])}"
    )
