"""`warren:certificates:Certificate`: a key and a certificate from one of warren's CAs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

import pulumi
import pulumi_tls as tls

from warren.components.hold.certificates import is_ending
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.certificates.authority import CertificateAuthority
from warren.components.shared.inputs import mark_missing_as_unknown
from warren.components.state.resources import CERTIFICATE


@dataclass(frozen=True)
class CertificateArgs:
    """Arguments of a certificate.

    Attributes:
        common_name: the subject; for a link it is the RabbitMQ user that it logs in as.
        uses: key usages, as pulumi-tls names them ("server_auth", "client_auth").
        renewal_hours: an `up` renews it if it expires within this many hours. RabbitMQ reloads the files
            without a restart.
        dns_names: subject alternative names.
        ip_addresses: subject alternative addresses.
        generation: raising it creates a new key, which a renewal does not.
        keeps_validity: another `validity_hours` alone does not replace an existing certificate.
    """

    authority: CertificateAuthority
    common_name: str
    uses: Sequence[str]
    validity_hours: int
    renewal_hours: int
    dns_names: pulumi.Input[Sequence[pulumi.Input[str]]] = field(default_factory=tuple)
    ip_addresses: pulumi.Input[Sequence[pulumi.Input[str]]] = field(default_factory=tuple)
    generation: int = 1
    keeps_validity: bool = False


class Certificate(pulumi.ComponentResource):
    """A signed certificate.

    Attributes:
        certificate: the certificate (PEM); public.
        private_key: the key (PKCS #8 PEM); secret.
        not_after: the time of expiry (RFC 3339).
        is_ending: whether this update is a failover that renews it.
    """

    certificate: pulumi.Output[str]
    private_key: pulumi.Output[str]
    not_after: pulumi.Output[str]

    def __init__(
        self, name: str, args: CertificateArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(CERTIFICATE, name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        key_name = name if args.generation == 1 else f"{name}@{args.generation}"
        key = tls.PrivateKey(key_name, algorithm="ECDSA", ecdsa_curve="P256", opts=child)
        request = tls.CertRequest(
            name,
            private_key_pem=key.private_key_pem,
            subject=tls.CertRequestSubjectArgs(common_name=args.common_name, organization="warren"),
            dns_names=args.dns_names,
            ip_addresses=args.ip_addresses,
            opts=child,
        )
        self.is_ending = is_ending(name)
        signing = pulumi.ResourceOptions(
            parent=self, ignore_changes=["validityPeriodHours"] if args.keeps_validity else None
        )
        signed = tls.LocallySignedCert(
            name,
            cert_request_pem=request.cert_request_pem,
            ca_private_key_pem=args.authority.private_key,
            ca_cert_pem=args.authority.certificate,
            validity_period_hours=args.validity_hours,
            early_renewal_hours=args.renewal_hours,
            allowed_uses=["digital_signature", *args.uses],
            opts=add_purpose(signing, Purpose.NEEDED) if self.is_ending else signing,
        )
        self.certificate = mark_missing_as_unknown(signed.cert_pem)
        self.private_key = pulumi.Output.secret(mark_missing_as_unknown(key.private_key_pem_pkcs8))
        self.not_after = signed.validity_end_time
        self.register_outputs({"certificate": self.certificate, "not_after": self.not_after})
