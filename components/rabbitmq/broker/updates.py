"""How the brokers' StatefulSet is updated: which changes restart brokers, and which are ignored."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping

import pulumi

from warren.components.rabbitmq.broker.autoscaler import (
    AUTOSCALED_ANNOTATION,
    AUTOSCALED_PROPERTIES,
)
from warren.components.rabbitmq.broker.names import (
    STORAGE_ANNOTATION,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.shared.names.cluster import (
    CLUSTER_DOMAIN_ANNOTATION,
    DEFAULT_CLUSTER_DOMAIN,
    SERIES_ANNOTATION,
)
from warren.components.shared.update_strategy import STRATEGY_ANNOTATION

_LOCATOR = "queue_leader_locator = {}\n"


def compute_config_checksum(
    settings: Broker, files: Mapping[str, str], secret: pulumi.Output[str]
) -> pulumi.Output[str]:
    """Returns a digest of what brokers read at their start. It is not secret, and reveals no secret."""
    conf = files["rabbitmq.conf"]
    # The default locator matters only for new queues, so it waits for the next restart. One that the stack
    # sets takes effect at once.
    if settings.configuration.queue_leader_locator is None:
        conf = conf.replace(_LOCATOR.format("client-local"), _LOCATOR.format("balanced"))
    elif settings.configuration.queue_leader_locator == "balanced":
        conf += _LOCATOR.format("balanced")
    boot_files = {**files, "rabbitmq.conf": conf}
    return pulumi.Output.unsecret(
        secret.apply(
            lambda secret_text: hashlib.sha256(
                json.dumps([boot_files, secret_text]).encode()
            ).hexdigest()[:16]
        )
    )


def build_stateful_set_annotations(
    settings: Broker, storage_class: pulumi.Input[str] | None = None
) -> dict[str, str]:
    """Returns the StatefulSet's own annotations, whose change restarts nothing."""
    storage = settings.storage
    # An output would make the metadata depend on the class, and its replacement replace the StatefulSet.
    if isinstance(storage_class, str):
        storage += f", class {storage_class}"
    result = {
        SERIES_ANNOTATION: settings.version,
        STORAGE_ANNOTATION: storage,
        STRATEGY_ANNOTATION: settings.update_strategy,
        # An engine would wait for all brokers, also before a failover. The Job of `rollout.py` waits instead.
        "pulumi.com/skipAwait": "true",
    }
    if settings.cluster_domain != DEFAULT_CLUSTER_DOMAIN:
        result[CLUSTER_DOMAIN_ANNOTATION] = settings.cluster_domain
    if settings.autoscaling:
        result |= AUTOSCALED_ANNOTATION
    return result


def list_ignored_properties(settings: Broker) -> list[str]:
    """Returns the StatefulSet's properties for `ignore_changes`.

    Claim templates are immutable: Pulumi would delete the StatefulSet with all its pods. A Job changes
    them, and the claims, while the brokers run.
    """
    return [*(AUTOSCALED_PROPERTIES if settings.autoscaling else ()), "spec.volumeClaimTemplates"]
