"""The logins that a `VirtualHost` hands out. In a failover, these are logins that the brokers have."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

import pulumi

from warren.components.hold.logins import (
    list_generated_passwords,
    read_deployed_vhost,
    read_generated_passwords,
    read_other_users,
)
from warren.components.hold.outage import get_outage
from warren.components.hold.outputs import DeployedEntries, warn_of_held_login
from warren.components.rabbitmq.cluster_reference import ClusterFacts, ClusterHandle
from warren.components.shared.inputs import replace_unknown
from warren.components.shared.large_outputs import Opaque, gather_secret
from warren.components.state.later_lines import compute_at_end
from warren.components.topology.owned import OwnedDefinitions
from warren.components.topology.passwords import hash_password
from warren.components.virtual_host.credentials import ClusterCredentials, Login

_Entries = Mapping[str, str]


class Logins:
    """The users of one vhost in its clusters.

    Args:
        name: the vhost's first name in the program.
        vhost: its name in RabbitMQ.
        declared: the program's logins, by user.
        lenders: the logins of the vhost that has declared a user first, by user.

    Attributes:
        applied: the vhost's definitions in each cluster, unless a failover leaves them out.
        deployed: the vhost in each cluster that has it; empty unless a failover holds the definitions.
        requested: the users whose credentials the program has asked for so far.
    """

    def __init__(
        self,
        name: str,
        vhost: str,
        clusters: Mapping[str, ClusterHandle],
        declared: Mapping[str, Login],
        lenders: Mapping[str, Logins],
    ) -> None:
        self._name = name
        self._clusters = clusters
        self._credentials = {key: ClusterCredentials(one) for key, one in clusters.items()}
        self._declared = declared
        self._lenders = lenders
        self._is_held = get_outage().holds_definitions
        self.applied: dict[str, OwnedDefinitions] = {}
        self.requested: set[str] = set()
        self._added: dict[str, set[str]] = {}
        self.deployed = {
            cluster: found
            for cluster in (clusters if self._is_held else ())
            if (found := read_deployed_vhost(f"{name}-{cluster}"))
        }
        self._vhosts = {vhost, *(found.name for found in self.deployed.values())}

    def read_moved_users(self, facts: ClusterFacts) -> Mapping[str, str]:
        """Returns the password hashes of the users that a failover leaves with another owner in a cluster."""
        instance = facts.context.cluster_name(facts.region)
        return read_other_users(instance, self._vhosts) if self._is_held else {}

    def list_needed_users(self, cluster: str) -> pulumi.Input[Collection[str]]:
        """Returns the users that a failover has to add to a cluster, since the program hands them out."""
        missing = self._list_missing_users(cluster)

        def take_requested() -> list[str]:
            self._added[cluster] = missing & self.requested
            return sorted(self._added[cluster])

        return compute_at_end(take_requested) if missing else []

    def request_user(self, user: str) -> None:
        """Has a failover add a user. An `apply` may ask when a cluster's document is complete already."""
        self.requested.add(user)
        lender = self._lenders.get(user, self)
        for cluster, added in self._added.items():
            if user in self._list_missing_users(cluster) - added:
                added.add(user)
                after = [lender.applied[cluster].job] if cluster in lender.applied else []
                self.applied[cluster].add_users(user, sorted(added), after)

    def _list_missing_users(self, cluster: str) -> set[str]:
        vhost = self.deployed.get(cluster)
        return self._declared.keys() - vhost.applications.keys() if vhost else set()

    def build_credentials(self, user: str, cluster: str) -> pulumi.Output[_Entries]:
        """Returns a user's connection settings, which are known once the cluster has the user."""
        entries = self._credentials[cluster].build_entries(self._describe_login(user, cluster))
        if cluster not in self.applied:
            return entries
        return pulumi.Output.secret(self.applied[cluster].applied).apply(lambda _: entries)

    def build_all_credentials(self) -> pulumi.Output[Mapping[str, Mapping[str, _Entries]]]:
        """Returns the credentials by cluster and user; secret."""
        declared = self._build_table(dict.fromkeys(self._clusters, self._declared))
        if not self._is_held:
            return declared
        deployed = self._build_table(
            {name: one.applications for name, one in self.deployed.items()}
        )
        both = pulumi.Output.all(
            deployed.apply(Opaque), replace_unknown(declared.apply(Opaque), Opaque({}))
        )
        return both.apply(lambda tables: self._select_running(tables[0].value, tables[1].value))

    def _build_table(
        self, users: Mapping[str, Collection[str]]
    ) -> pulumi.Output[Mapping[str, Any]]:
        return gather_secret(
            {
                cluster: gather_secret(
                    {user: self.build_credentials(user, cluster) for user in names}
                )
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
        vhost = self.deployed.get(cluster)
        if vhost is not None and user not in self._declared:
            password = read_generated_passwords(self._name, [user]).get(user)
            return Login(user, vhost.applications[user], password)
        vhosts = self._declared[user].vhosts
        if vhost is not None:
            vhosts = vhost.applications.get(user, [vhost.name] if vhosts else [])
        return Login(user, vhosts, self._lenders.get(user, self)._choose_password(user, cluster))

    def _choose_password(self, user: str, cluster: str) -> pulumi.Output[str] | None:
        """A user that stays with its former owner keeps its password too."""
        declared = self._declared[user].password
        if declared is None or not self._is_held:
            return declared

        def check_declared(password: str, deployed: str) -> str:
            if user in self.requested and hash_password(user, password) != deployed:
                warn_of_held_login(user)
            return password

        def choose(facts: ClusterFacts) -> pulumi.Output[str]:
            deployed = self.read_moved_users(facts).get(user)
            if deployed is None:
                return declared
            for password in list_generated_passwords():
                if hash_password(user, password) == deployed:
                    return pulumi.Output.secret(password)
            return declared.apply(lambda password: check_declared(password, deployed))

        return self._clusters[cluster].facts.apply(choose)
