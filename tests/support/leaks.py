"""Looks for secrets by decoding what a text holds, so it shares nothing with the code that removes them."""

import base64
import contextlib
import gzip
import html
import re
import zlib
from urllib.parse import unquote_to_bytes

_URL_SAFE = bytes.maketrans(b"-_", b"+/")


def _decodings(data):
    yield unquote_to_bytes(data)
    yield unquote_to_bytes(data.replace(b"+", b" "))
    text = data.decode(errors="replace")
    yield html.unescape(text).encode()
    unescaped = re.sub(r"\\u([0-9a-f]{4})", lambda found: chr(int(found[1], 16)), text)
    yield re.sub(r"\\(.)", r"\1", unescaped.replace("\\n", "\n")).encode(errors="replace")
    for run in re.findall(rb"\d+(?:,\s*\d+){3,}", data):
        yield bytes(int(number) % 256 for number in run.split(b","))
    for run in re.findall(rb"[0-9a-fA-F]{16,}", data):
        for part in (run, run[1:]):
            yield bytes.fromhex(part[: len(part) // 2 * 2].decode())
    for run in re.findall(rb"[A-Z2-7]{16,}", data):
        yield base64.b32decode(run + b"A" * (-len(run) % 8))
    for run in set(re.findall(rb"[\w+/-]{12,}", data)):
        for part in (run[start:] for start in range(4)):
            plain = base64.b64decode(part.translate(_URL_SAFE) + b"A" * (-len(part) % 4))
            yield plain
            with contextlib.suppress(OSError, EOFError, zlib.error):
                yield gzip.decompress(plain)


def find_leaked_secrets(data: bytes, secrets: dict[str, bytes]) -> list[str]:
    """Names of the secrets that are in the data, plain or under up to two encodings."""
    for _ in range(2):
        data = b"\0".join({data, *_decodings(data)})
    return [name for name, secret in secrets.items() if secret in data]
