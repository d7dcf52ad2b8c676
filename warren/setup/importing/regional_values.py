"""Keeps what belongs to the old cluster's network, cloud account or DNS name from going to all regions."""

from __future__ import annotations

import re

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.values import mapping_at

_TAKEN = re.compile(
    r"external-dns\..*/(internal-)?hostname|external-dns\..*/(target|set-identifier)"
    r"|.*/aws-load-balancer-(name|eip-allocations|private-ipv4-addresses|ipv6-addresses)"
    r"|.*/azure-(load-balancer-ipv[46]|pip-name(-ipv6)?|dns-label-name|pls-name|pls-ip-configuration-ip-address)"
    r"|.*/(load-balancer-ip-addresses|loadBalancerIPs|ips)|.*/global-static-ip-name"
)
"""Annotations with a name or address that one Service alone can have."""

_REGIONAL_KEY = re.compile(r".*/.*(subnet|security-group|resource-group|prefix-id|address-pool).*")
_REGIONAL_VALUE = re.compile(r"\barn:aws|\b(subnet|sg|vpc)-[0-9a-f]{8}|/subscriptions/|\bprojects/")

_FILE_SHARE = re.compile(r"azurefile|\b(efs|nfs|smb|cephfs|filestore|rwx)\b")
"""Matches the usual names of storage classes for network file systems."""


def separate_service_annotations(values: JsonObject, notes: Notes) -> None:
    """Leaves out the Service's own names and addresses, and gives its subnets to the primary alone."""
    service = values["broker"]["service"]
    annotations, primary = dict(mapping_at(service, "annotations")), values["dr"]["primary"]
    for key, value in list(annotations.items()):
        if _TAKEN.fullmatch(key):
            del annotations[key]
            notes.add_omission(
                f"service.annotations: {key}",
                "the old Service has this name or address, and a new one would take it from the running "
                "cluster. Each region gets its own: docs/applications.md",
            )
        elif values["dr"].get("standby") and (
            _REGIONAL_KEY.fullmatch(key) or _REGIONAL_VALUE.search(str(value))
        ):
            own = values["regions"][primary].setdefault("broker", {}).setdefault("service", {})
            own.setdefault("annotations", {})[key] = annotations.pop(key)
            notes.add_change(
                ("regions", primary, "broker", "service", "annotations", key),
                f"in {primary} alone, since it names something in the old cluster's network or region",
            )
    if annotations:
        service["annotations"] = annotations
    elif isinstance(service.get("annotations"), dict):
        del service["annotations"]


def note_storage_class(name: str, values: JsonObject, unasked: list[str], notes: Notes) -> None:
    """Notes what the old cluster's storage class means for the regions that got it.

    Args:
        unasked: the regions whose clusters could not be asked for their classes.
    """
    for region, settings in values["regions"].items():
        if not name or mapping_at(settings, "storage_class").get("name") != name:
            continue
        loc = ("regions", region, "storage_class")
        if region in unasked and region != values["dr"]["primary"]:
            notes.add_change(
                loc, f"{name} is the old cluster's class; this region needs one of that name"
            )
        if _FILE_SHARE.search(name):
            notes.add_change(
                loc,
                f"{name} seems to be a network file system; quorum queues need a class of disks",
            )
