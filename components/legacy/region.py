"""`Region` and `Joined`, for programs of releases up to 0.5.0, which ran a region's steps themselves."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

import pulumi

from warren.components.clouds import build_cloud
from warren.components.guards.outside.rules import check_outside_links
from warren.components.guards.protection import allow_renewals
from warren.components.regions.peer import Peer, describe_peer
from warren.components.regions.region import RegionComponent, RegionResources
from warren.components.regions.shared_parts import SharedParts
from warren.components.settings import Settings, SettingsError
from warren.components.settings.load import complete_settings
from warren.components.settings.models.mesh import Mesh
from warren.components.settings.models.region import RegionBase
from warren.components.shared.context import Context
from warren.components.shared.internals import get_internals
from warren.components.state.deployed import keep_deployed_providers
from warren.components.state.resources import REGION

_Step = tuple[SharedParts, Mapping[str, Peer]]


@dataclass(frozen=True)
class RegionArgs:
    context: Context
    settings: RegionBase
    mesh: Mesh = field(default_factory=Mesh)


class Region(RegionComponent):
    """A region's cluster and namespace. New programs use `RabbitMQCluster`, which needs no further step."""

    def __init__(
        self, name: str, args: RegionArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        if args.settings.has_existing_namespace():
            # Only a guard keeps the Namespace that such a region has deployed.
            raise SettingsError(
                f"regions.{name}.existing_namespace: `Region` does not support it; use Estate or "
                "RabbitMQCluster"
            )
        super().__init__(REGION, name, None, allow_renewals(opts))
        context = keep_deployed_providers(args.context, opts)
        # Not a child of the region: another parent would change the URNs of all its resources.
        cloud = build_cloud(name, context, args.settings, opts)
        self._internals = RegionResources(self, name, context, args.settings, args.mesh, cloud)
        # Other regions' brokers need only the ranges. The address follows with this region's brokers.
        self._internals.as_peer = describe_peer(context.host(name), args.settings, cloud, "", ())

    def start_brokers(self, args: _Step) -> None:
        self._internals.create_brokers(*args)
        broker = self._internals.broker
        self.register_outputs({"host": broker.host, "server_name": broker.server_name})

    def add_services(self, args: _Step) -> None:
        self._internals.create_services(*args)


class Joined:
    """Gives the arguments of its regions' steps. The further arguments are those of `SharedParts`."""

    def __init__(
        self,
        context: Context,
        settings: Settings,
        regions: Mapping[str, Region],
        *parts: Any,
        **named_parts: Any,
    ) -> None:
        complete = complete_settings(settings, context.stack, context.project)
        complete = check_outside_links(context, complete)
        self._stack, self._regions = SharedParts(context, complete, *parts, **named_parts), regions

    def brokers(self, name: str) -> _Step:
        """Returns the arguments of `start_brokers`. All regions must exist."""
        del name
        return self._stack, {
            key: get_internals(region).as_peer for key, region in self._regions.items()
        }

    def services(self, name: str, name_servers: Any = ()) -> _Step:
        """Returns the arguments of `add_services`. All regions' brokers must have been started."""
        stack, peers = self.brokers(name)
        return replace(stack, name_servers=name_servers), peers
