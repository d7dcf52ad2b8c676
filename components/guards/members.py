"""What the guard of a cluster has to know and check, if the cluster is a member of a `Failover`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

import pulumi

from warren.components.guards.definitions import read_deployed_epoch
from warren.components.guards.losses import Loss
from warren.components.guards.rollout import SharedRollout
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.replication import VHOST
from warren.components.settings.models.peer_record import PeerRecord
from warren.components.shared.argument_names import name_key
from warren.components.shared.context import Context

_Documents = Sequence[Mapping[str, Any]]


@dataclass(frozen=True)
class Membership:
    """A cluster's place in its `Failover`.

    Attributes:
        shared: the order of restarts of all members in the program.
        is_last: whether the program has created all other members.
        peers: the members in other stacks.
    """

    region: str
    shared: SharedRollout
    is_last: bool
    peers: Mapping[str, PeerRecord]


def find_joining_losses(region: str, documents: _Documents, dr: Dr) -> Iterator[Loss]:
    """Yields a loss if a cluster that serves applications becomes a standby.

    Args:
        documents: the cluster's deployed definitions; none if the cluster is new.
    """
    if documents and region in dr.standby and read_deployed_epoch(documents) is None:
        yield Loss(
            f"standby/{region}",
            f"{region} is running, and would become a standby of {dr.primary}: it would refuse its "
            f"applications, its messages would move to {dr.primary}, and the users and policies of "
            f"{dr.primary} would overwrite those with the same names. The cluster that has the applications "
            "should be the primary",
        )


def find_closing_standbys(
    documents: Mapping[str, Mapping[str, Any]], context: Context, dr: Dr
) -> Iterator[Loss]:
    """Yields the same for the regions of an estate.

    Args:
        documents: the deployed definitions, by the regions' names in the state.
    """
    is_fenced = read_deployed_epoch(list(documents.values())) is not None
    remedy = (
        f"remove it from {name_key('dr.standby')}"
        if is_fenced
        else f"write {name_key('dr.shape')}: none"
    )
    for region in dr.standby if dr.shape == "active-passive" else ():
        document = documents.get(context.resource_name(region))
        for loss in find_joining_losses(region, [document] if document else [], dr):
            kept = f"To keep {region} open, without a replica, {remedy}"
            yield replace(loss, text=f"{loss.text}. {kept}")


def find_leaving_losses(region: str, documents: _Documents) -> Iterator[Loss]:
    """Yields a loss if a cluster without a `Failover` was deployed with one."""
    if read_deployed_epoch(documents) is not None:
        yield Loss(
            f"vhost/{VHOST}",
            f"{region} would leave its Failover, and drop its replicas, which may have the last copy of "
            "another region's messages. Only the last primary then lets applications in; a standby keeps "
            "refusing them",
        )


def validate_first_role(member: Membership, documents: _Documents, dr: Dr) -> Iterator[str]:
    """Yields the error of a new cluster that would take the place of a primary in another stack."""
    if documents or member.region != dr.primary:
        return
    stack = pulumi.get_stack()
    for name, peer in member.peers.items():
        if peer.primary not in (None, member.region):
            yield (
                f"Failover: {member.region} is new and empty, and would replace {peer.primary}, which "
                f"peers.{name} has as the primary. Deploy {member.region} as a standby first. Once `warren "
                f"status --stack {stack}` shows its replica as complete, `warren switchover --to "
                f"{member.region} --stack {stack}` makes it the primary"
            )
            return
