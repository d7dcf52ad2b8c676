"""Reads certificates (PEM), and says when one is close to its end."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

_PEM = re.compile(r"-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----", re.DOTALL)

_NOTICE = timedelta(days=30)
_NOTICE_FOR_AUTHORITY = timedelta(days=90)
"""Longer, since every client has to trust the next CA first."""

_LAST_PART = 4
"""The notice is at most a quarter of the lifetime: cert-manager renews when a third is left."""


@dataclass(frozen=True)
class CertificateFacts:
    """What a certificate says about itself.

    Attributes:
        subject: the subject, as in RFC 4514.
        public_key: the key (DER), which a renewal keeps.
    """

    subject: str
    public_key: bytes
    not_before: datetime
    not_after: datetime
    is_authority: bool

    def is_ending(self) -> bool:
        """Returns whether it has expired or is about to, so that somebody has to know."""
        notice = _NOTICE_FOR_AUTHORITY if self.is_authority else _NOTICE
        notice = min(notice, (self.not_after - self.not_before) / _LAST_PART)
        return self.not_after - datetime.now(UTC) <= notice


def parse_certificates(text: str) -> list[CertificateFacts]:
    """Returns the certificates in a text. Keys, and blocks that are no valid certificate, are ignored."""
    return [facts for pem in _PEM.findall(text) if (facts := _parse_certificate(pem)) is not None]


def _parse_certificate(pem: str) -> CertificateFacts | None:
    from cryptography import x509
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    try:
        parsed = x509.load_pem_x509_certificate(pem.encode())
        return CertificateFacts(
            parsed.subject.rfc4514_string(),
            parsed.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo),
            parsed.not_valid_before_utc,
            parsed.not_valid_after_utc,
            any(
                isinstance(item.value, x509.BasicConstraints) and item.value.ca
                for item in parsed.extensions
            ),
        )
    except ValueError, UnsupportedAlgorithm, x509.InvalidVersion, x509.DuplicateExtension:
        return None
