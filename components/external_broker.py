"""`ExternalBroker`: a broker that the program does not deploy, as the end of a link."""

from __future__ import annotations

from typing import Any, ClassVar, Unpack

from warren.components.link_definitions.external_login import ExternalLogin
from warren.components.settings.keywords.broker_url import split_broker_url
from warren.components.settings.keywords.validation import (
    find_unknown_arguments,
    refuse_arguments,
)
from warren.components.settings.models.arguments import ExternalBrokerArguments
from warren.components.settings.validation.model import Model
from warren.components.shared.internals import HasInternals
from warren.components.types import ExternalBrokerKeywords, Input


class ExternalBroker(HasInternals[ExternalLogin]):
    """A partner's broker, a hosted one, or another stack's cluster. This is not a resource.

    Your cluster runs the link, and connects by AMQP 0-9-1. warren declares no user, queue or exchange there.

        partner = ExternalBroker("partner", uri="amqps://mq.example.net", user="shop", password=secret)
        ShovelLink("out", source=east, target=partner, vhost=shop, mode="move", source_queue="outbox")

    Raises:
        ArgumentError: the arguments are wrong.
    """

    _ARGUMENTS: ClassVar[type[Model]] = ExternalBrokerArguments

    def __init__(
        self,
        name: str,
        *,
        url: Input[str] | None = None,
        password: Input[str] | None = None,
        client_certificate: Input[str] | None = None,
        **arguments: Unpack[ExternalBrokerKeywords],
    ) -> None:
        """Validates the address and the login.

        Args:
            url: a hoster's amqps://USER:PASSWORD@HOST/VHOST, in place of `uri`, `user`, `password` and
                `vhost`. Without a path, the vhost is `/`.
            password: that of `user`.
            client_certificate: a certificate and its private key (PEM). Without `user`, links log in by it.
        """
        known = [*self._ARGUMENTS.model_fields, "url", "password", "client_certificate"]
        refuse_arguments("ExternalBroker", name, find_unknown_arguments(arguments, known))
        values: dict[str, Any] = {**arguments, "password": password}
        if url is not None:
            given = [key for key, value in values.items() if value is not None]
            values |= split_broker_url(name, url, given)
        password = values.pop("password")
        self._internals = ExternalLogin(name, values, password, client_certificate)
