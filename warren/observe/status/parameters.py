"""The state of the vhosts' own shovels and upstreams: within a region, or with an external cluster."""

from __future__ import annotations

import re
from collections.abc import Sequence

from warren.clients.rabbitmq import Management
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.names.external import (
    LINK_PREFIX,
    MIGRATION_UPSTREAM,
    OWN_PARAMETERS_KEY,
)
from warren.components.shared.names.link_templates import is_template, name_running_component
from warren.observe.status.links import describe_stray_link

_LONGEST = 200
"""Characters of RabbitMQ's reason that are shown."""

_OF_VHOSTS = ("shovel", "federation-upstream")
"""The components of the parameters of a `VirtualHost` that move messages."""

WRONG_HOST = "the other broker's certificate is for another host name"

_REASONS = {
    "auth_failure": "the other broker refused the login",
    "not_allowed": "the vhost does not exist, or the user may not use it",
    "ACCESS_REFUSED": "the user lacks a permission in the other broker",
    "hostname_check_failed": WRONG_HOST,
    "unknown_ca": "a certificate is from an unknown CA",
    "certificate_expired": "a certificate has expired",
    "tls_alert": "the TLS handshake failed",
    "econnrefused": "the other broker refused the connection",
    "nxdomain": "the other broker's name is not in DNS",
    "unknown_host": "the other broker's name is not in DNS",
    "unreach": "there is no route to the other broker",
    "etimedout": "the other broker does not answer",
    "timeout": "the other broker does not answer",
}
"""By a part of the Erlang term that RabbitMQ reports. `warren_topology_link_states` has the same table."""


def get_declared_parameter(document: JsonMapping, name: str) -> JsonMapping:
    """Returns the value of a global parameter in a region's declared definitions; empty without it."""
    found: Sequence[JsonMapping] = document.get("global_parameters") or ()
    return next((item["value"] for item in found if item["name"] == name), {})


def get_fetching_region(document: JsonMapping) -> str:
    """Returns the region that is declared to fetch from external clusters; "" if none does."""
    return get_declared_parameter(document, OWN_PARAMETERS_KEY).get("primary", "")


def explain_fault(report: JsonMapping | None) -> str:
    """Returns why a shovel or federation link does not run, by RabbitMQ's report of it; "" if it runs."""
    if report is None:
        return "not started"
    state = str(report.get("state") or report.get("status"))
    if state in ("running", "flow"):
        return ""
    why = _translate_reason(
        " ".join(str(report.get("error") or report.get("reason") or "").split())
    )
    return f"{state}: {re.sub(r'://[^/@ ]*@', '://', why)[:_LONGEST]}" if why else state


def _translate_reason(reason: str) -> str:
    """Puts an Erlang term into words, and leaves a sentence as it is."""
    if not re.fullmatch(r"[{\[].*|\w+", reason):
        return reason
    if reply := re.search(r'"[A-Z_]+ - ([^"]+)"', reason):
        return reply[1]
    known = (text for term, text in _REASONS.items() if term in reason)
    return next(known, "the broker's log has the reason")


def list_stopped_links(
    management: Management, document: JsonMapping, *owned: JsonMapping, is_open: bool | None
) -> list[str]:
    """Describes the shovels and upstreams that do not run, or run in a closed region; also a migration's.

    Args:
        owned: the documents of the region's `VirtualHost`s and link objects.
        is_open: whether the region should run those that follow the primary; None if unknown.

    Raises:
        ManagementError: the broker does not answer.
    """
    declared: Sequence[JsonMapping] = [
        *get_declared_parameter(document, OWN_PARAMETERS_KEY).get("declared", ()),
        *(item for item in document.get("parameters") or () if item["name"] == MIGRATION_UPSTREAM),
        *(
            item
            for one in owned
            for item in one.get("parameters", ())
            if item["name"].startswith(LINK_PREFIX)
            or ("vhosts" in one and name_running_component(item["component"]) in _OF_VHOSTS)
        ),
    ]
    declared = [x for x in declared if is_open is not None or not is_template(x["component"])]
    if not declared:
        return []
    shovels = {(x.get("vhost"), x["name"]): x for x in management.get("/api/shovels") or ()}
    links: Sequence[JsonMapping] = management.get("/api/federation-links") or ()
    found: list[str] = []
    for item in declared:
        vhost, name = item["vhost"], item["name"]
        if name_running_component(item["component"]) == "shovel":
            what, reports = "shovel", [shovels.get((vhost, name))]
        else:
            what = "federation from upstream"
            reports = [link for link in links if (link["vhost"], link["upstream"]) == (vhost, name)]
        if not is_open and is_template(item["component"]):
            running = [report for report in reports if report and not explain_fault(report)]
            found += [
                f"{what} {name} in vhost {vhost}: {describe_stray_link(x)}" for x in running[:1]
            ]
        elif why := next(filter(None, map(explain_fault, reports)), ""):
            found.append(f"{what} {name} in vhost {vhost} does not run ({why}): docs/links.md")
    return found
