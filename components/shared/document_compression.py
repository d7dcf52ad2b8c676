"""Packs a region's definitions for a Secret, and its agent configuration for a ConfigMap.

A document of up to a MiB stays as it is, so that people and tools can read it. A larger one is compressed.
"""

from __future__ import annotations

import base64
import gzip

MAX_OBJECT_BYTES = 2**20
"""Maximum size of a Secret in bytes (Kubernetes, `MaxSecretSize` of k8s.io/api/core/v1), and of a ConfigMap
(`ValidateConfigMap` holds it to the same)."""

MAX_AGENT_CONFIGURATION_BYTES = 8 * 2**20
"""Bytes before packing that an agent's memory limit allows (`components/roles/agent/container.py`)."""

_SYSTEM_OFFSET, _UNIX = 9, 3
"""The field OS of a gzip header, and its value for Unix (RFC 1952, 2.3.1)."""


def pack_document(document: str) -> str:
    """Returns the document (JSON), or its gzip in base64 if it is too large for a Secret."""
    data = document.encode()
    if len(data) <= MAX_OBJECT_BYTES:
        return document
    return compress_to_text(data)


def compress_to_text(data: bytes) -> str:
    """Returns gzip in base64. Other bytes for the same data would show as a change of each deployed copy."""
    # Python's defaults for the level, the time and the operating system differ between its versions.
    packed = bytearray(gzip.compress(data, compresslevel=9, mtime=0))
    packed[_SYSTEM_OFFSET] = _UNIX
    return base64.b64encode(packed).decode()


def unpacked(text: str) -> str:
    """Returns the document in a Secret, whichever way it was packed."""
    if text.lstrip()[:1] in ("{", ""):
        return text
    return gzip.decompress(base64.b64decode(text)).decode()
