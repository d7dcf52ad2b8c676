"""The validated address and login of an `ExternalBroker`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import pulumi

from warren.components.settings.keywords.validation import (
    parse_arguments,
    validate_by_model,
)
from warren.components.settings.models.arguments import ExternalBrokerArguments
from warren.components.settings.models.external import External
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import Wording, use_wording


class ExternalLogin:
    """How a link connects to a broker outside.

    Attributes:
        settings: the broker as an entry of a stack file's `external`.
        vhost: the vhost there; None for the name of the link's own.
    """

    def __init__(
        self,
        name: str,
        values: Mapping[str, Any],
        password: pulumi.Input[str] | None,
        client_certificate: pulumi.Input[str] | None,
    ) -> None:
        self.name = name
        self.password = password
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
