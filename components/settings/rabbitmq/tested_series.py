"""The releases of RabbitMQ with which warren and its plugin that replicates queues are tested."""

from __future__ import annotations

from warren.components.settings.rabbitmq.images import parse_image_series

TESTED_IMAGES = {"4.3": "rabbitmq:4.3.9-management", "4.4": "rabbitmq:4.4.2-management"}
"""The default image of each series, from the oldest. Each names a patch release, since a series' own tag
moves. components/erlang/apps/warren_replication/README.md says how to add a series."""

TESTED_SERIES = tuple(TESTED_IMAGES)


def choose_series(image: object) -> str:
    """Returns the series of new brokers without `version`: that of the image's tag, or the newest for None.

    An image that names none counts as the oldest. Its settings are valid in later ones, and the user can
    still write a later series, where an earlier one would be refused.
    """
    tagged = parse_image_series(image) if isinstance(image, str) else None
    return tagged or TESTED_SERIES[-1 if image is None else 0]


def name_acceptance(series: str) -> str:
    """Returns the entry of `accept_loss` that lets the plugin run in an untested series."""
    return f"untested/{series}"


def describe_untested(series: str) -> str:
    """Returns what an untested series risks, without a full stop."""
    return (
        f"warren's plugin was tested with RabbitMQ {' and '.join(TESTED_SERIES)}, and never with {series}. "
        "The plugin depends on RabbitMQ's internals, so the replication, converted queues "
        "and synchronous confirms may fail. Use a release of warren that supports this series"
    )
