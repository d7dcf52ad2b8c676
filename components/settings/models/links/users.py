"""Names of the users that links log in as, and of their certificates' files."""

from __future__ import annotations

import re

from warren.components.settings.models.topology.users import LINK_USER_PREFIX

MAX_COMMON_NAME_LENGTH = 64
"""Maximum length of a certificate's common name (RFC 5280, ub-common-name); Erlang enforces it."""


USER = LINK_USER_PREFIX
"""Prefix of the names of links' users, before pair and generation."""


def link_user_name(pair: str, generation: int) -> str:
    """Returns the user in the upstream region that a pair's links log in as: their certificate's common name.
    No declared user's name begins like it."""
    return f"{USER}{pair}:{generation}"


def parse_downstream_region(user: str) -> str | None:
    """Returns the region from which a link's user logs in; None for other users."""
    match = re.fullmatch(rf"{USER}[^.:]+\.([^.:]+):[0-9]+(:[0-9a-f]+)?", user)
    return match[1] if match else None


def certificate_file_stem(pair: str, generation: int) -> str:
    """Returns the file name of a pair's certificate and key, without `.crt` and `.key`.

    Each generation has its own files, since Erlang caches a file for two minutes.
    """
    return f"{pair}.{generation}"


def parse_link_user(uri: str) -> str | None:
    """Returns the user that a link's URI logs in as, read from its certificate's file name; None for other
    URIs."""
    match = re.search(r"[?&]certfile=[^&]*/([^/&]+?)\.([0-9]+)(\.[0-9a-f]+)?\.crt(&|$)", uri)
    if match is None:
        return None
    owner = (match[3] or "").replace(".", ":")
    return link_user_name(match[1], int(match[2])) + owner
