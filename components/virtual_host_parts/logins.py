"""The logins that a `VirtualHost` hands out. In a failover, these are logins that the brokers have."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

import pulumi

from warren.components.hold.logins import read_deployed_vhost, read_generated_passwords
from warren.components.hold.outage import get_outage
from warren.components.hold.outputs import DeployedEntries, warn_of_held_login
from warren.components.rabbitmq.cluster_reference import ClusterHandle
from warren.components.shared.inputs import replace_unknown, resolve_mapping
from warren.components.state.later_lines import compute_at_end
from warren.components.topology.owned import OwnedDefinitions
from warren.components.virtual_host_parts.credentials import Login, build_login_entries

_Entries = Mapping[str, str]


class Logins:
    """The users of one vhost in its clusters.

    Args:
        name: the vhost's first name in the program.
        declared: the program's logins, by user.

    Attributes:
        applied: the vhost's definitions in each cluster, unless a failover leaves them out.
        deployed: the vhost in each cluster that has it; empty unless a failover holds the definitions.
        requested: the users whose credentials the program has asked for so far.
    """

    def __init__(
        self, name: str, clusters: Mapping[str, ClusterHandle], declared: Mapping[str, Login]
    ) -> None:
        self._name = name
        self._clusters = clusters
        self._declared = declared
        self._is_held = get_outage().holds_definitions
        self.applied: dict[str, OwnedDefinitions] = {}
        self.requested: set[str] = set()
        self.deployed = {
            cluster: vhost
            for cluster in (clusters if self._is_held else ())
            if (vhost := read_deployed_vhost(f"{name}-{cluster}"))
        }

    def list_needed_users(self, cluster: str) -> pulumi.Input[Collection[str]]:
        """Returns the users that a failover has to add to a cluster, since the program hands them out."""
        vhost = self.deployed.get(cluster)
        missing = self._declared.keys() - vhost.applications.keys() if vhost else set[str]()
        return compute_at_end(lambda: sorted(missing & self.requested)) if missing else []

    def build_credentials(self, user: str, cluster: str) -> pulumi.Output[_Entries]:
        """Returns a user's connection settings, which are known once the cluster has the user."""
        entries = build_login_entries(self._describe_login(user, cluster), self._clusters[cluster])
        if cluster not in self.applied:
            return pulumi.Output.secret(entries)
        return pulumi.Output.secret(self.applied[cluster].applied.apply(lambda _: entries))

    def build_all_credentials(self) -> pulumi.Output[Mapping[str, Mapping[str, _Entries]]]:
        """Returns the credentials by cluster and user; secret."""
        declared = self._build_table(dict.fromkeys(self._clusters, self._declared))
        if not self._is_held:
            return pulumi.Output.secret(declared)
        deployed = self._build_table(
            {name: one.applications for name, one in self.deployed.items()}
        )
        both = pulumi.Output.all(deployed, replace_unknown(declared, {}))
        return pulumi.Output.secret(both).apply(lambda tables: self._select_running(*tables))

    def _build_table(
        self, users: Mapping[str, Collection[str]]
    ) -> pulumi.Output[Mapping[str, Any]]:
        return resolve_mapping(
            {
                cluster: {user: self.build_credentials(user, cluster) for user in names}
                for cluster, names in users.items()
            }
        )

    def _select_running(
        self, deployed: Mapping[str, Any], declared: Mapping[str, Any]
    ) -> Mapping[str, Mapping[str, _Entries]]:
        running: dict[str, Mapping[str, _Entries]] = {}
        for cluster in self.applied:
            users = declared.get(cluster, {})
            is_new = cluster not in deployed
            added = {user: users[user] for user in users if is_new or user in self.requested}
            running[cluster] = DeployedEntries(
                added | deployed.get(cluster, {}), users, warn_of_held_login
            )
        return DeployedEntries(running, declared, warn_of_held_login)

    def _describe_login(self, user: str, cluster: str) -> Login:
        declared = self._declared.get(user)
        vhost = self.deployed.get(cluster)
        if vhost is None:
            return self._declared[user]
        if declared is None:
            password = read_generated_passwords(self._name, [user]).get(user)
            return Login(user, vhost.applications[user], password)
        granted = [vhost.name] if declared.vhosts else []
        return Login(user, vhost.applications.get(user, granted), declared.password)
