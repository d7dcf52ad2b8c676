"""What the image of RabbitMQ 4.2 is made of. Only that series upgrades to 4.3, and Debian lacks it."""

from __future__ import annotations

from pathlib import Path

from warren.lab.conda_forge import Build, Package, unpack_packages
from warren.lab.generic_archive import PACKAGES
from warren.lab.images import Distribution

PREVIOUS_SERIES = Distribution("4.2", "trixie", oldest="4.2.5", packages=PACKAGES)
"""The image lab.local/rabbitmq:4.2: conda-forge's RabbitMQ on Debian's Erlang."""

_SHA256 = "384e9342b759c00496f384287bd41d23ec0cc19349d7cdce9c833356493fe032"
PACKAGE = Package(
    "rabbitmq-server", PREVIOUS_SERIES.oldest, {"x86_64": Build("ha770c72_1", _SHA256)}
)


def unpack(directory: Path) -> None:
    """Puts the package's distribution into the directory, named as in a generic archive."""
    unpack_packages([PACKAGE], directory)
    (directory / "lib/rabbitmq").rename(directory / f"rabbitmq_server-{PACKAGE.version}")
