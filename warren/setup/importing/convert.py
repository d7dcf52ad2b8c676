"""Converts everything that an import has read to a stack."""

from __future__ import annotations

import math
import re
from collections.abc import Generator, Mapping
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import dataclass, replace

from warren.components.settings import parse
from warren.components.settings.models.broker.broker import (
    DEFAULT_WAL_BYTES,
    Broker,
    find_missing_exchange_plugin,
)
from warren.components.settings.rules.protection import Protection, judge_protection
from warren.components.settings.rules.topology import PERMIT
from warren.components.shared.json_types import JsonObject
from warren.components.shared.quantities import parse_quantity_or_zero
from warren.project import stack_text, yaml_file, yaml_values
from warren.setup.importing import (
    applications,
    configuration,
    definitions,
    files,
    ingress,
    mqtt,
    regional_values,
    shovel_safety,
    standby,
)
from warren.setup.importing.certificate_logins import remove_passwords
from warren.setup.importing.conversion_cost import describe_conversion_cost
from warren.setup.importing.invalid_settings import drop_invalid_settings
from warren.setup.importing.login_restrictions import restrict_logins
from warren.setup.importing.logins import PRIVATE_RANGES
from warren.setup.importing.notes import Notes
from warren.setup.importing.policy_effects import note_ignored_declarations
from warren.setup.importing.queues import MASTER_LOCATOR, RELAXED_REDECLARATION_KEY
from warren.setup.importing.series_defaults import drop_global_qos_permit, keep_old_defaults
from warren.setup.importing.source import ImportSource
from warren.setup.importing.users import Credential
from warren.setup.importing.validation import has_more_values
from warren.setup.new_project.stack import NewStackOptions, build_base_settings


@dataclass(frozen=True)
class ImportedStack:
    """The result of an import.

    Attributes:
        values: the `warren:` keys of the stack file, without the prefix.
        text: the stack file.
        secrets: passwords or password hashes, by user name.
        logins: secrets of authentication backends, by their key of rabbitmq.conf.
        counts: how many vhosts, queues and so on the stack has.
        protection: which queues a failover would protect.
        protection_report: `protection` as text.
        cost_report: what converted queues cost; empty without any.
    """

    values: JsonObject
    text: str
    secrets: Mapping[str, Credential]
    logins: Mapping[str, str]
    counts: Mapping[str, int]
    protection: Protection
    protection_report: str
    cost_report: str


def convert_to_stack(
    source: ImportSource, target: NewStackOptions, stack: str, notes: Notes, head: str = ""
) -> ImportedStack:
    """Converts what was read to valid settings; `head` becomes the first line of the stack file.

    Raises:
        WarrenError: the target's values are invalid, or the topology is too large for a stack; exit code 2.
    """
    files.load_definitions(source, notes)
    mqtt.drop_sessions(source, notes)
    broker = configuration.convert_rabbitmq_conf(source, notes)
    # The topology decides whether queues can be replicated, and that decides their types.
    noted, clusters, obstacles = len(notes.entries), deepcopy(source.clusters), list[str]()
    standbys = list(target.contexts)[1:]
    while True:
        has_plugin = len(target.contexts) > 1
        topology, secrets = definitions.convert_topology(
            source.definitions,
            notes,
            source.clusters,
            source.configuration.get("default_queue_type"),
            has_plugin=has_plugin,
        )
        values = _assemble_values(source, target, topology, deepcopy(broker), notes)
        with _without_conversion(topology):
            found = _fit_to_replication(values, source, stack, notes, has_standby=has_plugin)
        if not found:
            break
        obstacles, target, source.clusters = found, _keep_first_region(target), clusters
        del notes.entries[noted:]
    without_password = remove_passwords(values, source, notes)
    shovel_safety.drop_unused_clusters(values, source.clusters, notes)
    notes.drop_changes_of_omitted()
    final = parse(values, stack)
    if shovel_safety.settle_shovel_losses(values, final, notes):
        final = parse(values, stack)
    if any(namespace == final.namespace for _, namespace in source.clusters.own.services):
        notes.add_change(
            ("namespace",),
            f"the imported cluster is in the namespace {final.namespace} too. If a region is in its "
            "Kubernetes cluster, write another warren:namespace before the first `up`",
        )
    shovel_safety.note_unread_destinations(final, notes)
    note_ignored_declarations(final, notes)
    for obstacle in obstacles:
        notes.add_change(("dr",), f"no standby in {', '.join(standbys)}: {obstacle}")
    text = stack_text.format_stack_file(values, notes.comments_by_path(), head)
    if len(text.encode()) > yaml_file.MAX_BYTES:
        raise standby.too_large_error(
            f"{_describe_size(values)} exceed the {yaml_file.MAX_BYTES} bytes of a stack file."
        )
    users = values.get("topology", {}).get("users", {})
    logins = values["broker"].get("authentication", {}).get("secrets", ())
    protection = judge_protection(final.dr, final.links, final.topology)
    return ImportedStack(
        values,
        text,
        {
            name: secret
            for name, secret in secrets.items()
            if name in users and name not in without_password
        },
        {key: source.configuration[key] for key in logins},
        _count_objects(values),
        protection,
        standby.describe_protection(final, protection, obstacles),
        describe_conversion_cost(final),
    )


