"""Settings of applications' server and client certificates that the stack's CA does not issue."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Annotated

from pydantic import Field

from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    CaCertificates,
    DnsName,
    ObjectRefInput,
    StringFormat,
)

_CERT_MANAGER = "cert-manager.io"

_OWN_SECRETS = re.compile(
    r"rabbitmq-(backup|boot|ca|cookie|definitions|distribution|estate|links|tls|user-.+)"
    r"|warren-(alertmanager-|prometheus-)?(receivers|tls)"
)


def is_own_secret(name: str) -> bool:
    """Returns whether warren writes a Secret of this name, and would overwrite another one."""
    return _OWN_SECRETS.fullmatch(name) is not None


class Issuer(Model):
    """An existing issuer of cert-manager, as in a Certificate's `issuerRef`."""

    name: ObjectRefInput = Field(description="Name of the issuer.")
    kind: Annotated[
        str,
        StringFormat(r"^[A-Z][A-Za-z0-9]*$", "a Kubernetes kind; write Issuer or ClusterIssuer"),
    ] = Field(
        default="Issuer",
        description="Issuer (in the brokers' namespace), ClusterIssuer, or the kind of an external issuer.",
    )
    group: DnsName = Field(default=_CERT_MANAGER, description="API group of the issuer.")

    def find_errors(self) -> Iterator[Finding]:
        """Reports a kind that cert-manager does not have."""
        if self.group == _CERT_MANAGER and self.kind not in ("Issuer", "ClusterIssuer"):
            yield "kind", "write Issuer or ClusterIssuer, or the group of your external issuer too"


class OwnCertificate(Model):
    """The certificate that applications get when they connect by one of `names`. All other connections get
    one from the stack's CA."""

    secret_name: ObjectRefInput | None = Field(
        default=None,
        description="An existing kubernetes.io/tls Secret in the brokers' namespace. With `issuer`, the "
        "Secret that cert-manager writes; rabbitmq-applications-tls by default.",
    )
    issuer: Issuer | None = Field(
        default=None, description="Lets cert-manager issue and renew the certificate."
    )
    names: list[DnsName] = Field(
        default_factory=list[str],
        # Public CAs such as Let's Encrypt sign up to 100 names.
        max_length=100,
        description="Host names that applications connect to, without wildcards; the stack's global name by "
        "default. `warren client` gives them the first.",
    )
    ca: CaCertificates | None = Field(
        default=None,
        description="CA certificates (PEM) that applications verify it with; leave it out for a public CA. "
        "For client certificates, see `client_ca`.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports a missing source, and names that are taken."""
        if self.secret_name is None and self.issuer is None:
            yield (), "write secret_name for an existing Secret, or issuer for cert-manager"
        if is_own_secret(self.effective_secret_name):
            yield (
                "secret_name",
                f"warren writes the Secret {self.effective_secret_name} itself; use another name",
            )
        if len(set(self.names)) != len(self.names):
            yield "names", "one is listed twice; remove it"

    @property
    def effective_secret_name(self) -> str:
        """Name of the Secret with `tls.crt` and `tls.key`."""
        return self.secret_name or "rabbitmq-applications-tls"

    def host_names(self, global_name: str) -> list[str]:
        """Returns the certificate's names; the stack's global name by default."""
        return self.names or [global_name]


class ClientCa(Model):
    """CAs of applications' client certificates. A certificate logs in as the user of its common name, but
    never as one of warren's own users or as an administrator."""

    secret_name: ObjectRefInput = Field(description="An existing Secret in the brokers' namespace.")
    key: Annotated[
        str, StringFormat(r"^[-._a-zA-Z0-9]+$", "a key of a Secret; write one such as ca.crt")
    ] = Field(default="ca.crt", description="Its key with the root CAs' certificates (PEM).")

    def find_errors(self) -> Iterator[Finding]:
        """Reports a Secret that warren writes itself."""
        if is_own_secret(self.secret_name):
            yield (
                "secret_name",
                f"warren writes the Secret {self.secret_name} itself; use another name",
            )
