"""The requirements of a new project: this release of warren, and the versions that it was tested with."""

from __future__ import annotations

import json
import re
import subprocess
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit
from urllib.request import url2pathname

from warren import IS_CHECKOUT
from warren.project.shipped import PACKAGE, locate_shipped_folder

UNKNOWN_ADDRESS = "git+https://ADDRESS@COMMIT"
"""pip fails on it. Without an address it would install PyPI's `warren`, which is another project."""

_CONSTRAINTS = (
    "# The versions that this release of warren was tested with. Without them a failover might get others.\n"
    "# For another release of warren, delete this file and run `warren init`.\n"
)


@dataclass(frozen=True)
class Origin:
    """Where warren was installed from.

    Attributes:
        address: a URL for pip.
        wheel: the file, if that is a wheel on this machine. The project gets a copy.
    """

    address: str = UNKNOWN_ADDRESS
    wheel: Path | None = None

    @property
    def is_shared(self) -> bool:
        """Whether other machines can install a project's requirements."""
        return self.wheel is not None or not (
            self.address == UNKNOWN_ADDRESS
            # A runner has no SSH key.
            or self.address.startswith(("file:", "git+file:", "git+ssh:"))
        )


def find_origin() -> Origin:
    if IS_CHECKOUT:
        return find_checkout_origin(PACKAGE.parent)
    try:
        record = metadata.distribution("warren").read_text("direct_url.json")
    except metadata.PackageNotFoundError:
        record = None
    return parse_direct_url(json.loads(record)) if record else Origin()


def parse_direct_url(record: dict[str, Any]) -> Origin:
    """Reads what an installer has recorded of a package's origin (PEP 610)."""
    url = _remove_credentials(record["url"])
    if vcs := record.get("vcs_info"):
        return Origin(f"{vcs['vcs']}+{url}@{vcs['commit_id']}")
    file = Path(url2pathname(urlsplit(url).path))
    is_wheel = url.startswith("file:") and file.suffix == ".whl" and file.is_file()
    return Origin(url, file if is_wheel else None)


def find_checkout_origin(checkout: Path) -> Origin:
    """Returns the checkout's commit at its remote `origin`, or else in the checkout itself."""
    commit = _ask_git(checkout, "rev-parse", "HEAD") if (checkout / ".git").exists() else ""
    if not commit:
        return Origin(checkout.as_uri())
    remote = _ask_git(checkout, "remote", "get-url", "origin")
    if like_scp := re.fullmatch(r"([\w.-]+@[\w.-]+):(.+)", remote):
        remote = f"ssh://{like_scp[1]}/{like_scp[2]}"
    url = _remove_credentials(remote) if "://" in remote else checkout.as_uri()
    return Origin(f"git+{url}@{commit}")


def build_requirement_files(origin: Origin, cloud: str) -> dict[str, bytes]:
    """Returns the files that `pip install -r requirements.txt` reads, by their paths in the project."""
    extras = "[policies]" if cloud == "existing" else f"[{cloud},policies]"
    files: dict[str, bytes] = {}
    if origin.wheel:
        files[f"wheels/{origin.wheel.name}"] = origin.wheel.read_bytes()
        warren = f"./wheels/{origin.wheel.name}{extras}"
    else:
        warren = f"warren{extras} @ {origin.address}"
    tested = locate_shipped_folder("requirements.txt").read_text("utf-8")
    pins = re.findall(r"^(\w\S*==.*?)(?: \\)?$", tested, re.M)
    return files | {
        "requirements.txt": f"--constraint constraints.txt\n{warren}\npytest\n".encode(),
        "constraints.txt": (_CONSTRAINTS + "".join(f"{pin}\n" for pin in pins)).encode(),
    }


def _remove_credentials(url: str) -> str:
    return re.sub(r"^(https?://)[^/]*@", r"\1", url)


def _ask_git(checkout: Path, *arguments: str) -> str:
    """Returns git's answer; "" if it has none, or is not installed."""
    try:
        done = subprocess.run(
            ["git", *arguments], cwd=checkout, capture_output=True, text=True, check=False
        )
    except OSError:
        return ""
    return "" if done.returncode else done.stdout.strip()
