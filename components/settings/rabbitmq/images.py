"""References of container images."""

from __future__ import annotations

import re
from typing import Annotated

from pydantic import AfterValidator

from warren.components.shared.pending import AcceptsOutput

_HOST = r"(?:[A-Za-z0-9](?:[-A-Za-z0-9.]*[A-Za-z0-9])?(?::[0-9]{1,5})?/)?"
_PART = r"[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*"
IMAGE = re.compile(
    rf"^{_HOST}{_PART}(?:/{_PART})*(?::(?P<tag>[A-Za-z0-9_][-A-Za-z0-9_.]{{0,127}}))?"
    r"(?:@sha256:[0-9a-f]{64})?$"
)
"""The grammar of references (distribution/reference, `reference.go`)."""

_DIRECT_UPGRADES = {(3, 13): (4, 0), (4, 0): (4, 2)}
"""Rolling upgrades besides those to the next minor version (release notes of 4.0.1 and 4.2.0)."""

_SERIES = re.compile(r"^v?([0-9]{1,3})\.([0-9]{1,3})(?![0-9])")
_RELEASE = re.compile(r"^v?([0-9]{1,3})\.([0-9]{1,3})\.([0-9]{1,3})(?![0-9])")


def _validate_image(value: str) -> str:
    if len(value) > 400 or IMAGE.fullmatch(value) is None:
        raise ValueError(
            f"'{value[:60]}' is not a container image; write for example "
            "rabbitmq:4.4.2-management, or with a registry and a digest: "
            "registry.example.com/rabbitmq@sha256:..."
        )
    return value


Image = Annotated[
    str, AfterValidator(_validate_image), AcceptsOutput("output-{}.invalid/image".format)
]
"""A reference such as `registry.example.com/library/rabbitmq:4.4.2-management`. In a program it may be an
Output."""


def is_official_image(image: str) -> bool:
    """Returns whether it is RabbitMQ's official image, or a registry's copy of Docker's official images."""
    repository = image.partition("@")[0]
    if ":" in repository.rpartition("/")[2]:
        repository = repository.rpartition(":")[0]
    return repository == "rabbitmq" or repository.endswith("library/rabbitmq")


BITNAMI_IMAGE_ADVICE = (
    "Bitnami's image can't run here: it has an entrypoint of its own, and keeps its configuration and data "
    "in other directories; remove the key, or write a copy of RabbitMQ's official image, or one built from it"
)


def is_bitnami_image(image: str) -> bool:
    """Returns whether it is Bitnami's RabbitMQ, or a registry's copy under that name."""
    return re.search(r"(^|/)bitnami(legacy|secure)?/rabbitmq($|[:@])", image) is not None


def parse_image_series(image: str) -> str | None:
    """Returns RabbitMQ's release series from the image's tag, or None."""
    match = IMAGE.fullmatch(image)
    series = _SERIES.match(match["tag"] or "") if match else None
    return f"{series[1]}.{series[2]}" if series else None


def parse_image_release(image: str) -> tuple[int, ...] | None:
    """Returns RabbitMQ's release from the image's tag, such as (4, 3, 5); None if the tag names no patch
    release."""
    match = IMAGE.fullmatch(image)
    release = _RELEASE.match(match["tag"] or "") if match else None
    return tuple(int(part) for part in release.groups()) if release else None


def newest_upgrade_target(major: int, minor: int) -> tuple[int, int]:
    """Returns the newest series that one rolling upgrade reaches from this one."""
    return _DIRECT_UPGRADES.get((major, minor), (major, minor + 1))


def find_oldest_upgradable_series(series: str) -> str:
    """Returns the oldest series from which one rolling upgrade reaches this one."""
    major, minor = (int(part) for part in series.split("."))
    direct = [old for old, new in _DIRECT_UPGRADES.items() if new == (major, minor)]
    return "{}.{}".format(*min([*direct, (major, minor - 1) if minor else (major - 1, 99)]))
