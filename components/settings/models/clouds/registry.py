"""Registry of the clouds. Only its entries distinguish them.

An entry has the cloud's models and facts, and the name of the module that builds it: the settings do not
import Pulumi, and a provider's SDK is only imported if a region uses its cloud.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Annotated, Literal

from warren.components.settings.models.clouds.changes import Inputs, StackRule, TypeFacts
from warren.components.settings.models.clouds.object_storage import BackupFacts
from warren.components.settings.models.clouds.quotas import QuotaCounter, QuotaNeed, Resource
from warren.components.settings.models.clouds.sign_in import SignIn, WrittenRegion
from warren.components.settings.models.clouds.versions import KubernetesVersions
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.validation.one_of import OneOf

Holds = Literal["messages", "cluster", "key", "names", "group", "backups"]
"""What is lost with a resource: messages, the brokers' cluster, the key that encrypts them, DNS names, a
resource group with all of these, or backups."""


@dataclass(frozen=True)
class Machine:
    """What a machine type's name says.

    Attributes:
        cores: vCPUs; None if the name does not say.
        gib: memory; None if the name does not say.
        arm: whether its processor is an Arm one.
    """

    cores: int | None = None
    gib: float | None = None
    arm: bool = False


@dataclass(frozen=True)
class LoadBalancerFacts:
    """The annotations of a Service that a cloud's load balancers read.

    Attributes:
        internal: those that make it internal, with the values that their controller takes; none stands for
            any value but `false`. warren writes the first.
        of_other_controllers: those in `internal` that the cloud's default controller does not read.
        provider_words: those that tell this cloud's keys from other providers'.
        addresses: those that set its addresses.
        address_sources: those that say where its addresses come from.
        placement: those that move it, while fixed addresses follow it.
        replacing: all others whose change takes another load balancer, or another address.
        internal_addresses: those that choose the address of an internal one.
        read_scheme: what its annotations in `internal` mean, if several controllers read them differently.
        is_private: whether it is internal, if a controller with other rules than `internal` serves it.
    """

    internal: Mapping[str, Sequence[str]] = field(default_factory=dict[str, Sequence[str]])
    of_other_controllers: Sequence[str] = ()
    provider_words: Sequence[str] = ()
    addresses: Sequence[str] = ()
    address_sources: Sequence[str] = ()
    placement: Sequence[str] = ()
    replacing: Sequence[str] = ()
    internal_addresses: Sequence[str] = ()
    read_scheme: Callable[[Mapping[str, str]], object] = lambda _: None
    is_private: Callable[[Mapping[str, str]], bool | None] = lambda _: None


@dataclass(frozen=True)
class CloudFacts:
    """The models of one cloud, and what warren knows about it.

    Attributes:
        key: value of a region's `cloud`.
        title: its name in messages.
        region: model of a region on it; None if it only serves DNS zones.
        component: module with `build_region` and, if there is `naming`, `build_dns_zone`
            (`warren.components.clouds.contract.CloudModule`).
        naming: model of a DNS zone on it; None if it serves none.
        has_location: whether a region or location is this cloud's.
        example_location: a valid region or location, for error messages.
        parse_machine: what a machine type's name says; None for a name that is not this cloud's.
        example_machine: a valid machine type, for error messages.
        holding: Pulumi types whose deletion loses messages, or makes them unreadable or unreachable, and what
            is lost.
        replacing: properties of its Pulumi types whose change replaces the resource, as patterns of their
            dotted paths. A provider's name with its colon stands for all its types.
        addresses: its Pulumi types of public addresses, and the output with the address.
        count_quotas: the quotas that a region needs.
        find_partition: the part of the cloud that a location is in, if parts share no identities.
        types: what plans and comparisons know of its Pulumi types.
        describe_stack_change: effects that the comparison can't see in a single resource.
        versions: the versions of its Kubernetes service, if a stack can choose one.
        load_balancer: the annotations that its load balancers read.
        lasting_disk_driver: its CSI driver, if disks with reclaim policy Retain outlive their region.
        backup: its object storage; None if it has no managed buckets.
        describe_sign_in: how an operator reaches a region's cluster without the stack's state.
        kms_scheme: how the address of Pulumi's secrets provider for its KMS begins.
        kms_location: a pattern that captures the key's location in that address, if the address names one.
    """

    key: str
    title: str
    region: type[RegionBase] | None
    component: str
    naming: type[NamingBase] | None = None
    has_location: Callable[[str], bool] = lambda _: False
    example_location: str = ""
    parse_machine: Callable[[str], Machine | None] = lambda _: None
    example_machine: str = ""
    holding: Mapping[str, Holds] = field(default_factory=dict[str, Holds])
    replacing: Mapping[str, tuple[str, ...]] = field(default_factory=dict[str, tuple[str, ...]])
    addresses: Mapping[str, str] = field(default_factory=dict[str, str])
    count_quotas: QuotaCounter = lambda _: ()
    find_partition: Callable[[str], str] = lambda _: ""
    types: Mapping[str, TypeFacts] = field(default_factory=dict[str, TypeFacts])
    describe_stack_change: StackRule = lambda _before, _after: ()
    versions: KubernetesVersions | None = None
    load_balancer: LoadBalancerFacts = field(default_factory=LoadBalancerFacts)
    lasting_disk_driver: str = ""
    backup: BackupFacts | None = None
    describe_sign_in: Callable[[WrittenRegion], SignIn] | None = None
    kms_scheme: str = ""
    kms_location: str = ""


_clouds: dict[str, CloudFacts] = {}


def register_cloud(facts: CloudFacts) -> None:
    """Adds a cloud.

    Raises:
        ValueError: the key is already registered.
    """
    if facts.key in _clouds:
        raise ValueError(f"cloud '{facts.key}' is already registered")
    _clouds[facts.key] = facts


def list_clouds() -> tuple[CloudFacts, ...]:
    """Returns all clouds, in the order of their documentation."""
    return tuple(_clouds.values())


def cloud_facts(key: str) -> CloudFacts:
    """Returns the entry of a cloud.

    Raises:
        KeyError: there is no such cloud.
    """
    return _clouds[key]


_KUBERNETES: Mapping[str, Holds] = {
    "kubernetes:apps/v1:StatefulSet": "messages",
    "kubernetes:core/v1:PersistentVolumeClaim": "messages",
}


def data_holding_types() -> Mapping[str, Holds]:
    """Returns all Pulumi types whose deletion loses messages, or makes them unreadable or unreachable."""
    types = dict(_KUBERNETES)
    for item in list_clouds():
        types.update(item.holding)
    return types


def replacing_properties(type_: str) -> tuple[str, ...]:
    """Returns the patterns of the properties of a Pulumi type whose change replaces the resource."""
    provider = type_.partition(":")[0] + ":"
    return tuple(
        pattern
        for item in list_clouds()
        for key in (type_, provider)
        for pattern in item.replacing.get(key, ())
    )


def address_types() -> Mapping[str, str]:
    """Returns all Pulumi types of public addresses, and the output with the address."""
    return {type_: output for item in list_clouds() for type_, output in item.addresses.items()}


def type_facts(type_: str) -> TypeFacts:
    """Returns what a cloud states of one of its Pulumi types; empty facts for any other type."""
    return next((item.types[type_] for item in list_clouds() if type_ in item.types), TypeFacts())


def kubernetes_versions() -> Mapping[str, KubernetesVersions]:
    """Returns the versions of each Kubernetes service, by the Pulumi type of its clusters."""
    return {item.versions.cluster_type: item.versions for item in list_clouds() if item.versions}


def backup_facts() -> Mapping[str, BackupFacts]:
    """Returns the object storage of each cloud that has one, by the cloud's key."""
    return {item.key: item.backup for item in list_clouds() if item.backup}


