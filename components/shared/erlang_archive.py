"""Packs the modules of an Erlang program into an archive in a ConfigMap, which `unpack.hrl` reads.

The archive's key has the program's name and digest. So Pulumi prints a new release as one key that goes and
one that comes, each cut to a line; under a constant key it would compare both texts character by character.
A second entry names that key, because an update can't remove an earlier archive that another tool has written
too: server-side apply keeps a key for as long as it has an owner.

The format is bzip2, whose one implementation gives the same bytes everywhere. The bytes of gzip depend on
whether Python was built with zlib or zlib-ng, so a preview would differ between machines.
"""

from __future__ import annotations

import base64
import bz2
import functools
import hashlib
import json
import re
from collections.abc import Mapping

ARCHIVE_SUFFIX = ".json.bz2.b64"
CURRENT_ARCHIVE = "current_archive"
"""Key of the entry that names the archive to unpack."""

_COMMENT_LINE = re.compile(r"^ *%(?!%!).*", re.MULTILINE)
"""An escript's line that begins with `%%!` has its flags."""


def pack_modules(program: str, modules: Mapping[str, str]) -> dict[str, str]:
    """Returns the ConfigMap's entries for a program's modules, which are given by file name."""
    key, archive = _pack_sorted_modules(program, tuple(sorted(modules.items())))
    return {key: archive, CURRENT_ARCHIVE: key}


def unpack_modules(archive: str) -> dict[str, str]:
    """Returns the modules in an archive, by file name."""
    return json.loads(bz2.decompress(base64.b64decode(archive)))


def strip_comments(source: str) -> str:
    """Returns Erlang source with its comment lines emptied, so that a stack trace has the file's lines."""
    return _COMMENT_LINE.sub("", source)


def compute_digest(text: str) -> str:
    """Returns the short digest by which a name tells one content from another."""
    return hashlib.sha256(text.encode()).hexdigest()[:10]


@functools.cache
def _pack_sorted_modules(program: str, modules: tuple[tuple[str, str], ...]) -> tuple[str, str]:
    """Returns the key and the value. Regions have the same programs, so each is compressed once."""
    content = json.dumps({name: strip_comments(source) for name, source in modules})
    archive = base64.b64encode(bz2.compress(content.encode())).decode()
    return f"{program}-{compute_digest(content)}{ARCHIVE_SUFFIX}", archive
