"""The content of Secrets whose keys may change."""

from __future__ import annotations

import base64
from collections.abc import Mapping

import pulumi


def encode_secret_data(values: Mapping[str, pulumi.Input[str]]) -> dict[str, pulumi.Output[str]]:
    """Encodes strings in base64, for a Secret's `data`.

    With `string_data`, removed keys would stay in the cluster: the API server copies it into `data`, and an
    apply does not remove them there (kubernetes/kubernetes#108008). That would keep leaked keys and removed
    receivers.
    """
    return {
        key: pulumi.Output.from_input(value).apply(_encode_base64) for key, value in values.items()
    }


def _encode_base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()
