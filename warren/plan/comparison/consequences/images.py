"""Consequences of another RabbitMQ image: upgrade, downgrade or unknown.

Sources: https://www.rabbitmq.com/docs/rolling-upgrade ("Rolling upgrades don't support skipping versions,
except patch releases"; flags have to be enabled before), https://www.rabbitmq.com/docs/feature-flags (a
flag once enabled stays; a node that does not know it refuses to start).
"""

from __future__ import annotations

import re

from warren.components.settings.rabbitmq.images import newest_upgrade_target
from warren.plan.comparison.consequences.model import Consequence

RESTART = "The brokers restart one by one; clients reconnect."


def describe_image_change(old: str, new: str) -> Consequence:
    """Returns the consequence of running image `new` instead of `old`."""
    was, now = image_version(old), image_version(new)
    change = f"{old} -> {new}"
    if was is None or now is None:
        return Consequence(
            f"The image changes, {change}: its tag does not say RabbitMQ's version. Make sure that "
            f"it is not a downgrade, which RabbitMQ does not support. {RESTART}",
            is_dangerous=True,
        )
    if _is_older(now, was):
        return Consequence(
            f"RabbitMQ is downgraded, {change}, which it does not support: the older version may "
            "not start, or not read its data. Keep the newer version, or add a new region with the "
            "older one.",
            is_dangerous=True,
        )
    major, minor = newest_upgrade_target(was[0], was[1])
    if now[:2] > (major, minor):
        return Consequence(
            f"RabbitMQ skips a series, {change}, which a rolling upgrade does not support. Upgrade "
            f"to {major}.{minor} first.",
            is_dangerous=True,
        )
    if now[:2] != was[:2]:
        # Release notes of 4.3.0.
        first = f"Upgrade to the latest patch release of {was[0]}.{was[1]} first. "
        return Consequence(
            f"RabbitMQ is upgraded, {change}. {first if was >= (4, 2) else ''}The update enables the "
            f"old series' feature flags. A downgrade is not possible. {RESTART}"
        )
    return Consequence(f"The image changes, {change}. {RESTART}")


def image_version(image: str) -> tuple[int, ...] | None:
    """Returns the version in an image's tag, or None."""
    tag = image.partition("@")[0].rpartition("/")[2].partition(":")[2]
    match = re.match(r"v?(\d+)\.(\d+)(?:\.(\d+))?", tag)
    return None if match is None else tuple(int(part) for part in match.groups() if part)


def _is_older(now: tuple[int, ...], was: tuple[int, ...]) -> bool:
    """Returns whether a version is older, compared by the parts that both have: 4.3 may be any patch
    release."""
    length = min(len(now), len(was))
    return now[:length] < was[:length]
