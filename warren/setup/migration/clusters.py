"""Access to both sides of a migration: the old cluster, and the stack's regions."""

from __future__ import annotations

import shlex
from collections.abc import Generator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import unquote, urlsplit

from warren.clients.rabbitmq import Login, Management, ManagementError, open_management_url
from warren.clients.stack.region import LiveRegion, ask_regions
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.names.external import MIGRATION_KEY, MIGRATION_UPSTREAM
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.observe.status.parameters import get_declared_parameter
from warren.project.suggestions import suggest_command
from warren.recover.detection import roles


class OldClusterError(WarrenError):
    """The old cluster's management API does not answer, or refuses."""


class OldCluster:
    """The cluster that applications leave.

    Args:
        document: A region's declared definitions, which have its address and login.
        url: The URL of its management API, if the declared one is not to be used.

    Attributes:
        name: Its key under `warren:external`.
        uris: The secret URIs by which brokers connect to it, by vhost: one, or a list.

    Raises:
        WarrenError: No migration is declared; exit code 2.
    """

    def __init__(self, document: JsonMapping, url: str | None = None) -> None:
        declared = get_declared_parameter(document, MIGRATION_KEY)
        self.uris: Mapping[str, str | list[str]] = {
            item["vhost"]: item["value"]["uri"]
            for item in document["parameters"]
            if item["name"] == MIGRATION_UPSTREAM
        }
        if not declared or not self.uris:
            raise WarrenError(
                "The running stack has no migration.",
                "Write the old cluster under warren:external, its name under warren:migration and its vhosts "
                f"under warren:topology, then run `{suggest_command('warren up')}`: docs/import.md.",
                2,
            )
        self.name: str = declared["from"]
        self._url: str = url or declared["management"]
        given = next(iter(self.uris.values()))
        uri = urlsplit(given if isinstance(given, str) else given[0])
        self._login = Login(
            unquote(uri.username or ""), unquote(uri.password or ""), declared["ca"], ""
        )

    def require_impersonator(self) -> None:
        """Raises a `WarrenError` unless the old cluster accepts messages with another user's user-id."""
        with self.management() as client:
            tags = client.get("/api/whoami")["tags"]
        if "impersonator" not in tags:
            command = [
                "rabbitmqctl",
                "set_user_tags",
                self._login.user,
                "administrator",
                "impersonator",
            ]
            raise WarrenError(
                f"{self.name} would refuse messages that have a user-id.",
                f"Nothing was changed. Run there: {shlex.join(command)}",
                2,
            )

    @contextmanager
    def management(self) -> Generator[Management]:
        """Opens its management API.

        Raises:
            OldClusterError: It does not answer, or refuses.
        """
        rights = (
            f"User {self._login.user} needs the tag administrator there, all permissions in the vhosts, and "
            f"the password in the stack's secret warren:external-{self.name}."
        )
        address = "If this machine reaches it at another address, add --management URL."
        try:
            with open_management_url(self._url, self._login) as client:
                user = client.get("/api/whoami")
                if user is None:
                    raise OldClusterError(f"{self._url} is no management API.", address, 2)
                # Others are shown a part of the connections and queues, which would look like none.
                if "administrator" not in user["tags"]:
                    raise OldClusterError(f"Cannot see all of {self.name}.", rights)
                yield client
        except ManagementError as error:
            remedy = {0: address, 401: rights, 403: rights}.get(error.status, "Check its log.")
            raise OldClusterError(
                f"Cannot access {self.name} at {self._url}: {error}.", remedy
            ) from None


@dataclass(frozen=True)
class MigrationClusters:
    """The old cluster and the regions of the stack.

    Attributes:
        primary: The region that applications move to.
        regions: All regions that are not lost, the primary among them.
    """

    old: OldCluster
    primary: LiveRegion
    regions: Mapping[str, LiveRegion]

    def list_possible_primaries(self) -> list[LiveRegion]:
        """Returns the regions that can become primary; none if shovels can't follow the primary."""
        declared = get_declared_parameter(self.primary.declared.document, MIGRATION_KEY)
        return [
            self.regions[name] for name in declared.get("primaries", ()) if name in self.regions
        ]


def connect_clusters(
    outputs: StackOutputs[str], directory: Path, url: str | None = None
) -> MigrationClusters:
    """Connects to the regions. `url` replaces the declared address of the old cluster's management API.

    Raises:
        WarrenError: A region that is not in `dr.lost` does not answer, or no migration is declared.
    """
    names = [name for name in outputs.regions if name not in outputs.lost]
    regions, errors = ask_regions(names, lambda name: LiveRegion(outputs, name, directory))
    for name, error in errors.items():
        raise WarrenError(error.message, f"{error.remedy} If {name} is lost, name it in dr.lost.")
    region_roles = {
        name: roles.parse_role(region.fetch_agent_state()) for name, region in regions.items()
    }
    primary, _ = roles.find_current_primary(region_roles, outputs.primary, outputs.epoch)
    if primary not in regions:
        raise WarrenError(
            f"The primary, {primary}, is in dr.lost.", f"Run `{suggest_command('warren status')}`."
        )
    return MigrationClusters(
        OldCluster(regions[primary].declared.document, url), regions[primary], regions
    )
