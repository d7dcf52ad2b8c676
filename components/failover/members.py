"""Lets the members of a `Failover` in one program know each other, in whatever order they are created."""

from __future__ import annotations

import asyncio
import itertools
import sys
from collections.abc import Sequence
from typing import Any

import pulumi

from warren.components.guards.rollout import SharedRollout
from warren.components.regions.deferred import DeferredOutputs
from warren.components.regions.peer import Peer
from warren.components.settings.keywords.validation import build_argument_error
from warren.components.shared.client_settings import Endpoint
from warren.components.shared.inputs import as_input_list
from warren.components.shared.pending import Pending
from warren.components.shared.sdk_internals import is_registering_transform
from warren.components.shared.stack_outputs import RegionOutputs, serialize_outputs
from warren.components.state.claims import explain_error, get_claims

_FIELDS = (
    "egress",
    "network",
    "ranges",
    "host",
    "port",
    "heartbeat",
    "protocols",
    "hosts",
    "outputs",
)
_PAUSE_SECONDS = 0.05
_PAUSES_UNTIL_WARNING = 600
_PAUSES = 40
"""How often the SDK's loop has to have paused until a program without an end event counts as ended."""


class Members:
    """The members that a program creates. Pulumi gets none of their resources until all have been checked.

    Each member has the others as deferred Outputs, so that no resource depends on the program's order.

    Args:
        names: the members to wait for.

    Attributes:
        rollout: the order of their restarts.
    """

    def __init__(self, names: Sequence[str]) -> None:
        self._missing = list(names)
        self._later = DeferredOutputs()
        self._fields: dict[str, dict[str, Any]] = {
            name: {key: self._later.create() for key in _FIELDS} for name in names
        }
        self._complete: asyncio.Future[Sequence[pulumi.Resource]] = asyncio.Future()
        self.rollout = SharedRollout(self._complete)
        has_end = get_claims().call_at_end(self._end_program)
        self._watching = asyncio.ensure_future(self._watch_program(has_end=has_end))

    @property
    def is_complete(self) -> bool:
        return self._complete.done()

    def raise_failure(self) -> None:
        """Raises the error for which the members were abandoned, if any."""
        if self.is_complete:
            self._complete.result()

    def build_gate(self) -> pulumi.ResourceOptions:
        """Returns the options with which a member waits for the others."""
        return pulumi.ResourceOptions(depends_on=pulumi.Output.from_input(self._complete))

    def describe_peer(self, name: str, server_name: str) -> Peer:
        fields = self._fields[name]
        return Peer(
            [Pending(f"the egress of {name}", fields["egress"], 0)],
            [Pending(f"the network of {name}", fields["network"], 0)],
            [Pending(f"the address of {name}", fields["ranges"], 0)],
            Endpoint(
                fields["host"],
                fields["port"],
                server_name,
                fields["heartbeat"],
                fields["protocols"],
            ),
            fields["hosts"],
        )

    def get_outputs(self, name: str) -> Any:
        """Returns a member's `RegionOutputs`, serialized, as an Output."""
        return self._fields[name]["outputs"]

    def add(self, name: str, peer: Peer, outputs: RegionOutputs[pulumi.Input[str]]) -> None:
        """Gives the other members a new one's values, and releases all members after the last."""
        if name in self._missing:
            self._missing.remove(name)
            endpoint = peer.endpoint
            values = (
                as_input_list(peer.egress),
                as_input_list(peer.network),
                as_input_list(peer.load_balancer_ranges),
                endpoint.host,
                endpoint.port,
                endpoint.heartbeat,
                endpoint.protocols,
                peer.hosts,
                serialize_outputs(outputs),
            )
            for key, value in zip(_FIELDS, values, strict=True):
                self._later.resolve(self._fields[name][key], value)
        if not self._missing and not self.is_complete:
            self._complete.set_result([])

    def abandon(self, error: BaseException) -> None:
        """Lets all resources of the members fail, and keeps the program's other components back."""
        if self.is_complete:
            return
        claims = get_claims()
        explained = explain_error(error)
        claims.refusal = claims.refusal or explained
        self._complete.set_exception(explained)
        self._later.fail(explained)

    def _end_program(self) -> None:
        findings = [
            (
                (),
                f"'{name}' has a role, and the program has created no such member. Create "
                f'RabbitMQCluster("{name}", failover=...), not inside an apply; or, if another stack has '
                f"{name}, add its record to peers",
            )
            for name in self._missing
        ]
        self.abandon(sys.exception() or build_argument_error("Failover", "", findings))

    async def _watch_program(self, *, has_end: bool) -> None:
        """The loop runs only while the program waits or has ended, and mocks answer at once."""
        for pauses in itertools.count():
            if self.is_complete:
                return
            if self._missing and is_registering_transform():
                text = (
                    "a transform is registered between two members. Pulumi then waits for the first member, "
                    f"which waits for '{self._missing[0]}'; register transforms before the first member"
                )
                self.abandon(build_argument_error("Failover", "", [((), text)]))
            elif pauses == _PAUSES and not has_end:
                self._end_program()
            elif pauses == _PAUSES_UNTIL_WARNING:
                pulumi.log.warn(
                    "Failover: the program waits for something between two members. If that is the first "
                    "member or its output, the wait never ends: create all members first"
                )
            await asyncio.wait([self._complete], timeout=_PAUSE_SECONDS)
