"""The TLS settings with which the command verifies brokers, agents and API servers."""

import ssl


def create_tls_context(ca: str | None) -> ssl.SSLContext:
    """Returns a client's context that verifies a server's name and chain.

    Args:
        ca: the trusted certificates (PEM); None for those of the system.
    """
    context = ssl.create_default_context(cadata=ca)
    # Python's default refuses a CA without key usage or key identifiers, such as that of a plain
    # `openssl req -x509`. RabbitMQ and kubectl accept such a CA.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context