def has_lasting_disks(storage_class: Inputs) -> bool:
    """Returns whether the disks of a storage class stay in their cloud when their region is removed."""
    drivers = [item.lasting_disk_driver for item in list_clouds() if item.lasting_disk_driver]
    is_retained = storage_class.get("reclaimPolicy") == "Retain"
    return is_retained and storage_class.get("provisioner") in drivers


def count_quotas(resources: Sequence[Resource]) -> Sequence[QuotaNeed]:
    return [need for item in list_clouds() for need in item.count_quotas(resources)]


def find_cloud_of_location(name: str) -> str | None:
    """Returns the cloud that a region or location belongs to, or None."""
    return next((item.key for item in list_clouds() if item.has_location(name)), None)


def find_cloud_of_machine_type(name: str) -> str | None:
    """Returns the cloud whose naming scheme a machine type follows, or None."""
    return next((item.key for item in list_clouds() if item.parse_machine(name) is not None), None)


def validate_location(name: str, key: str) -> str:
    """Returns `name` if it is a region of cloud `key`, and otherwise raises an error that says what it is."""
    own, owner = cloud_facts(key), find_cloud_of_location(name)
    if owner == key:
        return name
    if owner is not None:
        raise ValueError(
            f"'{name}' is a region of {cloud_facts(owner).title}, not of {own.title}; write cloud: "
            f"{owner}, or a region such as {own.example_location}"
        )
    raise ValueError(
        f"{own.title} has no region '{name}'; write for example {own.example_location}"
    )


def validate_machine_type(name: str, key: str) -> str:
    """Returns `name` if it looks like a machine type of cloud `key`, and otherwise raises an error that says
    what it is."""
    own, owner = cloud_facts(key), find_cloud_of_machine_type(name)
    if owner == key:
        return name
    if owner is not None:
        raise ValueError(
            f"'{name}' is a machine type of {cloud_facts(owner).title}, not of {own.title}; "
            f"write for example {own.example_machine}"
        )
    raise ValueError(
        f"{own.title} has no machine type '{name}'; write for example {own.example_machine}"
    )


Region = Annotated[
    RegionBase,
    OneOf("cloud", lambda: {key: item.region for key, item in _clouds.items() if item.region}),
]
"""Any region."""

Naming = Annotated[
    NamingBase,
    OneOf("cloud", lambda: {key: item.naming for key, item in _clouds.items() if item.naming}),
]
"""Any DNS zone. Leave `naming` out if you manage DNS yourself."""
