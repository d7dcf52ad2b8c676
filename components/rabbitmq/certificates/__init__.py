"""warren's certificate authorities, and their certificates."""

from warren.components.rabbitmq.certificates.authority import (
    CertificateAuthority,
    CertificateAuthorityArgs,
)
from warren.components.rabbitmq.certificates.certificate import Certificate, CertificateArgs

__all__ = ["Certificate", "CertificateArgs", "CertificateAuthority", "CertificateAuthorityArgs"]
