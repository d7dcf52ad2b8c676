"""The configuration of a region's agents: what to measure, and how to fence.

`warren_agent_config.erl` reads this format. Both are tested against the examples in
`tests/golden/erlang`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from warren.components.rabbitmq.broker.names import (
    DIST_DIRECTORY,
    LINKS_DIRECTORY,
    OWN_TLS_DIRECTORY,
    PRIMARY_PORT,
    TLS_DIRECTORY,
    external_client_file,
)
from warren.components.settings.models.automatic import AutomaticFailover
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.values import duration_ms
from warren.components.shared.link_monitoring import REPLICATION, WatchedLink

VERSION = 1


@dataclass(frozen=True)
class FenceConfiguration:
    """The configuration of fencing for a region's agents.

    Attributes:
        members: the regions that can become primary.
        without_quorum: `dr.without_quorum`: `closed` or `open`.
        outgoing_queues: vhost and name of the queues with the region's role for other regions.
        incoming_queues: vhost and name of the queues that receive other regions' roles.
        probe: vhost and name of the queue that tests whether brokers confirm messages.
        port: port of the page /primary.
        exchanges: exchanges that only applications publish to. Messages that they get while the region is
            closed are counted.
        exempt: users that the brokers' watchdog lets in while the region is closed; None without one.
        automatic: `dr.automatic`; None if it is off.
    """

    members: Sequence[str]
    without_quorum: str
    outgoing_queues: Sequence[tuple[str, str]]
    incoming_queues: Sequence[tuple[str, str]]
    probe: tuple[str, str]
    port: int = PRIMARY_PORT
    exchanges: Sequence[tuple[str, str]] = ()
    exempt: Sequence[str] | None = None
    automatic: AutomaticFailover | None = None

    def to_data(self) -> dict[str, Any]:
        """Returns it in the format that the agent reads."""
        return {
            "members": sorted(self.members),
            "alone": self.without_quorum,
            "out": [_queue_reference(*item) for item in sorted(self.outgoing_queues)],
            "in": [_queue_reference(*item) for item in sorted(self.incoming_queues)],
            "probe": _queue_reference(*self.probe),
            "port": self.port,
            "exchanges": [{"vhost": vhost, "exchange": name} for vhost, name in self.exchanges],
            **({} if self.exempt is None else {"exempt": sorted(self.exempt)}),
            **({"automatic": self._serialize_automatic(self.automatic)} if self.automatic else {}),
        }

    def _serialize_automatic(self, automatic: AutomaticFailover) -> dict[str, Any]:
        return {
            "voters": sorted([*self.members, *filter(None, [automatic.witness])]),
            "lease_ms": duration_ms(automatic.lease),
            "max_lag_ms": duration_ms(automatic.max_lag),
            "max_stall_ms": duration_ms(automatic.max_stall),
            "hold_down_ms": duration_ms(automatic.hold_down),
        }


def build_agent_configuration(
    region: str,
    topology: Topology,
    links: Sequence[WatchedLink],
    certificates: Mapping[str, str] | None = None,
    fence: FenceConfiguration | None = None,
    *,
    backup: bool = False,
    exclusions: Mapping[str, Sequence[str] | None] | None = None,
    observed: Mapping[str, Sequence[tuple[str, str]]] | None = None,
) -> dict[str, Any]:
    """Returns the configuration of the agents of `region`.

    Args:
        links: the links of the whole stack; those of other regions are ignored.
        certificates: certificate files in a broker's pod, by purpose; the agent reports when they expire.
        fence: the configuration of fencing; None without it.
        backup: whether the stack has backups, whose age the agent reports.
        exclusions: what the replication of queues leaves out (`warren.components.settings.models.dr`).
        observed: under `out` and `in`, vhost and name of the queues for roles between this region and its
            observers, or the regions that it observes.
    """
    # Sorted, so that another primary does not change the configuration.
    region_links = sorted(
        (link for link in links if region in (link.source, link.target)), key=lambda link: link.name
    )
    sources = {
        link.source: link.name
        for link in region_links
        if (link.kind, link.target) == (REPLICATION, region)
    }
    role_queues = {
        direction: [_queue_reference(*item) for item in queues]
        for direction, queues in (observed or {}).items()
    }
    return {
        **({"observed": role_queues} if any(role_queues.values()) else {}),
        **({"replication": {"sources": sources, "excluded": exclusions or {}}} if sources else {}),
        **({} if fence is None else {"fence": fence.to_data()}),
        **({"backup": True} if backup else {}),
        "v": VERSION,
        "region": region,
        "queues": [_queue_reference(*item) for item in sorted(_list_quorum_queues(topology))],
        "links": [
            {
                "name": link.name,
                "kind": link.kind,
                "from": link.source,
                "to": link.target,
                "backlog": [
                    _queue_reference(item.vhost, item.queue)
                    for item in link.watch.backlog
                    if item.region == region
                ],
                "feeds": [
                    {"vhost": item.vhost, "exchange": item.exchange, "queue": item.queue}
                    for item in link.watch.feeds
                    if item.region == region
                ],
            }
            for link in region_links
        ],
        # An agent of warren 0.11.0 may read this before it gets new code, and requires `copies` and `stream`.
        "copies": [],
        "beats": [
            {"link": link.name, **asdict(beat), "stream": False}
            for link in region_links
            for beat in link.watch.beats
            if region in (beat.source, beat.target)
        ],
        "certificates": [
            {"name": name, "file": file} for name, file in sorted((certificates or {}).items())
        ],
    }


def certificate_files(
    links: Iterable[str], *, has_own_certificate: bool = False, external: Iterable[str] = ()
) -> dict[str, str]:
    """Returns the paths of the certificates in a broker's pod, by purpose.

    Args:
        links: file names of the certificates of the links that the region runs, without extension.
        has_own_certificate: whether the brokers have `broker.certificate`.
        external: the external clusters to which the brokers present a client certificate.
    """
    return {
        "server": f"{TLS_DIRECTORY}/tls.crt",
        "authority": f"{TLS_DIRECTORY}/ca.crt",
        "nodes": f"{DIST_DIRECTORY}/tls.crt",
        **({"applications": f"{OWN_TLS_DIRECTORY}/tls.crt"} if has_own_certificate else {}),
        **{f"link {name}": f"{LINKS_DIRECTORY}/{name}.crt" for name in links},
        **{
            f"external {name}": f"{LINKS_DIRECTORY}/{external_client_file(name)}"
            for name in external
        },
    }


def _list_quorum_queues(topology: Topology) -> Iterator[tuple[str, str]]:
    """Yields vhost and name of the quorum queues, the only ones whose log has the messages' age."""
    for vhost, declared in topology.vhosts.items():
        for name, queue in declared.queues.items():
            if queue.type == "quorum":
                yield vhost, name


def _queue_reference(vhost: str, queue: str) -> dict[str, str]:
    return {"vhost": vhost, "queue": queue}
