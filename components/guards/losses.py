"""Finds what an update would destroy, by comparing the planned resources with the deployed ones."""

from __future__ import annotations

import operator
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import pulumi

from warren.components.guards.maintenance import is_first_update_unfinished, is_rollout_unfinished
from warren.components.rabbitmq.broker.names import BROKER, STORAGE_ANNOTATION
from warren.components.settings.models.clouds import registry
from warren.components.settings.rabbitmq.images import find_oldest_upgradable_series
from warren.components.settings.values import parse_quantity
from warren.components.shared.argument_names import is_stack_shaped, name_key, name_source
from warren.components.shared.broker_count import count_most_brokers
from warren.components.shared.kubernetes.workload import COMPONENT
from warren.components.shared.names.cluster import SERIES_ANNOTATION, read_cluster_domain
from warren.components.shared.replacing_fields import CLAIM_TEMPLATES, list_replacing_fields
from warren.components.state.resources import (
    AUTOSCALER,
    CLUSTER,
    NAMESPACE,
    OWN_AUTHORITY,
    PASSWORD,
    PROVIDER,
    REGION,
    ROOT_CERTIFICATE,
    STATEFUL_SET,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    read_fields,
    read_property,
)

_CLAIM = "kubernetes:core/v1:PersistentVolumeClaim"
_CLASS = "kubernetes:storage.k8s.io/v1:StorageClass"
LINK_CERTIFICATE = ("warren:links:LinkCertificates", "warren:certificates:Certificate")
_REGIONS = {REGION, CLUSTER}

_REPLACING_INPUTS = {
    PASSWORD: ("length", "special"),
    "tls:index/privateKey:PrivateKey": ("algorithm", "ecdsaCurve"),
    ROOT_CERTIFICATE: (
        "validityPeriodHours",
        "subject.commonName",
        "subject.organization",
        "allowedUses",
    ),
}
"""The properties whose change replaces a secret."""

_Plan = Mapping[ResourceKey, PlannedResource]
_Outputs = Mapping[str, Any]


@dataclass(frozen=True)
class Loss:
    """Something that an update would destroy.

    Attributes:
        name: the name by which `accept_loss` accepts it; None if it only deserves a warning.
        text: what would happen, without a full stop.
    """

    name: str | None
    text: str


def find_losses(deployed: DeployedResources, planned: _Plan) -> Iterator[Loss]:
    """Yields what would be deleted, replaced or set back."""
    for key, outputs in sorted(deployed.items()):
        new = planned.get(key)
        if key.type in (NAMESPACE, PROVIDER) or is_broker(key, outputs):
            yield from _find_region_loss(key, outputs, new)
        elif key.type in (STATEFUL_SET, _CLAIM):
            yield from _find_volume_loss(key, outputs, new)
        elif key.type == _CLASS and new is None:
            yield from _find_retained_disks(key, outputs)
        elif key.type == PASSWORD:
            yield from _find_password_loss(key, outputs, new)
        elif key.types[-2:-1] == (OWN_AUTHORITY,):
            yield from _find_authority_loss(key, outputs, new)
        elif key.types[-2:] == LINK_CERTIFICATE and new is None:
            yield from _find_link_certificate_loss(key, planned)
        if new is not None and is_broker(key, outputs):
            yield from _find_broker_losses(key, deployed, planned)


def is_broker(key: ResourceKey, outputs: _Outputs) -> bool:
    """Returns whether a resource is a region's StatefulSet of brokers."""
    labeled = read_property(outputs, "metadata", "labels", COMPONENT)
    return key.type == STATEFUL_SET and labeled == BROKER.component


def _describe_destruction(key: ResourceKey, outputs: _Outputs, new: PlannedResource | None) -> str:
    """Returns "deleted", or "replaced" with the reason; "" if the resource stays."""
    if new is None:
        return "deleted"
    for path in _REPLACING_INPUTS.get(key.type) or list_replacing_fields(key.type):
        if path == CLAIM_TEMPLATES:
            continue  # Kubernetes adds defaults to them, and rewrites their sizes
        current, wanted = (read_property(side, *path.split(".")) for side in (outputs, new.inputs))
        if current is not None and _has_changed(current, wanted):
            current = int(current) if isinstance(current, float) else current
            values = (
                f" changes from {current} to {wanted}"
                if isinstance(current, str | int)
                else " changes"
            )
            return f"replaced, since {path}{values}"
    if CLAIM_TEMPLATES not in new.ignored and _has_other_storage(outputs, new):
        return "replaced, since its volume's class or size changes"
    return ""


def _has_changed(current: object, wanted: object) -> bool:
    """Returns whether a value changes. Providers add defaults to outputs, so only given inputs are
    compared.
    """
    if fields := read_fields(wanted):
        by_name = {
            name.replace("_", "").lower(): item for name, item in read_fields(current).items()
        }
        return any(
            _has_changed(by_name.get(name.replace("_", "").lower()), read_property(fields, name))
            for name in fields
        )
    return isinstance(wanted, str | int | list) and current != wanted


