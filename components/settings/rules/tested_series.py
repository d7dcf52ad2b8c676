"""Finds the regions that run the plugin in a RabbitMQ series that it was never tested with."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.stack import Settings
from warren.components.settings.rabbitmq.tested_series import TESTED_SERIES, describe_untested
from warren.components.shared.argument_names import name_key


def list_untested_regions(settings: Settings) -> dict[str, str]:
    """Returns the series of each such region."""
    names = settings.dr.candidates if settings.dr.replicates_queues else ()
    versions = {name: settings.regions[name].broker.version for name in names}
    return {name: series for name, series in versions.items() if series not in TESTED_SERIES}


def list_series_warnings(settings: Settings) -> Iterator[str]:
    """Warns of each such region. A guard refuses only the update that moves a region there."""
    for name, series in list_untested_regions(settings).items():
        yield f"{name_key('regions', name, 'broker.version')}: {describe_untested(series)}"
