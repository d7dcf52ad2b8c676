"""All errors of a stack in one run: values that are wrong by themselves, and rules between them.

A new rule goes into `findings` of the model that has all its keys, or into a function that is listed here. It
yields a key's path and what to write. It ends by itself when it reads a value with an error.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from pydantic import ValidationError

from components.settings import dns_names, external_rules, ranges, roles, shape, topology_rules
from components.settings.backup_buckets import validate_storage
from components.settings.errors import worded
from components.settings.exchanges import OWN
from components.settings.fence import by_default, wrong_fence
from components.settings.links import rules as links
from components.settings.links.disk_budget import overfull
from components.settings.links.routing_loops import wrong_ways
from components.settings.model import PARTIAL, Finding, InvalidValueError, all_findings, each
from components.settings.namespaces import foreign
from components.settings.own_certificate import reserved_names, unlike_primary, without_client_ca
from components.settings.patterns import unending
from components.settings.replication import (
    add_default_replication,
    make_replication_links,
    require_fence,
    validate_replication,
)
from components.settings.stack import Settings
from components.settings.values import duration_ms

Rule = Callable[[Settings], Iterator[Finding]]


def check(values: Mapping[str, Any]) -> tuple[Settings, list[Finding]]:
    """The settings, and what is wrong with them. If anything is, they are incomplete."""
    if (with_replication := add_default_replication(values)) is not None:
        settings, wrong = _check_values(with_replication)
        if not wrong or "exclude" in values["dr"]:
            return settings, wrong
    return _check_values(values)


def _check_values(values: Mapping[str, Any]) -> tuple[Settings, list[Finding]]:
    wrong: list[Finding] = []
    try:
        settings = Settings.model_validate(values)
    except ValidationError as error:
        # Of the innermost models with errors. `all_findings` adds those further outside.
        wrong += worded(error)
        settings = Settings.model_validate(values, context=PARTIAL)
        wrong += all_findings(settings)
    wrong += each(*(rule(settings) for rule in _RULES))
    try:
        settings = _completed(settings)
        wrong += each(*(rule(settings) for rule in _RULES_OF_ALL_LINKS))
    except InvalidValueError:
        if not wrong:
            raise
    return settings, wrong


def _completed(settings: Settings) -> Settings:
    """The settings with the links of `dr.shape`, and with defaults that depend on other keys.

    Raises:
        InvalidValueError: regions' roles or links have errors, so it is not known who is linked with whom.
    """
    if any(roles.wrong_roles(settings)):
        raise InvalidValueError("dr")
    for number, link in enumerate(settings.links):
        if any(links.wrong_link(settings, number, link)):
            raise InvalidValueError("links")
    all_links = [
        *settings.links,
        *shape.shape_links(settings),
        *make_replication_links(settings.dr, settings.backup),
    ]
    dr, naming = settings.dr, settings.naming
    if dr.fence is None:
        fence = by_default(dr, settings.regions, all_links)
        dr = dr.model_copy(update={"fence": fence})
    with suppress(InvalidValueError):
        naming = naming and naming.completed(fenced=bool(dr.fence))
    return settings.model_copy(update={"links": all_links, "dr": dr, "naming": naming})


def _late_alert(settings: Settings) -> Iterator[Finding]:
    """Whether the alert on certificates fires before an `up` renews them."""
    renewed, monitoring = settings.tls.renew_before, settings.monitoring
    alert = monitoring.thresholds.certificate
    if monitoring.kind != "none" and duration_ms(alert) > duration_ms(renewed):
        yield (
            ("monitoring", "thresholds", "certificate"),
            f"{alert} is longer than tls.renew_before ({renewed}), so the alert would fire before an "
            f"`up` renews the certificate; write {renewed} or less, or raise tls.renew_before",
        )


def _unbuilt_image(settings: Settings) -> Iterator[Finding]:
    """The lab's image of Prometheus and Alertmanager, if the lab does not build it."""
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


def _wrong_backup(settings: Settings) -> Iterator[Finding]:
    """Storage for a region that does not exist, and a pattern that takes too long."""
    if (backup := settings.backup) is None:
        return
    exchanges = (name for vhost in settings.topology.vhosts.values() for name in vhost.exchanges)
    yield from unending(("backup", "exchanges"), backup.exchanges or "", (*exchanges, *OWN))
    queues = (name for vhost in settings.topology.vhosts.values() for name in vhost.queues)
    yield from unending(("backup", "queues"), backup.queues or "", ("orders.work", *queues))
    for name in backup.regions:
        if name not in settings.regions:
            regions = ", ".join(settings.regions)
            yield ("backup", "regions", name), f"is not a region; write one of {regions}"


def _validate_backup_storage(settings: Settings) -> Iterator[Finding]:
    if settings.backup is not None:
        yield from validate_storage(settings.backup, settings.regions)


def _unknown_generations(settings: Settings) -> Iterator[Finding]:
    for name in sorted(set(settings.tls.server_generations) - set(settings.regions)):
        yield ("tls", "server_generations", name), f"there is no region '{name}'; remove the key"


_RULES: tuple[Rule, ...] = (
    foreign,
    roles.wrong_roles,
    roles.shared_clusters,
    shape.wrong_copies,
    shape.uncopyable,
    validate_replication,
    links.wrong_links,
    ranges.overlap,
    topology_rules.wrong_places,
    topology_rules.too_new,
    topology_rules.transient,
    topology_rules.unplugged,
    topology_rules.impersonating,
    external_rules.wrong_parameters,
    _late_alert,
    _unknown_generations,
    reserved_names,
    unlike_primary,
    without_client_ca,
    _unbuilt_image,
    _wrong_backup,
    _validate_backup_storage,
)

_RULES_OF_ALL_LINKS: tuple[Rule, ...] = (
    wrong_fence,
    require_fence,
    links.wrong_names,
    links.undialled,
    links.unreachable,
    links.overruled,
    links.leaving,
    links.misplaced,
    external_rules.wrong_federation,
    external_rules.wrong_migration,
    wrong_ways,
    overfull,
    topology_rules.reaching_links,
    topology_rules.crowded,
    ranges.too_many_sources,
    ranges.open_entry,
    dns_names.taken_name,
    dns_names.misleading,
    dns_names.unfollowable,
    dns_names.unanswered,
)
"""Rules that need to know all links, those of `dr.shape` included, and that each is right by itself."""