def _has_other_storage(outputs: _Outputs, new: PlannedResource) -> bool:
    current, wanted = (
        read_property(side, "spec", "volumeClaimTemplates", 0, "spec")
        for side in (outputs, new.inputs)
    )
    sizes = [
        read_property(claim, "resources", "requests", "storage") for claim in (current, wanted)
    ]
    if None not in sizes and parse_quantity(sizes[0]) != parse_quantity(sizes[1]):
        return True
    if isinstance(read_fields(wanted).get("storage_class_name"), pulumi.Output):
        return False  # the class is not known yet
    classes = [read_property(claim, "storageClassName") or "default" for claim in (current, wanted)]
    return classes[0] != classes[1]


def _find_region_loss(
    key: ResourceKey, outputs: _Outputs, new: PlannedResource | None
) -> Iterator[Loss]:
    """Yields the loss of a region's namespace, provider or StatefulSet, which are all named like the
    region.
    """
    if destruction := _describe_destruction(key, outputs, new):
        name = read_property(outputs, "metadata", "name")
        what = {
            NAMESPACE: f"namespace {name} would be {destruction}{_cite_keys('warren:namespace')}. "
            "All its messages and volumes would be lost",
            PROVIDER: f"it would leave its cluster{_cite_keys()}, and all its messages would be lost",
            STATEFUL_SET: f"the brokers' StatefulSet would be {destruction}. All brokers would stop at once",
        }
        yield Loss(f"region/{key.name}", f"{key.name}: {what[key.type]}")


def _find_broker_losses(
    key: ResourceKey, deployed: DeployedResources, planned: _Plan
) -> Iterator[Loss]:
    region = key.name
    outputs = deployed[key]
    new = planned[key]
    current, wanted = _compare_broker_counts(key, deployed, planned)
    # Only the Job can tell whether the brokers of an unfinished rollout have anything to lose.
    if wanted == 1 and current > 1 and not is_rollout_unfinished(region):
        yield Loss(
            f"brokers/{region}",
            f"{region}: {current} brokers would become {wanted} ({name_key('broker.replicas')}, "
            f"{name_key('broker.autoscaling')}). Each message would then be on one disk, and classic "
            "queues of the other brokers would be gone. Brokers leave only if rabbitmq-0 is in sync, "
            "with a quorum and without an alarm",
        )
    series = [
        read_property(side, "metadata", "annotations", SERIES_ANNOTATION)
        for side in (outputs, new.inputs)
    ]
    if None not in series and _parse_series(series[1]) < _parse_series(series[0]):
        yield Loss(
            f"series/{region}",
            f"{region}: RabbitMQ {series[0]} is deployed, and {series[1]} can't read its data "
            f"({name_key('broker.version')}). This {name_source()} may be older than the last upgrade. "
            f"Write {series[0]} again, with its image",
        )
    elif None not in series and _parse_series(series[0]) < _parse_series(
        oldest := find_oldest_upgradable_series(series[1])
    ):
        yield Loss(
            f"series/{region}",
            f"{region}: RabbitMQ can't go from {series[0]} to {series[1]} in one update "
            f"({name_key('broker.version')}, {name_key('broker.image')}). Upgrade to {oldest} first",
        )
    domains = [
        read_cluster_domain(read_property(side, "metadata", "annotations"))
        for side in (outputs, new.inputs)
    ]
    if domains[0] != domains[1]:
        yield Loss(
            f"region/{region}",
            f"{region}: the brokers' node names would end in {domains[1]}, not {domains[0]} "
            f"({name_key('broker.cluster_domain')}), and the brokers would start without their queues and "
            "messages. Only brokers that have never started lose nothing",
        )
    yield from _find_unchanged_volumes(region, outputs, new)


def _find_unchanged_volumes(region: str, outputs: _Outputs, new: PlannedResource) -> Iterator[Loss]:
    """Yields the changes that only new volumes can get: a smaller size, and another class."""
    declared = [
        read_property(side, "metadata", "annotations", STORAGE_ANNOTATION)
        for side in (outputs, new.inputs)
    ]
    if None in declared or is_first_update_unfinished(region):
        return
    (size, _, class_), (new_size, _, new_class) = (text.partition(", ") for text in declared)
    # The state of a stack that began before 0.8.0 may have a larger size than any volume.
    claimed = read_property(
        outputs, "spec", "volumeClaimTemplates", 0, "spec", "resources", "requests", "storage"
    )
    remedy = (
        "Only new volumes get that (docs/maintenance.md#another-storage-class-or-smaller-volumes)"
    )
    if parse_quantity(new_size) < min(parse_quantity(size), parse_quantity(claimed or size)):
        yield Loss(
            f"volume/{region}",
            f"{region}: volumes can't shrink from {size} to {new_size} ({name_key('broker.storage')}). "
            f"{remedy}. To keep the volumes, write {size}",
        )
    elif new_class not in ("", class_):
        yield Loss(None, f"{region}: the brokers' volumes can't change to {new_class}. {remedy}")


