"""urllib3's connection pools. Import them lazily: a command that asks no server need not load urllib3."""

from __future__ import annotations

import contextlib
import ipaddress
import socket
from typing import Any
from urllib.parse import unquote, urlsplit
from urllib.request import getproxies, proxy_bypass

import urllib3
from urllib3.connection import HTTPConnection, HTTPSConnection

HANDSHAKE_SECONDS = 15.0
"""Kubernetes' API server is called slow by its own alerts from 1 s on; three times what the worst are seen to
take. Not longer: an operator waits."""


class _SlowHandshakeConnection(HTTPSConnection):
    """Gives the TLS handshake, and a proxy's answer before it, a limit of its own.

    A kernel takes a connection even where the server behind it is too busy to go on; where packets vanish it
    never does. One limit for both would call a slow server gone, or wait long for one that is.
    """

    def _new_conn(self) -> socket.socket:
        made = super()._new_conn()
        made.settimeout(HANDSHAKE_SECONDS)
        return made


class _SlowHandshakePool(urllib3.HTTPSConnectionPool):
    ConnectionCls = _SlowHandshakeConnection  # pyright: ignore[reportAssignmentType] # as urllib3's own is


def create_pools(proxy: str | None, **options: Any) -> urllib3.PoolManager:
    """Returns pools that connect directly, or through the HTTP proxy at a URL."""
    if proxy:
        # urllib3 does not read the login from the URL.
        login = unquote(urlsplit(proxy).netloc.rpartition("@")[0])
        by = urllib3.make_headers(proxy_basic_auth=login) if login else None
        pools = urllib3.ProxyManager(proxy, proxy_headers=by, **options)
    else:
        pools = urllib3.PoolManager(**options)
    pools.pool_classes_by_scheme = {"http": urllib3.HTTPConnectionPool, "https": _SlowHandshakePool}
    return pools


def wrap_socket(
    connected: socket.socket, host: str, port: int, seconds: float
) -> urllib3.HTTPConnectionPool:
    """Returns a pool that has only this socket: another would lack its TLS and its port-forward."""
    unused = [connected]

    class Connection(HTTPConnection):
        def _new_conn(self) -> socket.socket:
            if not unused:
                raise ConnectionResetError
            return unused.pop()

    pool = urllib3.HTTPConnectionPool(host, port, timeout=seconds, retries=False)
    pool.ConnectionCls = Connection  # pyright: ignore[reportAttributeAccessIssue]
    return pool


def find_proxy(url: str) -> str:
    """Returns the environment's proxy for a URL; "" for none. NO_PROXY may have ranges, as for kubectl."""
    parts, proxies = urlsplit(url), getproxies()
    host, found = parts.hostname or "", proxies.get(parts.scheme, "")
    for item in proxies.get("no", "").split(","):
        with contextlib.suppress(ValueError):
            if ipaddress.ip_address(host) in ipaddress.ip_network(item.strip(), strict=False):
                return ""
    if not found or proxy_bypass(host):
        return ""
    return found if "://" in found else f"http://{found}"
