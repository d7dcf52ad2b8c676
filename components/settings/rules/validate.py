"""All errors of a stack in one run: values that are wrong by themselves, and rules between them.

A new rule goes into the model that has all its keys, or into a function that is listed here. It
yields a key's path and what to write. It ends by itself when it reads a value with an error.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from typing import Any, cast

from pydantic import ValidationError

from warren.components.settings.errors import translate_validation_error
from warren.components.settings.models.links.base import enumerate_links
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules import (
    dns_names,
    external,
    links,
    ranges,
    regions,
    topology,
)
from warren.components.settings.rules.automatic import (
    make_witness_links,
    validate_automatic_failover,
    validate_witness,
)
from warren.components.settings.rules.backup import validate_backup, validate_storage
from warren.components.settings.rules.certificates import (
    find_late_certificate_alert,
    validate_certificate_names,
    validate_server_generations,
    validate_standby_certificates,
    validate_standby_client_ca,
)
from warren.components.settings.rules.converted_queues import validate_conversion
from warren.components.settings.rules.disk_budget import validate_disk_budget
from warren.components.settings.rules.fence import validate_fence
from warren.components.settings.rules.load_balancers import find_unusable_load_balancers
from warren.components.settings.rules.monitoring import validate_remote_write
from warren.components.settings.rules.primary_links import (
    has_primary_end,
    imply_primary,
    resolve_primary,
    validate_primary_links,
)
from warren.components.settings.rules.private_names import is_private_stack
from warren.components.settings.rules.replication import (
    make_replication_links,
    validate_replication,
)
from warren.components.settings.rules.routing_loops import validate_link_routes
from warren.components.settings.validation.model import (
    PARTIAL,
    Finding,
    InvalidValueError,
    chain_findings,
    report_and_drop_invalid,
)

Rule = Callable[[Settings], Iterator[Finding]]


def list_link_ends(values: Mapping[str, Any]) -> list[Any]:
    """Returns `from` and `to` of all links, from values that are not validated yet."""
    links = values.get("links")
    return [
        cast("Mapping[str, Any]", link).get(end)
        for link in (cast("list[Any]", links) if isinstance(links, list) else ())
        if isinstance(link, Mapping)
        for end in ("from", "to")
    ]


def validate_settings(values: Mapping[str, Any]) -> tuple[Settings, list[Finding]]:
    """Returns the settings, and what is wrong with them. If anything is, they are incomplete."""
    errors: list[Finding] = []
    try:
        settings = Settings.model_validate(values)
    except ValidationError as error:
        # Of the innermost models with errors. `all_findings` adds those further outside.
        errors += translate_validation_error(error, values)
        settings = Settings.model_validate(values, context=PARTIAL)
        errors += report_and_drop_invalid(settings)
    if not errors and (following := imply_primary(settings)) is not settings:
        following, obstacles = _apply_rules(following, [])
        # Otherwise `find_fixed_sources` refuses the stack, except in a failover.
        if not obstacles:
            return following, []
    return _apply_rules(settings, errors)


def _apply_rules(settings: Settings, errors: list[Finding]) -> tuple[Settings, list[Finding]]:
    """Returns the settings with what follows from them, and `errors` with those between sections."""
    with suppress(InvalidValueError):
        settings = resolve_primary(settings)
    errors += chain_findings(*(rule(settings) for rule in _RULES))
    try:
        settings = _add_derived_settings(settings)
        errors += chain_findings(*(rule(settings) for rule in _RULES_OF_ALL_LINKS))
    except InvalidValueError:
        if not errors:
            raise
    return settings, errors


def _add_derived_settings(settings: Settings) -> Settings:
    """Returns the settings with the links of `dr.shape`, and with defaults that depend on other keys.

    Raises:
        InvalidValueError: regions' roles or links have errors, so it is not known who is linked with whom.
    """
    if any(regions.validate_roles(settings)) or any(validate_witness(settings)):
        raise InvalidValueError("dr")
    for number, link in enumerate_links(settings.links):
        if has_primary_end(settings, link) or any(links.validate_link(settings, number, link)):
            raise InvalidValueError("links")
    all_links = [
        *settings.links,
        *make_replication_links(settings.dr, settings.backup),
        *make_witness_links(settings.dr),
    ]
    dr, naming = settings.dr, settings.naming
    with suppress(InvalidValueError):
        naming = naming and naming.with_defaults(
            fenced=dr.replicates_queues, is_private=is_private_stack(settings)
        )
        if naming is not None and dr.automatic is not None:
            naming = naming.with_fast_defaults()
    return settings.model_copy(update={"links": all_links, "naming": naming})


def _validate_lab_monitoring_image(settings: Settings) -> Iterator[Finding]:
    """Reports the lab's image of Prometheus and Alertmanager, if the lab does not build it."""
    lab, monitoring = settings.lab, settings.monitoring
    if lab is None or lab.monitoring or monitoring.kind != "own":
        return
    for key in ("prometheus", "alertmanager"):
        server = getattr(monitoring, key)
        if server is not None and server.image.partition(":")[0] == "lab.local/monitoring":
            yield (
                ("monitoring", key, "image"),
                f"{server.image} is an image of the lab, which is not built; write lab.monitoring: "
                "true",
            )


_RULES: tuple[Rule, ...] = (
    regions.validate_namespace,
    regions.validate_cluster_domains,
    regions.validate_roles,
    validate_witness,
    validate_automatic_failover,
    regions.find_shared_clusters,
    regions.validate_shape,
    validate_replication,
    validate_conversion,
    validate_primary_links,
    links.validate_links,
    ranges.find_overlapping_ranges,
    topology.validate_object_regions,
    topology.find_keys_too_new,
    topology.validate_transient_queues,
    topology.find_missing_exchange_plugins,
    topology.find_users_named_like_certificates,
    topology.find_users_without_login,
    external.validate_shovels_and_upstreams,
    find_late_certificate_alert,
    validate_server_generations,
    validate_certificate_names,
    validate_standby_certificates,
    validate_standby_client_ca,
    _validate_lab_monitoring_image,
    validate_remote_write,
    validate_backup,
    validate_storage,
)

_RULES_OF_ALL_LINKS: tuple[Rule, ...] = (
    validate_fence,
    links.validate_link_names,
    links.validate_link_generations,
    links.find_unreachable_upstreams,
    links.find_overriding_policies,
    links.find_auto_delete_ends,
    links.find_ends_missing_in_region,
    external.validate_federation_policies,
    external.validate_migration,
    validate_link_routes,
    validate_disk_budget,
    topology.find_patterns_matching_link_queues,
    topology.validate_queue_limits,
    ranges.validate_source_range_counts,
    ranges.find_open_load_balancers,
    find_unusable_load_balancers,
    dns_names.validate_zone_labels,
    dns_names.validate_name_server_load_balancers,
    dns_names.validate_advertised_addresses,
    dns_names.validate_global_name_targets,
    dns_names.validate_health_checks,
    dns_names.validate_checkers,
)
"""Rules that need to know all links, those of `dr.shape` included, and that each is right by itself."""
