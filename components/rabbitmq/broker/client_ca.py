"""What `broker.client_ca` adds to the brokers' files; `warren_client_ca.erl` says how it works."""

from __future__ import annotations

import json

from warren.components.rabbitmq.broker.names import HOME_DIRECTORY, TLS_DIRECTORY
from warren.components.settings.models.topology.users import BUILT_IN_USERS, OWN_PREFIXES

DIRECTORY = "/etc/rabbitmq-client-ca"
MODULE = "warren_client_ca"

_STACK_CA = f"{TLS_DIRECTORY}/ca.crt"
_BUNDLE = f"{HOME_DIRECTORY}/client-cas.crt"

_RESERVED_PREFIXES = (*OWN_PREFIXES, "warren.", "warren-load-")
"""Prefixes of links' users, and of the temporary ones of restores and load tests."""

SSL_OPTIONS = {
    "ssl_options.cacertfile": _BUNDLE,
    "ssl_options.verify_fun": (
        f'{{{MODULE},verify,{{"{_STACK_CA}",{json.dumps(BUILT_IN_USERS)},{json.dumps(_RESERVED_PREFIXES)}}}}}'
    ),
}
"""Options for advanced.config. RabbitMQ does not start without the module of a `verify_fun`, so the CAs are
never trusted without the check (`rabbit_ssl_options:fix/1`)."""

START_ARGUMENTS = f'"{_STACK_CA}", "{DIRECTORY}/ca.crt", "{_BUNDLE}"'
"""The arguments of the module's `start`, which a broker calls before RabbitMQ starts."""
