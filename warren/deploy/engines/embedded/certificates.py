"""`tls:*`: keys and certificates. Same inputs and outputs as pulumi-tls, made by `cryptography`."""

from __future__ import annotations

import datetime
import ipaddress
from typing import TYPE_CHECKING, Any

from warren.errors import WarrenError
from warren.values import Properties, mark_secret, reveal_secrets

if TYPE_CHECKING:
    from cryptography import x509

# `cryptography` is imported where it is used: most runs make no certificate.


def create_resource(type_: str, inputs: Properties) -> tuple[str, Properties]:
    """Creates a key, a certificate request or a certificate, and returns its ID and outputs.

    Raises:
        WarrenError: the type is not known here.
    """
    given = reveal_secrets(inputs)
    kind = type_.rpartition(":")[2]
    if kind == "PrivateKey":
        return _create_private_key(given)
    if kind == "CertRequest":
        return _create_certificate_request(given)
    if kind == "SelfSignedCert":
        return _create_self_signed_certificate(given)
    if kind == "LocallySignedCert":
        return _create_locally_signed_certificate(given)
    raise WarrenError(
        f"The embedded engine does not support {type_}.",
        "Install the pulumi CLI and use --engine pulumi.",
    )


def _create_private_key(given: Properties) -> tuple[str, Properties]:
    from cryptography.hazmat.primitives import serialization as form
    from cryptography.hazmat.primitives.asymmetric import ec

    asked = {key: value for key, value in given.items() if value is not None}
    if asked != {"algorithm": "ECDSA", "ecdsaCurve": "P256"}:
        description = ", ".join(f"{key} {value}" for key, value in sorted(asked.items()))
        raise WarrenError(
            f"The embedded engine cannot create a key with {description}.",
            "Use algorithm ECDSA and ecdsaCurve P256, or install the pulumi CLI and use --engine pulumi.",
        )
    key = ec.generate_private_key(ec.SECP256R1())
    public = key.public_key()
    plain = form.NoEncryption()

    def pem(layout: form.PrivateFormat) -> str:
        return key.private_bytes(form.Encoding.PEM, layout, plain).decode()

    public_pem = public.public_bytes(
        form.Encoding.PEM, form.PublicFormat.SubjectPublicKeyInfo
    ).decode()
    openssh = public.public_bytes(form.Encoding.OpenSSH, form.PublicFormat.OpenSSH).decode()
    return _sha1_id(public_pem), {
        **given,
        "privateKeyPem": mark_secret(pem(form.PrivateFormat.TraditionalOpenSSL)),
        "privateKeyPemPkcs8": mark_secret(pem(form.PrivateFormat.PKCS8)),
        "privateKeyOpenssh": mark_secret(pem(form.PrivateFormat.OpenSSH)),
        "publicKeyPem": public_pem,
        "publicKeyOpenssh": f"{openssh}\n",
    }


def _create_certificate_request(given: Properties) -> tuple[str, Properties]:
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization

    key: Any = serialization.load_pem_private_key(given["privateKeyPem"].encode(), None)
    builder = x509.CertificateSigningRequestBuilder().subject_name(_subject(given))
    alternatives = _alternative_names(given)
    if alternatives:
        builder = builder.add_extension(x509.SubjectAlternativeName(alternatives), critical=False)
    request = builder.sign(key, hashes.SHA256())
    pem = request.public_bytes(serialization.Encoding.PEM).decode()
    return _sha1_id(pem), {
        **given,
        "privateKeyPem": mark_secret(given["privateKeyPem"]),
        "certRequestPem": pem,
    }


def _create_self_signed_certificate(given: Properties) -> tuple[str, Properties]:
    from cryptography import x509
    from cryptography.hazmat.primitives import serialization

    key: Any = serialization.load_pem_private_key(given["privateKeyPem"].encode(), None)
    subject = _subject(given)
    builder = _certificate_builder(given, subject, subject, key.public_key(), key.public_key())
    alternatives = _alternative_names(given)
    if alternatives:
        builder = builder.add_extension(x509.SubjectAlternativeName(alternatives), critical=False)
    return _sign_certificate(
        given, builder, key, {"privateKeyPem": mark_secret(given["privateKeyPem"])}
    )


def _create_locally_signed_certificate(given: Properties) -> tuple[str, Properties]:
    from cryptography import x509
    from cryptography.hazmat.primitives import serialization

    request = x509.load_pem_x509_csr(given["certRequestPem"].encode())
    authority = x509.load_pem_x509_certificate(given["caCertPem"].encode())
    key: Any = serialization.load_pem_private_key(given["caPrivateKeyPem"].encode(), None)
    builder = _certificate_builder(
        given, request.subject, authority.subject, request.public_key(), authority.public_key()
    )
    for extension in request.extensions:
        if isinstance(extension.value, x509.SubjectAlternativeName):
            builder = builder.add_extension(extension.value, critical=extension.critical)
    return _sign_certificate(
        given, builder, key, {"caPrivateKeyPem": mark_secret(given["caPrivateKeyPem"])}
    )


