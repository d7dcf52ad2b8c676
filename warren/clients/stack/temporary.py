"""Temporary users and objects in a region's brokers. The administrator itself may not use queues."""

from __future__ import annotations

import contextlib
import secrets
from collections.abc import Generator, Iterable, Sequence

from warren.clients.rabbitmq import Management
from warren.clients.stack.region import LiveRegion, api_path
from warren.errors import WarrenError

_NOTHING = "^$"


def create_user(
    management: Management,
    name: str,
    vhosts: Iterable[str],
    *,
    tags: str = "",
    read: str,
    write: str = _NOTHING,
) -> str:
    """Creates a user that may configure nothing, and returns its random password.

    `read` and `write` are RabbitMQ's patterns of permissions, for each of the vhosts.
    """
    password = secrets.token_hex(24)
    management.put(api_path("users", name), {"password": password, "tags": tags})
    permissions = {"configure": _NOTHING, "write": write, "read": read}
    for vhost in sorted(vhosts):
        management.put(api_path("permissions", vhost, name), permissions)
    return password


@contextlib.contextmanager
def delete_afterwards(region: LiveRegion, paths: Sequence[str]) -> Generator[None]:
    """Deletes temporary objects afterwards, if the region still answers."""
    try:
        yield
    finally:
        with contextlib.suppress(WarrenError), region.management() as management:
            for item in paths:
                management.delete(item)
