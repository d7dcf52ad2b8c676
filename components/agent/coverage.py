"""What agents need to know about the stack to count the messages that a failover would lose.

The decision itself is theirs: `warren_agent_coverage.erl`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from warren.components.link_monitoring import CopiedExchange
from warren.components.settings.models.dr import Dr, list_application_exchanges
from warren.components.settings.models.topology.routing import reachable_nodes, reachable_queues
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.rules.protection import judge_protection


def find_entry_exchanges(
    topology: Topology, copies: Sequence[CopiedExchange]
) -> dict[CopiedExchange, list[str]]:
    """Returns, for each copy, the other exchanges whose messages reach its queues through the copied one.

    A message records only the exchange that it was published to. An exchange that is not copied is left
    out if it also reaches a queue without passing a copied one, since a message's route is then unknown.

    Args:
        topology: the region's topology.
    """
    groups: defaultdict[tuple[str, str], dict[str, CopiedExchange]] = defaultdict(dict)
    for copy in copies:
        groups[copy.target, copy.vhost][copy.exchange] = copy
    entry_exchanges: defaultdict[CopiedExchange, list[str]] = defaultdict(list)
    for (_, name), copied in groups.items():
        if (vhost := topology.vhosts.get(name)) is None:
            continue
        for entry in sorted({*vhost.exchanges, *copied}):
            if entry in copied or not reachable_queues(vhost, entry, copied):
                for kind, passed in reachable_nodes(vhost, ("exchange", entry)):
                    if kind == "exchange" and passed != entry and passed in copied:
                        entry_exchanges[copied[passed]].append(entry)
    return dict(entry_exchanges)


def list_expiring_queues(region: str, topology: Topology) -> list[tuple[str, str]]:
    """Returns vhost and name of a region's queues that expire without consumers, as they do in a standby."""
    gaps = judge_protection(Dr(primary=region), (), topology).gaps
    return [(gap.vhost, queue) for gap in gaps if gap.cause == "expires" for queue in gap.queues]


def list_uncopied_queues(
    region: str, topology: Topology, dr: Dr, copies: Sequence[CopiedExchange]
) -> list[dict[str, Any]]:
    """Returns the vhosts and queues of a region that the stack keeps from a standby on purpose.

    These are vhosts that `dr.copies` does not name, queues behind exchanges that a pattern leaves out, and
    queues that are declared for other regions than the standby. An item without `queues` is a whole vhost.

    Args:
        region: the copies' source.
    """
    uncopied: list[dict[str, Any]] = []
    named = {item.vhost for item in dr.copies}
    source_vhosts = topology_in_region(topology, region).vhosts
    for target in sorted({copy.target for copy in copies}):
        target_vhosts = topology_in_region(topology, target).vhosts
        for name, vhost in sorted(source_vhosts.items()):
            copied = {one.exchange for one in copies if (one.target, one.vhost) == (target, name)}
            if name not in target_vhosts or (named and name not in named and not copied):
                uncopied.append({"target": target, "vhost": name})
                continue
            queues = {
                queue
                for one in set(list_application_exchanges(vhost)) - copied
                for queue in reachable_queues(vhost, one)
            }
            if queues:
                queues -= {queue for one in copied for queue in reachable_queues(vhost, one)}
            if queues := queues | (vhost.queues.keys() - target_vhosts[name].queues.keys()):
                uncopied.append({"target": target, "vhost": name, "queues": sorted(queues)})
    return uncopied
