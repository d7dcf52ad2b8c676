"""Finds the certificates in a stack's state that expire soon, and the Secrets that hold them."""

from __future__ import annotations

import base64
import datetime
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, cast

from warren.plan.state import StateEntry
from warren.project.certificates import parse_certificates
from warren.values import Properties, is_secret, mapping_at, mark_secret, reveal_secrets

_OWN_CERTIFICATE = "warren:certificates:Certificate$tls:index/locallySignedCert:LocallySignedCert::"
"""The part of a URN by which warren's certificates differ from those of the rest of a program."""
_SECRET, _PATCH = "kubernetes:core/v1:Secret", "kubernetes:core/v1:SecretPatch"


def is_renewal_due(type_: str, outputs: Properties) -> bool:
    """Returns whether a certificate has come to its renewal window, and `up` makes a new one."""
    if not type_.endswith((":LocallySignedCert", ":SelfSignedCert")):
        return False
    end = outputs.get("validityEndTime")
    if not isinstance(end, str):
        return False
    early = datetime.timedelta(hours=float(outputs.get("earlyRenewalHours") or 0))
    return datetime.datetime.now(datetime.UTC) >= datetime.datetime.fromisoformat(end) - early


@dataclass(frozen=True)
class Renewal:
    """What a renewal changes in one Kubernetes cluster.

    Attributes:
        provider: the URN of the cluster's provider.
        certificates: the certificates that the Secrets hold, due or not.
        due: those of them that are to be signed again, with the same key.
        secrets: the Secrets with a certificate that is due, or that an interrupted run has renewed in the
            state alone; then the patches of these Secrets.
    """

    provider: str
    certificates: Sequence[StateEntry]
    due: Sequence[StateEntry]
    secrets: Sequence[StateEntry]

    @property
    def cluster(self) -> str:
        """The provider's name, which is the region's unless the program gave its own provider."""
        return self.provider.rpartition("::")[2]


def plan_renewal(entries: Collection[StateEntry], provider: str) -> Renewal:
    """Returns what there is to renew in the cluster of one provider."""
    by_key = {
        _read_public_key(read_pem(entry.outputs)): entry
        for entry in entries
        if _OWN_CERTIFICATE in entry.urn
    }
    by_key.pop(None, None)
    here = [
        item for item in entries if item.provider == provider and item.type in (_SECRET, _PATCH)
    ]
    held: dict[str, StateEntry] = {}
    changed: set[str] = set()
    for secret in here:
        for pem in _list_texts(secret.inputs):
            if (certificate := by_key.get(_read_public_key(pem))) is None:
                continue
            held[certificate.urn] = certificate
            if _is_due(certificate) or secret.intent or pem != read_pem(certificate.outputs):
                changed.add(secret.urn)
    # A provider without `enable_secret_mutable` replaces a Secret, which then needs its patches again.
    places = {_locate(item) for item in here if item.urn in changed and item.type == _SECRET}
    changed |= {item.urn for item in here if _locate(item) in places}
    return Renewal(
        provider,
        list(held.values()),
        [item for item in held.values() if _is_due(item)],
        sorted((item for item in here if item.urn in changed), key=lambda item: item.type),
    )


def read_pem(outputs: Properties) -> str:
    """Returns the certificate among a signed certificate's outputs."""
    return str(reveal_secrets(outputs.get("certPem", "")))


def replace_certificates(inputs: Properties, pems: Iterable[str]) -> Properties:
    """Returns a Secret's inputs with these certificates in place of those that have the same key."""
    by_key = {_read_public_key(pem): pem for pem in pems}
    by_key.pop(None, None)

    def replace(value: Any, *, encoded: bool) -> Any:
        if is_secret(value):
            return mark_secret(replace(value["value"], encoded=encoded))
        if isinstance(value, dict):
            items = cast("Properties", value).items()
            return {key: replace(item, encoded=encoded) for key, item in items}
        pem = by_key.get(_read_public_key(_decode(value) if encoded else str(value)))
        if pem is None:
            return value
        return base64.b64encode(pem.encode()).decode() if encoded else pem

    return {
        key: replace(value, encoded=key == "data") if key in ("data", "stringData") else value
        for key, value in inputs.items()
    }


def _is_due(certificate: StateEntry) -> bool:
    """A short `tls.renew_before` must not leave a certificate that `warren status` warns of."""
    outputs = reveal_secrets(certificate.outputs)
    return is_renewal_due(certificate.type, outputs) or any(
        item.is_ending() for item in parse_certificates(read_pem(outputs))
    )


def _list_texts(inputs: Properties) -> Iterator[str]:
    plain = reveal_secrets(inputs)
    yield from map(str, mapping_at(plain, "stringData").values())
    yield from map(_decode, mapping_at(plain, "data").values())


def _decode(value: object) -> str:
    try:
        return base64.b64decode(str(value)).decode()
    except ValueError:
        return ""


def _read_public_key(text: str) -> bytes | None:
    """Returns the key of a text that is one certificate and nothing else; None for any other text."""
    found = parse_certificates(text) if text.count("-----BEGIN") == 1 else []
    return found[0].public_key if found else None


def _locate(secret: StateEntry) -> tuple[object, object]:
    metadata = mapping_at(reveal_secrets(secret.inputs), "metadata")
    return metadata.get("namespace"), metadata.get("name") or secret.urn
