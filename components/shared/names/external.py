"""Names in the brokers that the program and the command share for external clusters. Imports nothing."""

from __future__ import annotations

from urllib.parse import quote

OWN_PARAMETERS_KEY = "warren_parameters"
"""Global parameter with a region's own shovels and upstreams: `{"primary": the region that fetches from
external clusters until the next `up`, or "", "declared": [{"vhost", "component", "name"}]}`."""

LINK_PREFIX = "warren.external."
"""Begins the name of a link object's shovel or upstream with an `ExternalBroker`."""

CERTIFICATE_SUFFIX = ".pem"
"""Ends the key of the stack's secret with a client certificate: `warren:external-<name>.pem`."""

MIGRATION_KEY = "warren_migration"
"""Global parameter with the old cluster of a migration: `{"from", "management", "ca"}`, and
`"primaries"`, the regions that can become primary, if its shovels follow the primary."""

MIGRATION_UPSTREAM = "warren.migration"
"""The name of a migration's upstream, upstream set and consumers, and the prefix of its other names."""

SHOVEL_USER = "link-shovels"
"""The user of shovels that must stop when their region closes. It is fenced, and has no password: only
connections within the broker can use it."""


def fenced_local_uri(vhost: str) -> str:
    """Returns the URI of the local node, for a shovel that a closed region refuses."""
    return f"amqp://{SHOVEL_USER}@/{quote(vhost, safe='')}"
