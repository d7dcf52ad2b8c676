"""A `RabbitMQCluster` in a cloud's `Cluster`: the cloud's rules, firewall, addresses and volumes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

import pulumi

from warren.components.clouds.clusters.host import Host
from warren.components.clouds.contract import import_cloud_module
from warren.components.clouds.existing.given import read_storage_class
from warren.components.clouds.region_base import CloudSite
from warren.components.rabbitmq.broker.services import (
    is_correction_postponed,
    read_load_balancer_annotations,
)
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.keywords.validation import ArgumentError, validate_by_model
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.clouds.hosted import HostedRegion
from warren.components.settings.models.clouds.load_balancer import (
    choose_internal_annotations,
    choose_region_annotations,
    has_private_address,
    has_private_load_balancer,
    is_public_load_balancer,
)
from warren.components.settings.rules.ranges import list_public_ports
from warren.components.settings.validation.model import Finding, format_warnings
from warren.components.shared.argument_names import use_wording
from warren.components.shared.context import Context
from warren.components.state.deployed import get_known_state, read_broker_part
from warren.components.state.placeholders import is_postponed
from warren.components.state.resources import (
    STATEFUL_SET,
    Urn,
    read_fields,
    read_property,
)

_SERVICE = "kubernetes:core/v1:Service"
_INGRESS_PORT = 443


def _name_host_keys(host: Host, region: str) -> dict[str, str]:
    """Returns the names of a region's keys that are arguments of its cloud's `Cluster`."""
    network = f"regions.{region}.network.existing"
    return {
        f"regions.{region}.": f"{host.title}: ",
        f"regions.{region}.advertise": "advertise",
        f"regions.{region}.management": "management",
        f"{network}.": f"{host.title}: ",
        **{f"{network}.{key}": f"{host.title}: {name}" for key, name in host.arguments.items()},
        "network.": f"{host.title}'s network.",
    }


class Hosting:
    """The brokers of one region in a host.

    Args:
        own: their settings as a cluster by itself, on any Kubernetes.

    Attributes:
        parser: that of their arguments, which also names the host's.
    """

    def __init__(
        self, host: Host, parser: StackArguments, own: Settings, *, is_member: bool
    ) -> None:
        self._host = host
        self._own = own
        self._region = own.dr.primary
        given = cast("ExistingRegion", own.regions[self._region])
        self._given = given
        self._site = cast("type[CloudSite]", vars(import_cloud_module(host.cloud))["Site"])
        self._ports = list_public_ports(given.broker, is_fenced=is_member)
        self._service = read_broker_part(_SERVICE, f"{self._region}-amqps")
        self.parser = replace(parser, names={**parser.names, **_name_host_keys(host, self._region)})
        if is_member:
            self._site.warn_of_provider(host)

    def parse_settings(self, more: Mapping[str, Any]) -> Settings:
        """Returns the settings with a region of the cloud and `more` arguments, after that cloud's rules."""
        own = self._own
        values = {key: getattr(own, key) for key in own.model_fields_set - {"links", "broker"}}
        region = self.describe_region()
        with use_wording(self.parser.wording):
            region, findings = validate_by_model(type(region))(cast("Any", region))
        self.parser.refuse_keys(("regions", self._region), findings)
        values["regions"] = {self._region: region}
        return replace(self.parser, others=values).parse(more)

    def describe_region(self) -> HostedRegion:
        keys = ("broker", "advertise", "management", "existing_namespace")
        values = {
            **self._site.choose_defaults(self._host),
            **{key: getattr(self._given, key) for key in keys},
            "keeps_address": self._has_unreserved_address(),
        }
        ports = {"public_ports": [*self._ports, _INGRESS_PORT]} if self._host.ports else {}
        return self._host.describe_region(values, ports)

    def create_site(
        self,
        context: Context,
        settings: HostedRegion,
        provider: tuple[pulumi.ProviderResource | None, Sequence[pulumi.Resource]],
        parent: pulumi.Resource,
    ) -> CloudSite:
        """Opens the firewall and creates the cloud's resources. Running brokers keep address and class."""
        host = self._host
        if host.ports and (late := host.ports.add_items(self._list_closed_ports())):
            text = "is complete already, since the program has registered a transform or waited"
            self.parser.refuse(
                [
                    (
                        "kubernetes",
                        f"the firewall of {host.title} {text}; add {late} to its network.public_ports",
                    )
                ]
            )
        site = self._site(self._region, context, settings, host, provider, parent)
        site.storage_class = read_storage_class(self._given) or self._choose_class(
            site.storage_class
        )
        if settings.keeps_address and not is_postponed(self._service):
            # Another annotation may take another load balancer.
            present = read_fields(read_property(self._service, "metadata", "annotations"))
            site.service_annotations = {
                key: value for key, value in site.service_annotations.items() if key in present
            }
            site.fixed_annotations = ()
        return site

    def find_public_load_balancer(self) -> Iterator[Finding]:
        """Reports the cloud's annotation for `internal`, if brokers with only its provider lack it."""
        service = self._given.broker.service
        if service.type == "LoadBalancer":
            annotations = {**service.annotations, **choose_region_annotations(self._given)}
            cloud, kind = self._host.cloud, service.load_balancer_class
            for key, value in choose_internal_annotations(annotations, cloud, kind).items():
                yield (
                    ("regions", self._region, "broker", "service", "annotations"),
                    f"ask for an internal load balancer, and {self._host.title} would create a public one; "
                    f'add "{key}": "{value}"',
                )

    def list_warnings(self) -> Iterator[str]:
        """Yields what would not work for brokers that have only the host's provider."""
        host = self._host
        remedy = f"Pass {self._host.title} as kubernetes="
        if closed := self._list_closed_ports():
            yield (
                f"the security group of {host.title} keeps applications and other clusters out of the ports "
                f"{closed}. {remedy}, or add them to its network.public_ports"
            )
        if self._given.storage_class.name is None:
            yield (
                f"storage_class: missing, and the default class of {host.title}, if it has one, deletes a "
                f"volume with its claim. {remedy}, or name a {host.cloud}.StorageClass"
            )
        try:
            spec = self.parse_settings({}).regions[self._region]
        except ArgumentError as error:
            yield from (line.strip() for line in str(error).splitlines()[1:])
        else:
            with use_wording(self.parser.wording):
                misread = list(format_warnings((), spec.find_misread_load_balancer()))
            yield from misread
            if spec.broker.placement != self._given.broker.placement:
                yield f"placement.tolerations: the brokers can't run on the nodes of {host.title}. {remedy}"

    def _list_closed_ports(self) -> list[int]:
        if self._host.ports is None:
            return []
        given = self._given
        opened = vars(self._host.settings)["network"].public_ports
        needed = [
            *(self._ports if is_public_load_balancer(given.broker.service) else ()),
            *([_INGRESS_PORT] if given.management else ()),
        ]
        return [port for port in needed if port not in opened]

    def _has_unreserved_address(self) -> bool:
        deployed = read_load_balancer_annotations(self._region)
        is_private = has_private_load_balancer(self._given)
        is_kept = is_correction_postponed(
            self._region, self._given.broker.service, self._given.cloud
        )
        if deployed is not None and has_private_address(deployed) != is_private and not is_kept:
            return False  # the Service is replaced
        reserved = (
            urn
            for urn in map(Urn.parse, get_known_state().outputs)
            if urn.types[-1] in registry.address_types()
            and urn.name.startswith(f"{self._region}-entry")
        )
        return read_property(self._service, "spec", "type") == "LoadBalancer" and not any(reserved)

    def _choose_class(self, own: pulumi.Input[str] | None) -> pulumi.Input[str] | None:
        brokers = read_broker_part(STATEFUL_SET, self._region)
        if not (claim := read_property(brokers, "spec", "volumeClaimTemplates", 0, "spec")):
            return own
        if (deployed := claim.get("storageClassName")) not in (None, own):
            text = (
                f"missing, and the running brokers have the class {deployed}; keep that class and argument. "
                f'For new volumes of the cloud\'s class, write storage_class="{own}"'
            )
            self.parser.refuse([("storage_class", text)])
        return deployed
