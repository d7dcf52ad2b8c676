"""Chooses the suite of Debian that has a series of RabbitMQ, since each suite moves on to later ones."""

from __future__ import annotations

import tarfile
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from warren.lab.errors import LabError
from warren.lab.images import DEBIAN_SERIES, Distribution, fits

SUITES = ("sid", "testing", "stable", "oldstable")


def choose_suite(wanted: Distribution, read_version: Callable[[str], str]) -> Distribution:
    """Returns the first suite with the wanted series; for the default series, else one with the next series.

    Args:
        read_version: returns the version of RabbitMQ in a suite, or raises `LabError`.

    Raises:
        LabError: no suite has either.
    """
    found: dict[str, str] = {}
    errors: list[LabError] = []
    for suite in dict.fromkeys((wanted.suite, *SUITES)):
        try:
            found[suite] = read_version(suite)
        except LabError as error:
            errors.append(error)
        if fits(wanted, found.get(suite, "")):
            return replace(wanted, suite=suite)
    major, minor = wanted.tag.split(".")
    later = (f"{major}.{int(minor) + 1}", f"{int(major) + 1}.0")
    for series in later if wanted.tag == DEBIAN_SERIES else ():
        for suite, version in found.items():
            if fits(
                other := replace(wanted, tag=series, suite=suite, oldest=f"{series}.0"), version
            ):
                return other
    if wanted.suite not in found:
        raise errors[0]
    listed = ", ".join(f"{version} in {suite}" for suite, version in found.items())
    raise LabError(
        f"Debian has RabbitMQ {listed}, and the image of {wanted.tag} wants {wanted.oldest} or a later one "
        "of its series.",
        "Use a mirror that has it, or a stack with an image of your own.",
    )


def accept_series(root: Path, series: str) -> None:
    """Marks a root file system, so that the image check judges the untested series by its functions alone."""
    with tarfile.open(root, "a") as archive:
        archive.addfile(tarfile.TarInfo(f"./etc/warren-untested-{series}"))
