"""Removes secrets from texts and documents: known ones by their value, others by their form. Pure."""

from __future__ import annotations

import base64
import contextlib
import html
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, cast
from urllib.parse import quote, quote_plus, unquote

from warren.components.settings.validation.credentials import is_credential
from warren.components.shared.document_compression import unpacked
from warren.values import MASK

_PUBLIC = re.compile(r"type|provider|host|port|username|namespace|virtual-hosts?|.*\.crt")
"""Entries of Secrets that hold none. Every other entry counts as secret."""

_SHORT = 30

_URI_PASSWORD = re.compile(r"(://[^/\s:@]*:)([^\s@\"]+)(?=@)")
_NAMED = re.compile(
    r"""((?:password|passwd|secret|token|cookie)(?:[ _]hash)?\\?["']?(?:>>)? *"""
    r"""(?:=>|[=:]|,(?=\s*(?:<<|")))\s*"""
    r"""|authorization\W{1,12}(?:basic|bearer) )(?:<<)?("(?:[^"\\\n]|\\.)*"|'[^'\n]*'|\S+)""",
    re.IGNORECASE,
)
_OPAQUE = re.compile(
    r"-----BEGIN [A-Z ]*PRIVATE KEY-----[\w\s+/=\\]*"
    r"|(?<=[<\[])\d{1,5}(?:,(?:\s|\\n)*\d{1,5}){3,}"  # bytes in Erlang's crash reports
    r"|(?<=\s)\d{1,3}(?:,\d{1,3})+(?=,\n|,\\n|>>|\]|,\.\.\.)"  # their further lines
    r"|\d{1,3}(?:,\d{1,3}){8,}"  # more numbers than an IP address has
    r"|\d{40,}"  # the numbers of a private key there
    r"|[0-9a-fA-F]{65,}"  # longer than an image's digest
    r"|eyJ[\w-]+\.[\w-]+\.[\w-]+"  # JSON web tokens
)
_BASE64 = re.compile(r"[A-Za-z0-9+/]{32,}={0,2}")


def extract_secrets(data: Mapping[str, str]) -> Iterator[str]:
    """Yields the secrets in the `data` of a Kubernetes Secret, also those inside its documents."""
    for key, encoded in data.items():
        if _PUBLIC.fullmatch(key):
            continue
        text = base64.b64decode(encoded).decode(errors="replace").strip()
        document: object = None
        with contextlib.suppress(ValueError, OSError, EOFError):
            document = json.loads(unpacked(text))
        if isinstance(document, dict):
            yield from _extract_nested_secrets("", document)
            continue
        yield text
        yield from _extract_nested_secrets("", text)
        yield from re.findall(r"^\S+ = '(.*)'$", text, re.MULTILINE)
        if "PRIVATE KEY" in text:
            yield from re.findall(r"^[\w+/=]{16,}$", text, re.MULTILINE)


def _extract_nested_secrets(key: str, value: object) -> Iterator[str]:
    if isinstance(value, dict):
        for name, item in cast("dict[str, object]", value).items():
            yield from _extract_nested_secrets(name, item)
    elif isinstance(value, list):
        for item in cast("list[object]", value):
            yield from _extract_nested_secrets(key, item)
    elif isinstance(value, str):
        yield from (unquote(found[2]) for found in _URI_PASSWORD.finditer(value))
        if _is_secret_key(key):
            yield value


def _is_secret_key(key: str) -> bool:
    return key in ("password_hash", "auth") or is_credential(key, "text")


def _list_encodings(secret: str) -> Iterator[str]:
    data = secret.encode()
    yield from (
        secret,
        quote(secret),
        quote(secret, safe=""),
        quote_plus(secret),
        html.escape(secret),
    )
    yield from (json.dumps(secret, ensure_ascii=plain)[1:-1] for plain in (True, False))
    yield from (data.hex(), data.hex().upper(), data.decode("latin-1"))
    yield base64.b32encode(data).decode().rstrip("=")
    # Inside a longer text, such as user:password, its base64 depends on its offset.
    for offset, mixed in ((0, 0), (1, 2), (2, 3)):
        for encode in (base64.b64encode, base64.urlsafe_b64encode):
            yield encode(bytes(offset) + data).decode()[mixed : (offset + len(data)) * 4 // 3]


def _redact_if_random(found: re.Match[str]) -> str:
    """Keeps paths, digests and long words."""
    text = found[0]
    capitals = sum(map(str.isupper, text)) / len(text)
    return MASK if capitals > (0.1 if re.search(r"\d", text) else 0.25) else text


class Redactor:
    """Replaces the given secrets, and what looks like one, by `[secret]`."""

    def __init__(self, secrets: Iterable[str]) -> None:
        forms = {form for secret in set(secrets) for form in _list_encodings(secret) if form}
        # Twice, as in a URI inside JSON. What is longer and encoded is removed by its form.
        forms |= {
            again
            for form in forms
            if len(form) <= _SHORT
            for again in _list_encodings(form)
            if again
        }
        self._forms = sorted(forms, key=len, reverse=True)
        self._done: dict[str, str] = {}

    def redact_text(self, text: str) -> str:
        """Redacts a log, or any other text."""
        if text not in self._done:
            clean = text
            for form in self._forms:
                clean = clean.replace(form, MASK)
            clean = _BASE64.sub(_redact_if_random, _OPAQUE.sub(MASK, clean))
            self._done[text] = _NAMED.sub(rf"\1{MASK}", _URI_PASSWORD.sub(rf"\1{MASK}", clean))
        return self._done[text]

    def redact_document(self, value: Any, key: str = "") -> Any:
        """Redacts a JSON value and keeps its structure. `key` is the key under which the value stands."""
        if isinstance(value, dict):
            items = cast("dict[str, Any]", value)
            # Variables of containers and parameters of RabbitMQ are pairs of name and value.
            return {
                self.redact_text(name): self.redact_document(
                    item, str(items.get("name")) if name == "value" else name
                )
                for name, item in items.items()
            }
        if isinstance(value, list | tuple):
            return [self.redact_document(item, key) for item in cast("list[Any]", value)]
        if isinstance(value, str):
            return MASK if value and _is_secret_key(key) else self.redact_text(value)
        return value
