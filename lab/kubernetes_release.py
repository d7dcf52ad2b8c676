"""The release of Kubernetes that the lab runs, and its packages on conda-forge."""

from __future__ import annotations

from pathlib import Path

from warren.lab import COMMAND
from warren.lab.conda_forge import Build, Package
from warren.lab.errors import LabError

VERSION = "1.34.3"

_BUILD = "h6950dcc_0"
_X86_64_HASHES = {
    "kubernetes-server": "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907",
    "kubernetes-node": "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16",
    "kubernetes-client": "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e",
}
PACKAGES = tuple(
    Package(name, VERSION, {"x86_64": Build(_BUILD, sha256)})
    for name, sha256 in _X86_64_HASHES.items()
)

PROGRAMS = (
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
    "kubelet",
    "kube-proxy",
    "kubectl",
)
"""The programs of these packages that the lab runs."""

_SERIES = VERSION.rpartition(".")[0]
_SERIES_FILE = "kubernetes-series"


def record_series(disk: Path) -> None:
    """Notes in a region's directory which series of Kubernetes writes the region's etcd."""
    (disk / _SERIES_FILE).write_text(_SERIES)


def check_series(region: str, disk: Path) -> None:
    """Refuses a region that another series of Kubernetes has run in: Kubernetes has no downgrade.

    Raises:
        LabError: the region's etcd has data, and this series did not write them.
    """
    file = disk / _SERIES_FILE
    if (disk / "etcd" / "member").exists() and not (file.exists() and file.read_text() == _SERIES):
        raise LabError(
            f"The lab's region {region} was made with another Kubernetes than {_SERIES}, which the lab "
            "runs now.",
            f"Start the lab anew: '{COMMAND} down' deletes it with all its messages, and 'up' makes a "
            "new one.",
        )
