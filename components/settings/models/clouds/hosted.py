"""The settings of a `RabbitMQCluster` in a cloud's `Cluster`, as the region of a stack file."""

from __future__ import annotations

import functools
from collections.abc import Mapping
from typing import Any, cast

from pydantic import create_model

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.base import CloudRegion
from warren.components.settings.validation.model import Loc


class HostedRegion(CloudRegion):
    """What differs from a stack file. Networks may overlap, since a running `Cluster` can't change its own.

    Attributes:
        keeps_address: whether the brokers' load balancer is older than `kubernetes=`.
    """

    existing_namespace: bool = False
    keeps_address: bool = False

    def has_existing_namespace(self) -> bool:
        return self.existing_namespace

    def has_new_network(self) -> bool:
        return vars(self)["network"].existing is None

    def reserves_addresses(self) -> bool:
        return not self.keeps_address and super().reserves_addresses()

    def exclusive_ranges(self) -> Mapping[str | Loc, str]:
        return {}

    def existing_ranges(self) -> Mapping[str | Loc, str]:
        return {}


@functools.cache
def derive_hosted_model(cloud: str) -> type[HostedRegion]:
    region = cast("Any", registry.cloud_facts(cloud).region)
    return create_model(f"Hosted{region.__name__}", __base__=(HostedRegion, region))
