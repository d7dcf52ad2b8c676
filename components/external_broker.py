"""`ExternalBroker`: a broker that the program does not deploy, as the end of a link."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, ClassVar, Unpack

import pulumi

from warren.components.settings.keywords.broker_url import split_broker_url
from warren.components.settings.keywords.validation import (
    find_unknown_arguments,
    parse_arguments,
    refuse_arguments,
    validate_by_model,
)
from warren.components.settings.models.arguments import ExternalBrokerArguments
from warren.components.settings.models.external import External
from warren.components.settings.validation.model import Finding, Model
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.types import ExternalBrokerKeywords


class ExternalBroker:
    """A partner's broker, a hosted one, or another stack's cluster. This is not a resource.

    Your cluster runs the link, and connects by AMQP 0-9-1. warren declares no user, queue or exchange there.

        partner = ExternalBroker("partner", uri="amqps://mq.example.net", user="shop", password=secret)
        ShovelLink("out", source=east, target=partner, vhost=shop, mode="move", source_queue="outbox")

    Raises:
        ArgumentError: the arguments are wrong.
    """

    ARGUMENTS: ClassVar[type[Model]] = ExternalBrokerArguments

    def __init__(
        self,
        name: str,
        *,
        url: pulumi.Input[str] | None = None,
        password: pulumi.Input[str] | None = None,
        client_certificate: pulumi.Input[str] | None = None,
        **arguments: Unpack[ExternalBrokerKeywords],
    ) -> None:
        """Validates the address and the login.

        Args:
            url: a hoster's amqps://USER:PASSWORD@HOST/VHOST, in place of `uri`, `user`, `password` and
                `vhost`. Without a path, the vhost is `/`.
            password: that of `user`.
            client_certificate: a certificate and its private key (PEM). Without `user`, links log in by it.
        """
        known = [*self.ARGUMENTS.model_fields, "url", "password", "client_certificate"]
        refuse_arguments("ExternalBroker", name, find_unknown_arguments(arguments, known))
        values: dict[str, Any] = {**arguments, "password": password}
        if url is not None:
            given = [key for key, value in values.items() if value is not None]
            values |= split_broker_url(name, url, given)
        self.name = name
        self.password: pulumi.Input[str] | None = values.pop("password")
        self.client_certificate = client_certificate
        self.settings, self.vhost = parse_arguments("ExternalBroker", name, values, self._validate)

    def _validate(
        self, values: Mapping[str, Any]
    ) -> tuple[tuple[External, str | None], Iterable[Finding]]:
        """Returns the settings and the vhost, with what is wrong with them."""
        parsed, findings = validate_by_model(ExternalBrokerArguments)(values)
        fields = dict(parsed)
        vhost = fields.pop("vhost")
        has_certificate = self.client_certificate is not None
        settings = External.model_construct(None, **fields, client_certificate=has_certificate)
        with use_wording(Wording("ExternalBroker")):
            errors = [*_find_login_in_uri(values)] or [*findings]
            return (settings, vhost), errors or [*self._validate_login(settings)]

    def _validate_login(self, settings: External) -> Iterator[Finding]:
        yield from settings.find_errors()
        if settings.user is not None and self.password in (None, ""):
            yield (
                "password",
                f"missing; pass that of {settings.user}, such as config.require_secret(...)",
            )
        elif settings.user is None and self.password is not None:
            yield "password", "has no effect without user; write the user"


def _find_login_in_uri(values: Mapping[str, Any]) -> Iterator[Finding]:
    uri = values.get("uri")
    if isinstance(uri, str) and "@" in uri:
        yield "uri", "has a login; pass the whole URL as url, or user, password and vhost apart"
