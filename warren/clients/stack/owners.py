"""Reads what `VirtualHost`s and link objects have declared in a region (`components/topology/owned.py`)."""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Sequence
from dataclasses import dataclass
from urllib.parse import quote

from warren.clients.kubernetes import Cluster
from warren.components.shared.document_compression import unpacked
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import LinkOutputs, OutputsError, parse_link_outputs

_SELECTOR = "app.kubernetes.io/name=rabbitmq,app.kubernetes.io/component=topology"


@dataclass(frozen=True)
class Owner:
    """A vhost or a link object, in one region.

    Attributes:
        id: project, stack, kind and name, with slashes.
        document: its RabbitMQ definitions.
        shared: those of them that other owners may declare too, as a document.
        links: the links of a link object. Both of a link's regions have the link.
        secret: the name of the Secret with the document, which its Job mounts.
    """

    id: str
    document: JsonMapping
    shared: JsonMapping
    links: Sequence[LinkOutputs]
    secret: str = ""


def read_owners(cluster: Cluster, namespace: str) -> list[Owner]:
    """Reads the owners' Secrets.

    Raises:
        ApiError: access was denied.
        OSError: the API server does not answer.
    """
    path = f"/api/v1/namespaces/{namespace}/secrets?labelSelector={quote(_SELECTOR, safe='')}"
    owners = map(_parse_owner, cluster.request("GET", path).get("items") or ())
    # A failover may have applied an owner's document again, with more users.
    ordered = sorted(
        filter(None, owners), key=lambda owner: (owner.id, len(owner.document.get("users", ())))
    )
    return list({owner.id: owner for owner in ordered}.values())


def _parse_owner(secret: JsonMapping) -> Owner | None:
    """Returns None for another Secret with these labels, such as the cluster's own definitions."""
    try:
        text = base64.b64decode(secret["data"]["definitions.json"]).decode()
        document = json.loads(unpacked(text))
        owner = document.pop("owner")
        links = [parse_link_outputs(link, "owner.links") for link in owner.get("links", ())]
        return Owner(
            owner["id"], document, owner.get("shared", {}), links, secret["metadata"]["name"]
        )
    except KeyError, ValueError, OSError, EOFError, zlib.error, OutputsError:
        return None