def _assemble_values(
    source: ImportSource,
    target: NewStackOptions,
    topology: JsonObject,
    broker: JsonObject,
    notes: Notes,
) -> JsonObject:
    """Returns the stack's values, not yet validated."""
    vhosts = topology.get("vhosts", {})
    _add_topology_requirements(vhosts, broker, notes)
    _permit_master_locator(source, vhosts, broker, notes)
    _raise_small_storage(broker, notes)
    _drop_service_type(broker, target, notes)
    values, remarks = build_base_settings(target, broker, source.storage_class, PRIVATE_RANGES)
    for loc, texts in remarks.items():
        for remark in texts:
            notes.add_change(loc, remark)
    regional_values.separate_service_annotations(values, notes)
    unasked = [name for name in target.contexts if name not in target.clusters]
    regional_values.note_storage_class(source.storage_class, values, unasked, notes)
    if target.allow and broker.get("service", {}).get("allowed_sources"):
        notes.add_omission("service.loadBalancerSourceRanges", "--allow takes its place")
    drop_global_qos_permit(values["broker"], notes)
    keep_old_defaults(source.version, values["broker"], notes)
    applications.note_application_needs(topology, notes)
    if source.management:
        ingress.add_ingress_to_regions(deepcopy(source.management), values, notes)
    if topology:
        values["topology"] = {key: value for key, value in topology.items() if value}
    if source.clusters.settings:
        values["external"] = source.clusters.settings
    if source.migrate_from:
        values["migration"] = {"from": source.migrate_from}
    if has_more_values(values, yaml_values.MAX_VALUES):
        raise standby.too_large_error(
            f"{_describe_size(values)} exceed the {yaml_values.MAX_VALUES} values of a stack file."
        )
    return values


def _keep_first_region(target: NewStackOptions) -> NewStackOptions:
    first = next(iter(target.contexts))
    clusters = {name: cluster for name, cluster in target.clusters.items() if name == first}
    return replace(target, contexts={first: target.contexts[first]}, clusters=clusters)


def _fit_to_replication(
    values: JsonObject, source: ImportSource, stack: str, notes: Notes, *, has_standby: bool
) -> list[str]:
    """Drops invalid values, and returns why queues can't be replicated to a standby."""
    # First without the replication, whose rules would remove what a standby can't replicate or fence.
    roles = values["dr"]
    values["dr"] = roles | {"shape": "none"}
    drop_invalid_settings(values, stack, notes)
    restrict_logins(values["broker"], source, notes)
    settings = parse(values, stack)
    if shovel_safety.drop_shovels_without_reader(
        values, settings, source.definitions, source.clusters, notes
    ):
        settings = parse(values, stack)
    standby.restrict_feeders_to_primary(values, settings, notes)
    standby.refuse_too_many_queues(settings)
    values["dr"] = roles
    return standby.find_replication_obstacles(values, settings, stack) if has_standby else []


@contextmanager
def _without_conversion(topology: JsonObject) -> Generator[None]:
    """Turns off, for a while, the keys that are invalid without the replication."""
    defaults = {"converted": False, "max_priority": None}
    chosen = [
        (item, key, item[key])
        for vhost in topology.get("vhosts", {}).values()
        for item in (vhost, *vhost.get("queues", {}).values())
        for key in defaults.keys() & item.keys()
    ]
    for item, key, _ in chosen:
        item[key] = defaults[key]
    yield
    for item, key, value in chosen:
        item[key] = value


