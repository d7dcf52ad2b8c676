"""Gives an earlier release the TLS defaults of Python 3.12, without which its lab does not start."""

import ssl

create_strict_context = ssl.create_default_context


def create_lenient_context(*arguments, **keywords):
    context = create_strict_context(*arguments, **keywords)
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


ssl.create_default_context = create_lenient_context
