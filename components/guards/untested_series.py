"""Finds regions whose plugin would move to a RabbitMQ series that it was never tested with."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.guards.losses import Loss, is_broker
from warren.components.guards.members import Membership
from warren.components.rabbitmq.broker.source_plugin import COMPILER
from warren.components.settings import Settings
from warren.components.settings.rabbitmq.tested_series import describe_untested, name_acceptance
from warren.components.settings.rules.tested_series import list_untested_regions
from warren.components.shared.argument_names import name_key
from warren.components.shared.context import Context
from warren.components.shared.names.cluster import SERIES_ANNOTATION
from warren.components.state.resources import DeployedResources, read_property


def find_untested_series(
    deployed: DeployedResources, settings: Settings, context: Context, member: Membership | None
) -> Iterator[Loss]:
    """Yields each such region, unless it is lost or already runs the plugin in that series.

    A `member` judges only its own region, since `deployed` has no other.
    """
    running = {
        (key.name, read_property(outputs, "metadata", "annotations", SERIES_ANNOTATION))
        for key, outputs in deployed.items()
        if is_broker(key, outputs)
        for container in read_property(outputs, "spec", "template", "spec", "initContainers") or ()
        if read_property(container, "name") == COMPILER
    }
    for region, series in list_untested_regions(settings).items():
        if (
            (member is None or member.region == region)
            and region not in settings.dr.lost
            and (context.resource_name(region), series) not in running
        ):
            yield Loss(
                name_acceptance(series),
                f"{region}: {describe_untested(series)} ({name_key('broker.version')})",
            )