def _describe_size(values: JsonObject) -> str:
    return "{queues} queues and {bindings} bindings".format_map(_count_objects(values))


def _count_objects(values: JsonObject) -> dict[str, int]:
    topology = values.get("topology", {})
    counts = {key: len(topology.get(key, ())) for key in ("vhosts", "users")}
    for section in ("exchanges", "queues", "bindings", "policies"):
        counts[section] = sum(len(v.get(section, ())) for v in topology.get("vhosts", {}).values())
    return counts


def _add_topology_requirements(
    vhosts: Mapping[str, JsonObject], broker: JsonObject, notes: Notes
) -> None:
    """Adds the plugins and keys of rabbitmq.conf that the topology needs."""
    keys: JsonObject = {}
    if any(note.loc[3:] == ("queues",) for note in notes.entries):
        keys[RELAXED_REDECLARATION_KEY] = True
    if any("durable" in item for v in vhosts.values() for item in v.get("queues", {}).values()):
        keys[PERMIT] = True
        notes.add_change(
            ("broker", "configuration", "additional", PERMIT),
            "RabbitMQ 4.3 refuses transient queues without it; make them durable before it is removed",
        )
    if keys:
        broker.setdefault("configuration", {}).setdefault("additional", {}).update(keys)
    kinds = {item["type"] for v in vhosts.values() for item in v.get("exchanges", {}).values()}
    default = Broker()
    if needed := {
        plugin for kind in kinds if (plugin := find_missing_exchange_plugin(kind, default))
    }:
        broker["plugins"] = sorted({*broker.get("plugins", ()), *needed})


def _permit_master_locator(
    source: ImportSource, vhosts: Mapping[str, JsonObject], broker: JsonObject, notes: Notes
) -> None:
    """Permits the deprecated argument, unless the plugin drops it from all declarations that have it."""
    if any(
        "converted" not in vhosts[item.get("vhost", "/")]["queues"][item["name"]]
        for item in definitions.section_items(source.definitions, "queues")
        if MASTER_LOCATOR in item.get("arguments", ())
    ):
        key = "deprecated_features.permit.queue_master_locator"
        broker.setdefault("configuration", {}).setdefault("additional", {})[key] = True
        notes.add_change(
            ("broker", "configuration", "additional", key),
            f"RabbitMQ 4.3 refuses {MASTER_LOCATOR} without it",
        )


def _raise_small_storage(broker: JsonObject, notes: Notes) -> None:
    """Enlarges a volume that has no room for two write-ahead logs, one written and one being flushed."""
    default = Broker()
    storage = broker.get("storage", default.storage)
    limit = broker.get("configuration", {}).get(
        "disk_free_limit", default.configuration.disk_free_limit
    )
    needed = parse_quantity_or_zero(limit) + 2 * DEFAULT_WAL_BYTES
    if re.fullmatch("0+([KMGT]i?)?", str(storage)) and needed < math.inf:
        broker["storage"] = f"{math.ceil(needed / 2**30) + 1}Gi"
        notes.add_change(
            ("broker", "storage"),
            f"{broker['storage']} instead of no volume, since each broker needs one",
        )
    elif 0 < parse_quantity_or_zero(storage) < needed < math.inf:
        broker["storage"] = f"{math.ceil(needed / 2**30) + 1}Gi"
        notes.add_change(
            ("broker", "storage"),
            f"{broker['storage']} instead of {storage}: the disk alarm blocks publishers below {limit} of "
            "free space, and write-ahead logs take up to 1Gi. For a smaller volume, write a lower "
            "broker.configuration.disk_free_limit",
        )


def _drop_service_type(broker: JsonObject, target: NewStackOptions, notes: Notes) -> None:
    """Removes a Service type where the clusters, or the links between them, decide it."""
    if target.clusters or target.service_type or len(target.contexts) > 1:
        kind = broker.get("service", {}).pop("type", "LoadBalancer")
        if kind != "LoadBalancer":
            notes.add_change(
                ("broker", "service"),
                f"without type {kind}: each region gets a Service that other regions can reach",
            )
