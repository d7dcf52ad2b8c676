"""When the certificates of a region end, by the Secrets and ConfigMaps that its pods mount."""

from __future__ import annotations

import base64
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME
from warren.project.certificates import parse_certificates
from warren.project.suggestions import get_wording, name_setting, suggest_command
from warren.values import mapping_at, value_at

_LINKS = "rabbitmq-links"

_RENEW = "renew"
_REPLACE_CA = 'a CA is replaced, not renewed: see "Replace a CA" in docs/maintenance.md'


@dataclass(frozen=True)
class CertificateStatus:
    """A certificate; of a file with several, the one that ends first.

    Attributes:
        name: its purpose, such as "server" or "link east.west.1".
        not_after: its end (RFC 3339).
        problem: what to know and to do, if it has expired or is about to; "" otherwise.
    """

    name: str
    subject: str
    not_after: str
    problem: str


@dataclass(frozen=True)
class _File:
    """An entry of a Secret or ConfigMap that may hold certificates."""

    name: str
    kind: str
    owner: str
    key: str
    remedy: str


_FILES = (
    _File("server", "Secret", "rabbitmq-tls", "tls.crt", _RENEW),
    _File("authority", "Secret", "rabbitmq-tls", "ca.crt", _REPLACE_CA),
    _File("nodes", "Secret", "rabbitmq-distribution", "tls.crt", _RENEW),
    _File("nodes' authority", "Secret", "rabbitmq-distribution", "ca.crt", _REPLACE_CA),
    _File("prometheus", "Secret", "warren-prometheus-tls", "tls.crt", _RENEW),
    _File("alertmanager", "Secret", "warren-alertmanager-tls", "tls.crt", _RENEW),
    _File(
        "backup authority",
        "ConfigMap",
        BACKUP_OBJECT_NAME,
        "storage-ca.pem",
        "replace it in the `ca` of the backup's storage, and deploy the stack",
    ),
)

_USERS_VOLUMES = {
    "applications-tls": ("applications", "tls.crt"),
    "client-ca": ("clients' authority", "ca.crt"),
}
"""The brokers' volumes of Secrets that warren does not write: the certificate's name, and its file."""


def fetch_certificates(
    cluster: Cluster, namespace: str, brokers: Mapping[str, Any]
) -> tuple[list[CertificateStatus], list[str]]:
    """Returns a region's certificates, and the objects that could not be read, each with the reason.

    Args:
        brokers: the brokers' StatefulSet.
    """
    authentication_ca = _File(
        "authentication authority",
        "ConfigMap",
        "rabbitmq-config",
        "authentication-ca.crt",
        f"replace it in {name_setting('broker.authentication.ca')}, and deploy the stack",
    )
    files = [*_FILES, authentication_ca, *_list_users_files(brokers)]
    owners = sorted({("Secret", _LINKS), *((item.kind, item.owner) for item in files)})
    unread: list[str] = []

    def read_data(owner: tuple[str, str]) -> Mapping[str, str]:
        kind, name = owner
        try:
            return mapping_at(cluster.get(ObjectRef("v1", kind, namespace, name)), "data")
        except ApiError as error:
            unread.append(f"{kind} {name} (HTTP {error.status})")
        except OSError:
            unread.append(f"{kind} {name} (no answer)")
        return {}

    with ThreadPoolExecutor(len(owners)) as pool:
        data = dict(zip(owners, pool.map(read_data, owners), strict=True))
    files += _list_link_files(sorted(data["Secret", _LINKS]))
    found = (_assess_file(item, data[item.kind, item.owner].get(item.key, "")) for item in files)
    return [item for item in found if item is not None], sorted(unread)


def _list_users_files(brokers: Mapping[str, Any]) -> Iterator[_File]:
    for volume in value_at(brokers, "spec", "template", "spec", "volumes") or ():
        if volume.get("name") in _USERS_VOLUMES and "secret" in volume:
            name, path = _USERS_VOLUMES[volume["name"]]
            secret = volume["secret"]["secretName"]
            keys = {item["path"]: item["key"] for item in volume["secret"].get("items") or ()}
            yield _File(
                name, "Secret", secret, keys.get(path, path), f"replace it in Secret {secret}"
            )


def _list_link_files(keys: Sequence[str]) -> Iterator[_File]:
    for key in keys:
        cluster = key.removeprefix("external.").removesuffix(".pem").removesuffix(".client")
        if key.endswith(".crt") and key != "ca.crt":
            yield _File(f"link {key.removesuffix('.crt')}", "Secret", _LINKS, key, _RENEW)
        elif key.endswith(".client.pem") and key != "external.client.pem":
            place = f"the secret warren:external-{cluster}.pem"
            if get_wording().declared_by:
                place = "its entry of external_certificates"
            remedy = f"replace {place}, and deploy the stack"
            yield _File(f"external {cluster}", "Secret", _LINKS, key, remedy)
        elif key.endswith(".pem"):
            remedy = f"replace it in external.{cluster}.ca, and deploy the stack"
            yield _File(f"external {cluster} authority", "Secret", _LINKS, key, remedy)


def _assess_file(file: _File, content: str) -> CertificateStatus | None:
    text = base64.b64decode(content).decode(errors="replace") if file.kind == "Secret" else content
    certificates = sorted(parse_certificates(text), key=lambda item: item.not_after)
    if not certificates:
        return None
    ending = next((item for item in certificates if item.is_ending()), None)
    first, problem = ending or certificates[0], ""
    if ending is not None:
        verb = "expired" if ending.not_after <= datetime.now(UTC) else "expires"
        remedy = f"run {suggest_command('warren renew')}" if file.remedy == _RENEW else file.remedy
        subject = f" ({ending.subject})" if len(certificates) > 1 else ""
        problem = (
            f"certificate `{file.name}`{subject} {verb} on {ending.not_after:%Y-%m-%d at %H:%M} UTC: "
            f"{remedy}"
        )
    return CertificateStatus(file.name, first.subject, first.not_after.isoformat(), problem)
