"""Repairs federation links in running brokers, with administrator rights.

A link whose upstream binding is missing transfers nothing: it creates the binding when it starts, so it is
restarted (`rabbit_federation_mgmt.erl`, is_authorized_policies). That loses nothing: messages stay in the
upstream's queue, and those in flight are delivered again.

If a link is stopped while it connects, its process ends, but its connection stays open until the downstream's
broker restarts: it answers heartbeats, and has no channel (`rabbit_federation_link_util`, start_conn_ch:
exits are trapped only after the setup). Each change of a link's upstreams may leave some. They count against
the connection limit of the link's user, and when that is reached, the link itself is refused (`not_allowed`).
Some orphans already consume, and hold messages up to the link's prefetch. When they are closed, the messages
are requeued; a live link that is closed by mistake reconnects.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from warren.clients.stack.region import ACCESS_ERRORS, RegionBrokers, explain_failure
from warren.components.settings.models.links import link_user_name
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.observe.status.connections import close_connections
from warren.observe.status.links import LinkStatus
from warren.observe.status.status_model import StackStatus
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command

_STATES_WITHOUT_ORPHANS = ("running", "ended", "silent", "incomplete", "unknown", "standby")


def restart_silent_links(
    status: StackStatus, outputs: StackOutputs[str], directory: Path, progress: Progress
) -> list[str]:
    """Restarts links that transfer nothing. Returns one line for each.

    Raises:
        WarrenError: a link could not be restarted.
    """
    lines: list[str] = []
    paths: dict[str, list[str]] = {}
    for link in status.links:
        for item in link.restarts:
            lines.append(
                f"{link.name}: {item.thing} transfers nothing, though it is running in {item.region}"
            )
            progress(f"{lines[-1]}; restarting it")
            paths.setdefault(item.region, []).append(item.path)
    for region in sorted(paths):
        try:
            brokers = RegionBrokers(outputs, region, directory)
            with brokers.management() as management:
                for path in paths[region]:
                    management.delete(path)  # if it is gone, it was restarted in the meantime
        except ACCESS_ERRORS as error:
            raise WarrenError(
                f"Cannot restart a link in {region}: {explain_failure(error)}.",
                f"Fix this, and run `{suggest_command('warren up')}` again.",
            ) from None
    return lines


class OrphanCloser:
    """Closes connections that were seen twice without a channel, or twice beside another consumer.

    A live link opens its channel at once, so that it is never seen twice without one.
    """

    def __init__(self, outputs: StackOutputs[str], directory: Path, progress: Progress) -> None:
        self._outputs = outputs
        self._directory = directory
        self._progress = progress
        self._seen: set[tuple[str, str]] = set()

    def close_orphans(self, status: StackStatus) -> None:
        """Checks the source regions of unhealthy links. Skips regions that do not answer."""
        ill = [
            link
            for link in status.links
            if link.state not in _STATES_WITHOUT_ORPHANS or link.rivals
        ]
        for region in sorted({link.from_ for link in ill}):
            try:
                brokers = RegionBrokers(self._outputs, region, self._directory)
                self._close_in_region(brokers, [link for link in ill if link.from_ == region])
            except (WarrenError, *ACCESS_ERRORS):
                continue

    def _close_in_region(self, brokers: RegionBrokers, links: Sequence[LinkStatus]) -> None:
        region = brokers.name
        with brokers.management() as management:
            suspects = list_connections_without_channel(
                management.get("/api/connections") or [], links
            )
        suspects += [item.connection for link in links for item in link.rivals]
        again = [name for name in suspects if (region, name) in self._seen]
        self._seen |= {(region, name) for name in suspects}
        if closed := len(again) - len(close_connections(brokers, again)):
            self._progress(f"{region}: closed {closed} orphaned connections of links")


def list_connections_without_channel(
    connections: Sequence[Mapping[str, Any]], links: Sequence[LinkStatus]
) -> list[str]:
    """Returns the names of the links' connections that have no channel. Pure."""
    # The users of all generations.
    users = tuple(
        link_user_name(f"{link.from_}.{link.to}", 1).rpartition(":")[0] + ":" for link in links
    )
    return [
        str(item["name"])
        for item in connections
        if str(item.get("user", "")).startswith(users) and item.get("channels") == 0
    ]
