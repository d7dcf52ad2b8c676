"""Reads the stack's state by `pulumi stack export`, which has what the engine does not tell a program."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Mapping
from typing import Any

import pulumi

from warren.components.shared.sdk_internals import SIGNATURE_KEY


class ExportError(pulumi.RunError):
    """`pulumi stack export` has failed. The text is the reason."""


def export_deployment(stack: str, seconds: int, *, with_secrets: bool) -> Mapping[str, Any]:
    """Returns the key `deployment` of the export.

    Raises:
        ExportError: the command failed, or did not end in time.
    """
    secrets = ["--show-secrets"] if with_secrets else []
    command = ["pulumi", "stack", "export", *secrets, "--non-interactive", "--stack", stack]
    try:
        done = subprocess.run(
            command, capture_output=True, encoding="utf-8", check=True, timeout=seconds
        )
        return json.loads(done.stdout, object_hook=_reveal_secret).get("deployment") or {}
    except subprocess.TimeoutExpired:
        raise ExportError(f"the export has not ended within {seconds} s") from None
    except OSError as error:
        raise ExportError(f"pulumi: {error.strerror}") from None
    except subprocess.CalledProcessError as error:
        raise ExportError(error.stderr.strip()) from None
    except ValueError:
        raise ExportError("the export is no JSON") from None


def _reveal_secret(item: dict[str, Any]) -> Any:
    """Replaces a secret of an exported state, which holds JSON text, by its value."""
    if "plaintext" in item and SIGNATURE_KEY in item:
        return json.loads(item["plaintext"], object_hook=_reveal_secret)
    return item
