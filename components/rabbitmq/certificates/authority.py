"""`CertificateAuthority`: the CA of a stack, or a region's CA for inter-node TLS."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import ClassVar, Unpack

import pulumi
import pulumi_tls as tls

from warren.components.hold.outage import get_outage
from warren.components.settings.keywords.validation import (
    parse_arguments,
    refuse_arguments,
    validate_by_model,
)
from warren.components.settings.models.arguments import AuthorityArguments
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import duration_seconds
from warren.components.shared.context import MAX_COMMON_NAME_LENGTH, shorten_name
from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.components.shared.inputs import as_input, mark_missing_as_unknown
from warren.components.state.authorities import read_common_name
from warren.components.state.identity import Identity, claim_identity, wants_safeguard
from warren.components.state.resources import AUTHORITY, OWN_AUTHORITY, ROOT_CERTIFICATE
from warren.components.types import CertificateAuthorityKeywords, Input


@dataclass(frozen=True)
class CertificateAuthorityArgs:
    """Arguments of a CA.

    Attributes:
        validity_hours: the CA's lifetime. It is long, since a new CA replaces all certificates at once.
    """

    common_name: str
    validity_hours: int


class CertificateAuthority(pulumi.ComponentResource):
    """A private CA for brokers and links. Clusters that are linked need the same one.

    Its key is only in the stack's state, as a secret.

        ca = CertificateAuthority("ca")
        ours = CertificateAuthority("ours", certificate=root_pem, private_key=config.require_secret("caKey"))

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = AuthorityArguments

    certificate: pulumi.Output[str]
    """The CA certificate (PEM), which clients need to trust."""
    private_key: pulumi.Output[str]
    """The CA key (PEM); secret."""

    def __init__(
        self,
        name: str,
        args: CertificateAuthorityArgs | None = None,
        opts: pulumi.ResourceOptions | None = None,
        *,
        private_key: Input[str] | None = None,
        **arguments: Unpack[CertificateAuthorityKeywords],
    ) -> None:
        """Creates a CA, or uses yours.

        Args:
            args: instead of the keyword arguments, for warren's own CAs.
            private_key: the key (PEM) of `certificate`.
        """
        given = parse_arguments(
            "CertificateAuthority", name, arguments, validate_by_model(AuthorityArguments)
        )
        if (given.certificate is None) != (private_key is None):
            missing = "private_key" if private_key is None else "certificate"
            text = "missing; a CA of your own needs both certificate and private_key"
            refuse_arguments("CertificateAuthority", name, [(missing, text)])
        if args is None:
            identity = claim_identity(AUTHORITY, name, opts, (ROOT_CERTIFICATE, ""))
            super().__init__(AUTHORITY, name, None, identity.extend_options(opts))
        else:
            identity = Identity(name, name)  # the cluster or the estate answers for it
            super().__init__(OWN_AUTHORITY, name, None, opts)
        self._root: tuple[str, CertificateAuthorityArgs] | None = None
        if given.certificate is not None and private_key is not None:
            self.certificate = pulumi.Output.from_input(as_input(given.certificate))
            self.private_key = pulumi.Output.secret(private_key)
        else:
            deployed = None if args else read_common_name(AUTHORITY, identity.name)
            self._root = identity.name, args or build_authority_args(identity.name, given, deployed)
            self._create_root(*self._root)
        if args is None:
            protect = self._root is not None and wants_safeguard(opts)
            identity.add_safeguard(f"{identity.name}-private-key", protect=protect)
        self.register_outputs({"certificate": self.certificate, **identity.outputs})

    def _create_root(self, name: str, args: CertificateAuthorityArgs) -> None:
        held = [ALL_PROPERTIES] if get_outage().is_failover else None
        key = tls.PrivateKey(
            name, algorithm="ECDSA", ecdsa_curve="P256", opts=pulumi.ResourceOptions(parent=self)
        )
        self_signed = tls.SelfSignedCert(
            name,
            private_key_pem=key.private_key_pem,
            is_ca_certificate=True,
            set_subject_key_id=True,
            validity_period_hours=args.validity_hours,
            allowed_uses=["cert_signing", "crl_signing", "digital_signature"],
            subject=tls.SelfSignedCertSubjectArgs(
                common_name=args.common_name, organization="warren"
            ),
            opts=pulumi.ResourceOptions(parent=self, ignore_changes=held),
        )
        self.certificate = mark_missing_as_unknown(self_signed.cert_pem)
        self.private_key = pulumi.Output.secret(key.private_key_pem)


def get_root(authority: CertificateAuthority) -> tuple[str, CertificateAuthorityArgs] | None:
    """Returns the name and the arguments of a generated CA's certificate; None for a CA of the caller's."""
    return authority._root  # pyright: ignore[reportPrivateUsage]


def build_authority_args(
    name: str, given: AuthorityArguments, deployed: str | None
) -> CertificateAuthorityArgs:
    """Returns a CA's arguments. `deployed` is its present common name, which outlasts a stack's rename."""
    default = f"{pulumi.get_project()} {pulumi.get_stack()} {name}"
    return CertificateAuthorityArgs(
        given.common_name or deployed or shorten_name(default, MAX_COMMON_NAME_LENGTH),
        duration_seconds(given.validity) // 3600,
    )


def validate_authority(given: object) -> Iterator[Finding]:
    """Reports an argument `authority` that is something else."""
    if not isinstance(given, CertificateAuthority | None):
        yield "authority", "should be a CertificateAuthority, which can also hold a CA of your own"
