"""Lets time pass for a certificate: Pulumi's TLS provider counts whole hours, and has no other clock."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization


def age_certificate(pem: str, authority_key: str, left: timedelta) -> dict[str, str]:
    """Signs a certificate again as if it had been made so long ago that only `left` remains.

    Returns the outputs of a `LocallySignedCert` that change with it.
    """
    old = x509.load_pem_x509_certificate(pem.encode())
    end = datetime.now(UTC).replace(microsecond=0) + left
    start = end - (old.not_valid_after_utc - old.not_valid_before_utc)
    builder = x509.CertificateBuilder(
        old.issuer, old.subject, old.public_key(), old.serial_number, start, end, [*old.extensions]
    )
    key: Any = serialization.load_pem_private_key(authority_key.encode(), None)
    aged = builder.sign(key, hashes.SHA256())
    return {
        "certPem": aged.public_bytes(serialization.Encoding.PEM).decode(),
        "validityStartTime": start.isoformat(),
        "validityEndTime": end.isoformat(),
    }
