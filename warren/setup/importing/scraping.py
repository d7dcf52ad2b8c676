"""Leaves out annotations that point monitoring agents at ports which the brokers do not serve."""

from __future__ import annotations

import re
from typing import Any

from warren.components.settings.models.broker.service import OWN_PORTS
from warren.components.settings.rules.unusable import METRICS_ACCESS, PLAINTEXT_PORTS, POD_ADDRESS
from warren.setup.importing.notes import Notes

_CLOSED_PORTS = {
    str(
        OWN_PORTS["management"]
    ): "broker.service.management_api is true, and the agent's namespace has "
    'the label warren/client: "true"',
    str(OWN_PORTS["metrics"]): 'the agent\'s namespace has the label warren/metrics: "true"',
}
"""What opens each port to a monitoring agent."""

_SCRAPE_KEY_SUFFIX = re.compile(
    r"(?<=[./])(instances|check_names|init_configs|scrape|port|path|scheme|hosts|module|metricsets|period)$"
)
"""Annotations that differ in this suffix alone configure one check."""


def drop_unserved_targets(given: Any, path: str, notes: Notes) -> Any:
    """Returns annotations without those of checks at such a port; `path` is theirs in the imported file."""
    if not isinstance(given, dict):
        return given
    ports = {
        _SCRAPE_KEY_SUFFIX.sub("", key): port
        for key, value in given.items()
        if (port := _find_unserved_port(key, str(value)))
    }
    remaining: dict[str, Any] = {}
    for key, value in given.items():
        if port := ports.get(_SCRAPE_KEY_SUFFIX.sub("", key)):
            notes.add_omission(
                f"{path}: {key}",
                f"brokers do not serve port {port}. {METRICS_ACCESS}; see also warren:monitoring in "
                "docs/monitoring.md",
            )
        else:
            remaining[key] = value
            for port in sorted(_CLOSED_PORTS.keys() & POD_ADDRESS.findall(str(value))):
                notes.add_change(
                    (
                        "broker",
                        "service" if path.startswith("service") else "pods",
                        "annotations",
                        key,
                    ),
                    f"network policies refuse this check of port {port} until {_CLOSED_PORTS[port]}. The "
                    "check also needs the stack's CA, and one of the stack's users",
                )
    return remaining


def _find_unserved_port(key: str, value: str) -> str | None:
    if key.lower().endswith(("port", "portnumber")) and value in PLAINTEXT_PORTS:
        return value
    return next(
        (port for port in POD_ADDRESS.findall(value) if int(port) not in OWN_PORTS.values()), None
    )