def _sign_certificate(
    given: Properties, builder: x509.CertificateBuilder, key: Any, secret_outputs: Properties
) -> tuple[str, Properties]:
    from cryptography.hazmat.primitives import hashes, serialization

    certificate = builder.sign(key, hashes.SHA256())
    return str(certificate.serial_number), {
        **given,
        **secret_outputs,
        "certPem": certificate.public_bytes(serialization.Encoding.PEM).decode(),
        "validityStartTime": certificate.not_valid_before_utc.isoformat(),
        "validityEndTime": certificate.not_valid_after_utc.isoformat(),
        "readyForRenewal": False,
    }


_KEY_USAGES = {
    "digital_signature": "digital_signature",
    "content_commitment": "content_commitment",
    "key_encipherment": "key_encipherment",
    "data_encipherment": "data_encipherment",
    "key_agreement": "key_agreement",
    "cert_signing": "key_cert_sign",
    "crl_signing": "crl_sign",
}
_EXTENDED_KEY_USAGES = {"server_auth": "SERVER_AUTH", "client_auth": "CLIENT_AUTH"}


def _certificate_builder(
    given: Properties,
    subject: x509.Name,
    issuer: x509.Name,
    public_key: Any,
    issuer_key: Any,
) -> x509.CertificateBuilder:
    from cryptography import x509
    from cryptography.x509.oid import ExtendedKeyUsageOID

    now = datetime.datetime.now(datetime.UTC).replace(microsecond=0)
    uses = set(given.get("allowedUses", []))
    unknown = uses - _KEY_USAGES.keys() - _EXTENDED_KEY_USAGES.keys()
    if unknown:
        raise WarrenError(
            f"The embedded engine does not support the certificate use '{min(unknown)}'.",
            "Install the pulumi CLI and use --engine pulumi.",
        )
    flags = dict.fromkeys([*_KEY_USAGES.values(), "encipher_only", "decipher_only"], False)
    flags |= {_KEY_USAGES[use]: True for use in uses if use in _KEY_USAGES}
    authority = bool(given.get("isCaCertificate"))
    builder = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(public_key)
        .serial_number(x509.random_serial_number())
        # A minute for clocks of other machines that are behind.
        .not_valid_before(now - datetime.timedelta(minutes=1))
        .not_valid_after(now + datetime.timedelta(hours=int(given["validityPeriodHours"])))
        .add_extension(x509.BasicConstraints(ca=authority, path_length=None), critical=True)
        .add_extension(x509.KeyUsage(**flags), critical=True)
        .add_extension(
            x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key), critical=False
        )
    )
    extended = [
        getattr(ExtendedKeyUsageOID, _EXTENDED_KEY_USAGES[use])
        for use in uses
        if use in _EXTENDED_KEY_USAGES
    ]
    if extended:
        builder = builder.add_extension(x509.ExtendedKeyUsage(extended), critical=False)
    if given.get("setSubjectKeyId") or authority:
        identifier = x509.SubjectKeyIdentifier.from_public_key(public_key)
        builder = builder.add_extension(identifier, critical=False)
    return builder


def _subject(given: Properties) -> x509.Name:
    from cryptography import x509
    from cryptography.x509.oid import NameOID

    fields = {
        "commonName": NameOID.COMMON_NAME,
        "organization": NameOID.ORGANIZATION_NAME,
        "organizationalUnit": NameOID.ORGANIZATIONAL_UNIT_NAME,
        "country": NameOID.COUNTRY_NAME,
        "province": NameOID.STATE_OR_PROVINCE_NAME,
        "locality": NameOID.LOCALITY_NAME,
    }
    values = given.get("subject") or {}
    return x509.Name(
        [x509.NameAttribute(oid, values[key]) for key, oid in fields.items() if values.get(key)]
    )


def _alternative_names(given: Properties) -> list[x509.GeneralName]:
    from cryptography import x509

    return [
        *(x509.DNSName(name) for name in given.get("dnsNames") or []),
        *(x509.IPAddress(ipaddress.ip_address(item)) for item in given.get("ipAddresses") or []),
        *(x509.UniformResourceIdentifier(uri) for uri in given.get("uris") or []),
    ]


def _sha1_id(text: str) -> str:
    import hashlib

    return hashlib.sha1(text.encode(), usedforsecurity=False).hexdigest()
