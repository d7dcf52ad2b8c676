"""Images of a RabbitMQ that Debian lacks: its own generic distribution, on Debian's Erlang."""

from __future__ import annotations

import os
import re
import tarfile
from dataclasses import dataclass
from pathlib import Path

from warren.lab.errors import LabError

VARIABLE = "WARREN_RABBITMQ"
"""The variable with the path of an archive such as rabbitmq-server-generic-unix-4.4.2.tar.xz."""

PACKAGES = ("erlang-nox", "libfaketime", "openssl", "procps", "socat")

INSTALL_SCRIPT = """
home="$1/usr/lib/rabbitmq"
mkdir -p "$home/bin" "$home/lib"
cp -R "$(dirname "$0")"/rabbitmq_server-* "$home/lib"
ln -sr "$home"/lib/*/sbin/* "$home/bin"
sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=/' "$home"/lib/*/sbin/rabbitmq-defaults
install -d -o 999 -g 999 "$1/etc/rabbitmq" "$1/var/lib/rabbitmq" "$1/var/log/rabbitmq"
"""
"""The end of a hook of mmdebstrap. It puts a distribution beside the hook where Debian has its own."""


@dataclass(frozen=True)
class Archive:
    """A generic distribution. `series` is such as "4.4"."""

    file: Path
    series: str

    def unpack(self, directory: Path) -> None:
        with tarfile.open(self.file) as archive:
            archive.extractall(directory, filter="data")


def find_archive() -> Archive | None:
    """Returns the archive that `VARIABLE` names; None if it is not set.

    Raises:
        LabError: the file is no such archive.
    """
    if not (name := os.environ.get(VARIABLE)):
        return None
    file = Path(name).expanduser().resolve()
    remedy = "Name a file such as rabbitmq-server-generic-unix-4.4.2.tar.xz, or unset the variable."
    try:
        with tarfile.open(file) as archive:
            first = archive.next()
    except (OSError, tarfile.TarError) as error:
        cause = error.strerror if isinstance(error, OSError) else "It is no tar archive"
        raise LabError(f"{VARIABLE} names {file}: {cause}.", remedy) from None
    found = re.match(r"(?:\./)?rabbitmq_server-(\d+\.\d+)\.", first.name if first else "")
    if found is None:
        raise LabError(f"{VARIABLE} names {file}, which has no rabbitmq_server-<version>.", remedy)
    return Archive(file, found[1])
