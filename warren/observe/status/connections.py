"""Closes a user's connections in every region, since RabbitMQ keeps them when a password changes.

`rabbitmqctl close_all_user_connections` closes them one after the other and waits for each. If one hangs
(rabbitmq/rabbitmq-server#17313, in 4.2 and 4.3), all after it stay open.
"""

from __future__ import annotations

import concurrent.futures
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from warren.clients.rabbitmq import ManagementError
from warren.clients.stack.region import ACCESS_ERRORS, RegionBrokers, api_path, explain_failure
from warren.components.shared.stack_outputs import StackOutputs

AT_ONCE = 4
"""Parallel requests to a region's management API: a user may have thousands of connections, and one that
hangs takes 10 s."""


@dataclass(frozen=True)
class DisconnectResult:
    """The result for one region.

    Attributes:
        known: whether the user exists there.
        found: number of connections.
        hanging: connections that did not close in time, with their nodes. Their clients are disconnected, but
            the nodes list them until they restart.
        unasked: why the region did not answer; "" if it did.
    """

    region: str
    known: bool = False
    found: int = 0
    hanging: Mapping[str, str] = field(default_factory=dict[str, str])
    unasked: str = ""


def disconnect_user(
    outputs: StackOutputs[str],
    user: str,
    regions: Sequence[str],
    directory: Path,
    *,
    dry_run: bool = False,
) -> list[DisconnectResult]:
    """Closes a user's connections, in all regions in parallel.

    Args:
        user: the RabbitMQ user.
        regions: the regions in which to close them.
        dry_run: only count them.
    """

    def disconnect_region(region: str) -> DisconnectResult:
        try:
            return _disconnect_in_region(
                RegionBrokers(outputs, region, directory), user, dry_run=dry_run
            )
        except ACCESS_ERRORS as error:
            return DisconnectResult(region, unasked=explain_failure(error))

    with concurrent.futures.ThreadPoolExecutor(max(1, len(regions))) as pool:
        return list(pool.map(disconnect_region, regions))


def _disconnect_in_region(brokers: RegionBrokers, user: str, *, dry_run: bool) -> DisconnectResult:
    with brokers.management() as management:
        is_known = management.get(api_path("users", user)) is not None
        listed = management.get("/api/connections?columns=name,user,node") or []
    nodes = {str(item["name"]): str(item["node"]) for item in listed if item.get("user") == user}
    names = list(nodes)
    if dry_run or not names:
        return DisconnectResult(brokers.name, is_known, len(names))
    parts = [names[number::AT_ONCE] for number in range(min(AT_ONCE, len(names)))]
    with concurrent.futures.ThreadPoolExecutor(len(parts)) as pool:
        hanging = [
            name for part in pool.map(partial(close_connections, brokers), parts) for name in part
        ]
    return DisconnectResult(
        brokers.name, is_known, len(names), {name: nodes[name] for name in hanging}
    )


def close_connections(brokers: RegionBrokers, names: Sequence[str]) -> list[str]:
    """Closes connections by name. Returns those that did not close at the second attempt either.

    Args:
        brokers: asked by a new connection after a timeout.
        names: the names of the connections in the management API.

    Raises:
        ManagementError: the API does not answer, or refuses.
    """
    left, silent, hanging = list(names), set[str](), list[str]()
    while left:
        with brokers.management() as management:
            try:
                while left:
                    management.delete(api_path("connections", left[0]))
                    left.pop(0)
            except ManagementError as error:
                if error.status:
                    raise
                name = left.pop(0)
                # The tunnel to the broker may have failed instead.
                (hanging if name in silent else left).append(name)
                silent.add(name)
    return hanging
