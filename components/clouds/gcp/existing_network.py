"""`warren:clouds:GcpExistingVpc`: looks up and checks a subnet of an existing VPC network.

It creates nothing, also no IAM bindings in the host project of a Shared VPC.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator
from dataclasses import dataclass

import pulumi
from pulumi_gcp import compute

from warren.components.clouds.clusters.lookups import Ask, ask_cloud
from warren.components.clouds.clusters.network_checks import (
    OWN_NETWORK,
    RefuseNetwork,
    require_valid_network,
    validate_subnet_ranges,
)
from warren.components.clouds.gcp.network import PODS_RANGE, NetworkAttachment
from warren.components.settings.models.clouds.gcp.existing_network import GcpExistingNetwork
from warren.components.settings.models.clouds.values import is_known
from warren.components.settings.validation.model import Finding
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
    format_input,
    resolve_model,
)
from warren.components.shared.pending import Pending


@dataclass(frozen=True)
class GcpExistingVpcArgs:
    """Arguments of the lookup.

    Attributes:
        project: the region's project, which also has the network unless that is a Shared VPC.
        lost: whether the region is unavailable. A lookup would fail the whole `up`, so there is none.
    """

    settings: GcpExistingNetwork
    project: pulumi.Input[str]
    region: pulumi.Input[str]
    refuse: RefuseNetwork
    lost: bool = False
    ask: Ask = ask_cloud


class GcpExistingVpc(pulumi.ComponentResource):
    """The VPC network of a region; its name is the region's.

    Attributes:
        attachment: the cluster's place in the network. Its subnet fails if the network can't be used.
        pods: the addresses of the pods' range, which stand for a lookup if the settings have none.
    """

    attachment: NetworkAttachment
    pods: str

    def __init__(
        self, name: str, args: GcpExistingVpcArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpExistingVpc", name, None, opts)
        settings = args.settings
        project = as_input(settings.host_project or args.project)
        findings, self.pods = None, settings.pods_cidr

        @functools.cache
        def look_up() -> pulumi.Output[compute.GetSubnetworkResult]:
            return compute.get_subnetwork_output(
                name=as_input(settings.subnet),
                project=project,
                region=args.region,
                opts=pulumi.InvokeOutputOptions(parent=self),
            )

        def validate() -> pulumi.Output[list[Finding]]:
            # A network that the program itself creates has generated names too.
            is_own = is_known(settings.vpc) and _is_created_by_warren(name, settings)
            return pulumi.Output.all(resolve_model(settings), look_up()).apply(
                lambda known: [*_validate_network(*known, is_own=is_own)]
            )

        def find_pods() -> pulumi.Output[object]:
            return pulumi.Output.from_input(
                apply_inputs(_find_range, look_up(), settings.pods_range)
            )

        if not args.lost:
            findings = args.ask("network", validate)
            self.pods = self.pods or Pending("dummy", args.ask("pods", find_pods))
        subnet = format_input(
            "projects/{}/regions/{}/subnetworks/{}", project, args.region, settings.subnet
        )
        self.attachment = NetworkAttachment(
            network=format_input("projects/{}/global/networks/{}", project, settings.vpc),
            subnet=require_valid_network(args.refuse, findings, subnet),
            pods_range=settings.pods_range,
            services_range=settings.services_range,
            control_plane=settings.control_plane,
        )
        self.register_outputs({})


def _find_range(subnet: compute.GetSubnetworkResult, name: str) -> object:
    """Returns the addresses of a secondary range; unknown in an offline plan, or if the cluster fails."""
    ranges = {item.range_name: item.ip_cidr_range for item in subnet.secondary_ip_ranges or ()}
    return ranges.get(name, pulumi.UNKNOWN)


def _validate_network(
    settings: GcpExistingNetwork, subnet: compute.GetSubnetworkResult, *, is_own: bool
) -> Iterator[Finding]:
    if not subnet.network:
        return
    if is_own:
        yield "vpc", OWN_NETWORK
    if (vpc := subnet.network.rpartition("/")[2]) != settings.vpc:
        yield "vpc", f"subnet {settings.subnet} is in {vpc}; write that, or another subnet"
    yield from validate_subnet_ranges(settings.cidr, settings.subnet, [subnet.ip_cidr_range])
    ranges = {item.range_name: item.ip_cidr_range for item in subnet.secondary_ip_ranges or ()}
    for key, name in (
        ("pods_range", settings.pods_range),
        ("services_range", settings.services_range),
    ):
        if name is not None and name not in ranges:
            yield (
                key,
                f"the subnet has no secondary range {name}; add it, or write one of {[*ranges]}",
            )
    pods = ranges.get(settings.pods_range)
    if settings.pods_cidr and pods not in (None, settings.pods_cidr):
        yield "pods_cidr", f"the range {settings.pods_range} is {pods}; write that"


def _is_created_by_warren(region: str, settings: GcpExistingNetwork) -> bool:
    """Returns whether warren created the network. Networks have no labels, so this goes by the names that
    Pulumi generates for `GcpNetwork`. A network with `host_project` is never warren's.
    """
    generated = re.compile(rf"{re.escape(region)}-[0-9a-f]{{7}}")
    named = all(generated.fullmatch(name) for name in (settings.vpc, settings.subnet))
    return named and settings.pods_range == PODS_RANGE and settings.host_project is None
