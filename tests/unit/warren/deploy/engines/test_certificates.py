"""Keys and certificates of the embedded engine, read back by `cryptography`."""

import datetime

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.x509.oid import ExtendedKeyUsageOID

from warren.deploy.engines.embedded.certificates import create_resource
from warren.errors import WarrenError
from warren.plan.renewal import is_renewal_due
from warren.values import is_secret, reveal_secrets

KEY = "tls:index/privateKey:PrivateKey"
SELF = "tls:index/selfSignedCert:SelfSignedCert"
REQUEST = "tls:index/certRequest:CertRequest"
SIGNED = "tls:index/locallySignedCert:LocallySignedCert"


def key():
    return create_resource(KEY, {"algorithm": "ECDSA", "ecdsaCurve": "P256"})[1]


def chain(hours=24):
    ca_key, own_key = key(), key()
    _, ca = create_resource(
        SELF,
        {
            "privateKeyPem": reveal_secrets(ca_key["privateKeyPem"]),
            "isCaCertificate": True,
            "validityPeriodHours": 48,
            "allowedUses": ["cert_signing"],
            "subject": {"commonName": "CA"},
        },
    )
    _, request = create_resource(
        REQUEST,
        {
            "privateKeyPem": reveal_secrets(own_key["privateKeyPem"]),
            "subject": {"commonName": "east"},
            "dnsNames": ["east.rabbit.lab"],
            "ipAddresses": ["10.0.0.1"],
        },
    )
    _, signed = create_resource(
        SIGNED,
        {
            "certRequestPem": request["certRequestPem"],
            "caPrivateKeyPem": reveal_secrets(ca_key["privateKeyPem"]),
            "caCertPem": ca["certPem"],
            "validityPeriodHours": hours,
            "earlyRenewalHours": 6,
            "allowedUses": ["digital_signature", "server_auth", "client_auth"],
        },
    )
    return ca, signed


def test_key_formats_are_secret_and_encode_one_key() -> None:
    _, outputs = create_resource(KEY, {"algorithm": "ECDSA", "ecdsaCurve": "P256"})
    for form in ("privateKeyPem", "privateKeyPemPkcs8", "privateKeyOpenssh"):
        assert is_secret(outputs[form])
    content = reveal_secrets(outputs)
    keys = [
        serialization.load_pem_private_key(content["privateKeyPem"].encode(), None),
        serialization.load_pem_private_key(content["privateKeyPemPkcs8"].encode(), None),
        serialization.load_ssh_private_key(content["privateKeyOpenssh"].encode(), None),
    ]
    numbers = [found.public_key().public_numbers() for found in keys]
    public = serialization.load_pem_public_key(content["publicKeyPem"].encode())
    ssh = serialization.load_ssh_public_key(content["publicKeyOpenssh"].encode())
    assert {*numbers, ssh.public_numbers()} == {public.public_numbers()}
    assert public.curve.name == "secp256r1"


@pytest.mark.parametrize(
    "inputs",
    [
        {"algorithm": "RSA"},
        {"algorithm": "RSA", "rsaBits": 4096},
        {"algorithm": "ED25519"},
        {"algorithm": "ECDSA"},
        {"algorithm": "ECDSA", "ecdsaCurve": "P384"},
    ],
    ids=lambda inputs: " ".join(str(value) for value in inputs.values()),
)
def test_unsupported_key_algorithm_is_refused(inputs):
    with pytest.raises(WarrenError, match="cannot create a key with") as found:
        create_resource(KEY, inputs)
    for value in inputs.values():
        assert str(value) in str(found.value)


def test_signed_certificate_verifies_and_has_the_requested_fields() -> None:
    ca, signed = chain()
    authority = x509.load_pem_x509_certificate(ca["certPem"].encode())
    certificate = x509.load_pem_x509_certificate(signed["certPem"].encode())
    certificate.verify_directly_issued_by(authority)
    names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    assert names.get_values_for_type(x509.DNSName) == ["east.rabbit.lab"]
    assert [str(item) for item in names.get_values_for_type(x509.IPAddress)] == ["10.0.0.1"]
    uses = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    assert set(uses) == {ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH}
    basic = certificate.extensions.get_extension_for_class(x509.BasicConstraints).value
    assert basic.ca is False


def test_certificate_is_due_only_in_its_renewal_window() -> None:
    assert not is_renewal_due(SIGNED, chain(24)[1])
    assert is_renewal_due(SIGNED, chain(5)[1])
    end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=5)
    assert is_renewal_due(SIGNED, chain(24)[1] | {"validityEndTime": end.isoformat()})
    assert not is_renewal_due(KEY, {})
