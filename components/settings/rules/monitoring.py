"""Rules between monitoring and the regions' clouds."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.remote_write import RemoteWrite
from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding
from warren.components.shared.pending import Pending

_EXISTING = "existing"


def validate_remote_write(settings: Settings) -> Iterator[Finding]:
    """Reports servers to which a region can't log in, and a second identity for its Prometheus."""
    servers = settings.monitoring.prometheus.remote_write if settings.monitoring.prometheus else []
    identities: dict[tuple[str, str], str | None] = {}
    urls: set[tuple[str, str]] = set()
    for number, server in enumerate(servers):
        path = ("monitoring", "prometheus", "remote_write", number)
        for name in server.regions:
            if name not in settings.regions:
                regions = ", ".join(settings.regions)
                yield (*path, "regions"), f"'{name}' is not a region; write one of {regions}"
        for name in filter(server.applies_to, settings.regions):
            if (name, server.url) in urls:
                yield (*path, "url"), f"{name} already writes to this server; remove one of the two"
            urls.add((name, server.url))
            if (login := _describe_login(server)) is None:
                continue
            key, cloud, identity = login
            own = settings.regions[name].cloud
            if own not in (cloud, _EXISTING):
                yield (
                    (*path, key),
                    f"needs the workload identity of {cloud}, and {name} has cloud: {own}; list the regions "
                    "that can log in under this server's `regions`",
                )
            elif own == _EXISTING and key == "azuread" and identity is None:
                yield (
                    (*path, key, "data_collection_rule"),
                    f"warren creates no identity for {name}, which has cloud: {own}; write the client_id "
                    "of your own",
                )
            elif isinstance(identity, Pending):
                continue  # compared once it is known
            elif identities.setdefault((name, key), identity) != identity:
                yield (
                    (*path, key),
                    f"the Prometheus of {name} has one identity, and an earlier server names another; write "
                    "the same",
                )


def _describe_login(server: RemoteWrite) -> tuple[str, str, str | None] | None:
    """Returns the key of a login by workload identity, its cloud, and the user's own identity."""
    if server.sigv4 is not None:
        return "sigv4", "aws", server.sigv4.role_arn
    return None if server.azuread is None else ("azuread", "azure", server.azuread.client_id)


def list_monitoring_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings about production that nobody would be alerted of, and about a missing operator."""
    kind = settings.monitoring.kind
    if settings.production and kind == "none":
        yield (
            "monitoring.kind: is none in a production stack, so nobody is alerted of a broker that is down, "
            "a link that has stopped or a certificate that expires; write own or operator, with receivers "
            "(docs/monitoring.md)"
        )
    receivers = settings.monitoring.receivers
    if settings.production and kind == "own" and not any("none" in x.severities for x in receivers):
        yield (
            "monitoring.receivers: has no dead man's switch in a production stack. A lost zone can take a "
            "region's only Prometheus or Alertmanager along, and then no alert tells of that zone; add a "
            "receiver with severities: [none] (docs/monitoring.md)"
        )
    created = [name for name, region in settings.regions.items() if region.cloud != _EXISTING]
    if kind == "operator" and created:
        yield (
            "monitoring.kind: operator needs the Prometheus Operator and its CRDs, which warren does not "
            f"install in the clusters that it creates ({', '.join(created)}). Without them `up` fails: write "
            "own, or deploy with none first and install the operator"
        )
