"""Kubeconfigs of the clusters that warren creates. Each has one context, and gets its token on demand.

They contain no credentials, so they don't expire. They are still secret in the state, because of their
addresses.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence


def render_kubeconfig(
    *,
    context: str,
    server: str,
    certificate_authority: str,
    command: str,
    arguments: Sequence[str],
    environment: Mapping[str, str] | None = None,
    needs_cluster_info: bool = False,
) -> str:
    """Returns a kubeconfig (JSON is YAML) that gets its token from `command`.

    Args:
        context: name of the only context.
        server: URL of the API.
        certificate_authority: the API's CA, base64 as the clouds give it.
        command: the cloud's exec plugin, found on PATH.
        arguments: its arguments; no secret among them.
        environment: variables that it gets besides the caller's; no secret among them.
        needs_cluster_info: whether the plugin needs the cluster's address and CA.
    """
    variables = [{"name": name, "value": value} for name, value in (environment or {}).items()]
    return json.dumps(
        {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": context,
            "clusters": [
                {
                    "name": context,
                    "cluster": {
                        "server": server,
                        "certificate-authority-data": certificate_authority,
                    },
                }
            ],
            "contexts": [{"name": context, "context": {"cluster": context, "user": context}}],
            "users": [
                {
                    "name": context,
                    "user": {
                        "exec": {
                            "apiVersion": "client.authentication.k8s.io/v1beta1",
                            "command": command,
                            "args": list(arguments),
                            **({"env": variables} if variables else {}),
                            "interactiveMode": "IfAvailable",
                            "provideClusterInfo": needs_cluster_info,
                        }
                    },
                }
            ],
        }
    )
