"""Warnings about settings that are valid, but should be changed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.exchanges import exchanges_in_use
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.arguments import QUEUE_ARGUMENTS
from warren.components.settings.rules.automatic import list_automatic_failover_warnings
from warren.components.settings.rules.backup import list_identity_warnings
from warren.components.settings.rules.certificates import list_certificate_warnings
from warren.components.settings.rules.dns_names import list_name_server_warnings
from warren.components.settings.rules.external_dns import list_external_dns_warnings
from warren.components.settings.rules.external_warnings import list_external_warnings
from warren.components.settings.rules.load_balancers import (
    list_annotation_warnings,
    list_obstacle_warnings,
)
from warren.components.settings.rules.maintenance_windows import list_window_warnings
from warren.components.settings.rules.monitoring import list_monitoring_warnings
from warren.components.settings.rules.primary_links import list_failover_warnings
from warren.components.settings.rules.private_names import list_private_name_warnings
from warren.components.settings.rules.private_networks import list_public_egress_warnings
from warren.components.settings.rules.protection import list_protection_warnings
from warren.components.settings.rules.ranges import (
    list_own_source_warnings,
    list_source_count_warnings,
)
from warren.components.settings.rules.restrictions import (
    list_restriction_warnings,
    list_user_warnings,
)
from warren.components.settings.rules.standby_limits import list_standby_warnings
from warren.components.settings.rules.synchronous import list_synchronous_warnings
from warren.components.settings.rules.tested_series import list_series_warnings
from warren.components.settings.validation.model import (
    Finding,
    format_warnings,
)
from warren.components.settings.validation.suggestions import suggest_similar
from warren.components.shared.argument_names import name_key


def list_warnings(settings: Settings) -> list[str]:
    """Returns valid settings that should be changed, as messages that begin with the key's path."""
    messages = [
        *list_protection_warnings(settings.dr, settings.links, settings.topology),
        *dict.fromkeys(list_failover_warnings(settings)),
        *list_automatic_failover_warnings(settings),
        *list_synchronous_warnings(settings),
        *list_standby_warnings(settings),
        *list_series_warnings(settings),
        *_list_broker_warnings(settings),
        *list_unknown_argument_warnings(settings.topology.vhosts),
        *format_warnings(("topology",), find_idle_producers(settings.topology)),
        *dict.fromkeys(list_certificate_warnings(settings)),
        *_list_backup_warnings(settings),
        *list_window_warnings(settings),
        *list_monitoring_warnings(settings),
        *list_external_warnings(settings),
        *list_name_server_warnings(settings),
        *list_private_name_warnings(settings),
        *list_annotation_warnings(settings),
        *list_external_dns_warnings(settings),
        *list_obstacle_warnings(settings),
        *list_public_egress_warnings(settings),
        *list_source_count_warnings(settings),
        *list_own_source_warnings(settings),
        *list_restriction_warnings(settings),
        *list_user_warnings(settings.topology.users),
    ]
    for name, region in settings.regions.items():
        messages += format_warnings(("regions", name), region.find_warnings())
    return messages


def find_idle_producers(topology: Topology) -> Iterator[Finding]:
    """Reports the producers and services whose vhosts have no exchange that they may publish to."""
    if "users" not in topology.model_fields_set:  # nobody has asked for the default producer
        return
    writable = {
        name
        for name, vhost in topology.vhosts.items()
        if any(not exchange.internal for exchange in exchanges_in_use(vhost).values())
    }
    for name, user in topology.users.items():
        own = topology.vhosts if user.vhosts is None else user.vhosts
        if user.role in ("producer", "service") and writable.isdisjoint(own):
            yield (
                ("users", name),
                f"a {user.role} may publish only to declared exchanges, and this one has none; declare an "
                "exchange with a binding. To publish straight to queues, write role: application, with "
                "the permission write: ^amq[.]default$",
            )


def _list_backup_warnings(settings: Settings) -> Iterator[str]:
    backup = settings.backup
    if backup is None:
        return
    yield from format_warnings((), list_identity_warnings(backup, settings.regions))


def _list_broker_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings about the common broker settings, and about those of a region that differ from them."""
    common = settings.broker.warnings
    yield from format_warnings(("broker",), common)
    for name, region in settings.regions.items():
        own = [warning for warning in region.broker.warnings if warning not in common]
        yield from format_warnings(("regions", name, "broker"), own)


def list_unknown_argument_warnings(vhosts: Mapping[str, Vhost]) -> Iterator[str]:
    """Yields a warning for each `x-` argument that RabbitMQ itself does not have, at the first queue with
    it."""
    seen = set(QUEUE_ARGUMENTS)
    for vhost, declared in vhosts.items():
        for key, queue in declared.queues.items():
            for name in queue.arguments:
                if name.startswith("x-") and name not in seen:
                    seen.add(name)
                    yield (
                        f"{name_key('topology.vhosts', vhost, 'queues', key, 'arguments', name)}: has no "
                        "effect unless a plugin or an application reads "
                        f"it{suggest_similar(name, list(QUEUE_ARGUMENTS))}"
                    )