def list_shrinking_regions(deployed: DeployedResources, planned: _Plan) -> Iterator[str]:
    """Yields the regions that brokers leave. Only their Job can tell whether that loses messages."""
    for key in deployed.keys() & planned.keys():
        if is_broker(key, deployed[key]) and operator.gt(
            *_compare_broker_counts(key, deployed, planned)
        ):
            yield key.name


def _compare_broker_counts(
    key: ResourceKey, deployed: DeployedResources, planned: _Plan
) -> tuple[int, int]:
    scaler = ResourceKey((*key.types[:-1], AUTOSCALER), key.name)
    planned_scaler = planned[scaler].inputs if scaler in planned else None
    return (
        count_most_brokers(deployed[key], deployed.get(scaler), read_property),
        count_most_brokers(planned[key].inputs, planned_scaler, read_property),
    )


def _parse_series(text: str) -> list[int]:
    return [int(part) for part in text.split(".") if part.isdecimal()]


def _find_volume_loss(
    key: ResourceKey, outputs: _Outputs, new: PlannedResource | None
) -> Iterator[Loss]:
    if not (destruction := _describe_destruction(key, outputs, new)):
        return
    what = f"{key.type.rpartition(':')[2]} {key.name} would be {destruction}"
    policy = read_property(outputs, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted")
    if key.type == STATEFUL_SET and policy != "Delete":
        yield Loss(None, f"{what}. Its volume stays until the namespace is deleted")
    else:
        yield Loss(f"volume/{key.name}", f"{what}, with the data on its volume")


def _find_retained_disks(key: ResourceKey, outputs: _Outputs) -> Iterator[Loss]:
    if registry.has_lasting_disks(outputs):
        yield Loss(
            None,
            f"{key.name}: its disks would stay in the cloud, and be billed until you delete them. They "
            "can't be read once the region's key is deleted (docs/clouds.md#disks-of-a-removed-region)",
        )


def _find_password_loss(
    key: ResourceKey, outputs: _Outputs, new: PlannedResource | None
) -> Iterator[Loss]:
    """Yields the loss of a password. Raising its generation is a deliberate rotation, and no loss."""
    destruction = _describe_destruction(key, outputs, new)
    if new is None:
        if _REGIONS.isdisjoint(key.types):
            yield Loss(
                None, f"password {key.name} would be deleted. Nobody can log in with it then"
            )
        return
    current, wanted = (
        int(read_property(side, "keepers", "generation") or 1) for side in (outputs, new.inputs)
    )
    if wanted < current:
        yield _describe_generation_rollback(key.name, current, wanted)
    elif destruction and wanted == current:
        yield Loss(
            f"secret/{key.name}",
            f"{key.name} would be {destruction}. Its users would be locked out",
        )


def _find_link_certificate_loss(key: ResourceKey, planned: _Plan) -> Iterator[Loss]:
    """Yields a loss if a link's certificate would return to an earlier generation, the end of its name."""
    pair, _, current = key.name.rpartition("-")
    for other in planned:
        name, _, wanted = other.name.rpartition("-")
        if (
            (other.types, name) == (key.types, pair)
            and current.isdecimal()
            and int(wanted) < int(current)
        ):
            yield _describe_generation_rollback(pair, int(current), int(wanted))


def _describe_generation_rollback(name: str, current: int, wanted: int) -> Loss:
    return Loss(
        f"secret/{name}",
        f"{name} is at generation {current}, and generation {wanted} would replace it by yet another secret "
        f"(password_generations, cookie_generation, link_generations). This {name_source()} may be older "
        f"than the last rotation. To keep the secret, write generation {current}",
    )


def _find_authority_loss(
    key: ResourceKey, outputs: _Outputs, new: PlannedResource | None
) -> Iterator[Loss]:
    if new is None and not _REGIONS.isdisjoint(key.types):
        return  # it goes with its region, or `find_authority_change` reports it
    if destruction := _describe_destruction(key, outputs, new):
        yield Loss(
            "ca",
            f"the CA {key.name} would be {destruction} (tls.ca_validity). All certificates that it "
            "signed would be replaced, and clients would need the new CA certificate",
        )


def _cite_keys(*keys: str) -> str:
    """Returns the keys that cause a region's loss in parentheses, with `regions` if the reader has it."""
    paths = ("warren:regions", *keys) if is_stack_shaped() else keys
    return f" ({', '.join(map(name_key, paths))})" if paths else ""
