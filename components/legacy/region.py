"""`warren:region:Region`, for programs of releases up to 0.5.0, which ran a region's steps themselves."""

from __future__ import annotations

from dataclasses import replace

import pulumi

from warren.components.clouds import build_cloud
from warren.components.guards.protection import allow_renewals
from warren.components.regions.steps import BrokersArgs, RegionArgs, RegionSteps
from warren.components.state.deployed import keep_deployed_providers
from warren.components.state.resources import REGION

__all__ = ["BrokersArgs", "Region", "RegionArgs"]


class Region(RegionSteps):
    """A region's cluster and namespace. New programs use `RabbitMQCluster`, which needs no further step."""

    def __init__(
        self, name: str, args: RegionArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(REGION, name, None, allow_renewals(opts))
        args = replace(args, context=keep_deployed_providers(args.context, opts))
        # Not a child of the region: another parent would change the URNs of all its resources.
        self._create_namespace(name, args, build_cloud(name, args.context, args.settings, opts))

    def start_brokers(self, args: BrokersArgs) -> None:
        super().start_brokers(args)
        self.register_outputs({"host": self.broker.host, "server_name": self.broker.server_name})
