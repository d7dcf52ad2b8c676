"""Reads the definitions of a running RabbitMQ from its management API."""

from __future__ import annotations

import ssl
from pathlib import Path
from typing import Any

from warren.clients.rabbitmq import Login, ManagementError, open_management_url
from warren.errors import WarrenError


def fetch_definitions(url: str, login: Login) -> dict[str, Any]:
    """Returns the definitions of the whole cluster.

    Args:
        url: the management UI's URL, such as https://rabbit.example.com:15671.
        login: an administrator; with the CA certificate to trust, or "" for the system's.

    Raises:
        WarrenError: there is no answer, or a refusal.
    """
    try:
        with open_management_url(url, login) as management:
            document = management.get("/api/definitions")
    except ManagementError as error:
        hint = {401: "Check --user and the password.", 403: "The user needs the tag administrator."}
        raise WarrenError(
            f"{url}: {error}.",
            hint.get(error.status, "Or export a file: rabbitmqctl export_definitions FILE."),
        ) from None
    if not isinstance(document, dict):
        raise WarrenError(f"{url} has no definitions.", "Write the URL of the management UI.", 2)
    return document


def read_ca_certificate(file: Path | None) -> str:
    """Returns the CA certificate (PEM) in a file; "" without one.

    Raises:
        WarrenError: it can't be read; exit code 2.
    """
    if file is None:
        return ""
    try:
        text = file.read_text("ascii")
        ssl.create_default_context(cadata=text)
    except OSError, ValueError, ssl.SSLError:
        raise WarrenError(
            f"{file} has no CA certificate in PEM format.", "Name another with --ca.", 2
        ) from None
    return text
