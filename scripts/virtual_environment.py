"""Creates a virtual environment with one dependency group of uv.lock.

It runs before anything is installed, so it uses only Python's standard library:

    python scripts/virtual_environment.py DIRECTORY GROUP [--editable]

pip installs the locked version of uv, and uv the group, both from the index that the user has configured.
Every package is a wheel whose hash is in the lock, so no code of a package runs while it is installed.
"""

from __future__ import annotations

import argparse
import importlib.util
import json
import os
import subprocess
import sys
import sysconfig
import time
import venv
from pathlib import Path

OLDEST = (3, 15)
ROOT = Path(__file__).resolve().parents[1]
LOCKED = ["--require-hashes", "--only-binary", ":all:"]
# Proton has no wheel for Linux. It is built by the locked setuptools of its group.
COMPILED = ["--no-binary=python-qpid-proton", "--no-build-isolation-package=python-qpid-proton"]
SECONDS = 900


class InstallError(Exception):
    """An installer failed. The message has the last lines of its output."""


def main(arguments: list[str] | None = None) -> int:
    """Creates the environment that the arguments describe, and returns the exit code."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    parser.add_argument("directory", type=Path)
    parser.add_argument("group", help="a dependency group of pyproject.toml")
    parser.add_argument("--editable", action="store_true", help="also install this checkout")
    options = parser.parse_args(arguments)
    if sys.version_info < OLDEST:
        print(
            f"warren needs Python {OLDEST[0]}.{OLDEST[1]} or newer, and this is "
            f"{sys.version.split()[0]}: make PYTHON=python3.15 ... names another.",
            file=sys.stderr,
        )
        return 1
    start = time.monotonic()
    try:
        create_environment(options.directory, options.group, editable=options.editable)
    except InstallError as error:
        print(f"The virtual environment could not be made. {error}", file=sys.stderr)
        return 1
    seconds = time.monotonic() - start
    record_duration(options.directory, seconds)
    print(f"virtual environment made in {seconds:.0f} s", file=sys.stderr)
    return 0


def create_environment(directory: Path, group: str, *, editable: bool) -> None:
    """Replaces the directory by a new environment with the group's packages."""
    pip_wheel = bundled_pip()
    try:
        venv.create(directory, clear=True, with_pip=pip_wheel is None)
    except subprocess.CalledProcessError:
        raise InstallError(
            f"{sys.executable} has no pip to put into it. On Debian and Ubuntu: apt-get install "
            "python3-venv."
        ) from None
    python, uv = str(directory / "bin" / "python"), str(directory / "bin" / "uv")
    pip = [python, str(pip_wheel / "pip")] if pip_wheel else [python, "-m", "pip"]
    requirements = directory / "requirements.txt"
    requirements.write_text(uv_requirement(), "utf-8")
    _run([*pip, "install", "--quiet", *LOCKED, "-r", str(requirements)])
    # `uv sync` would download from the addresses in the lock, whatever index is configured.
    export = [uv, "export", "--frozen", "--project", str(ROOT), "--python", python]
    _run([*export, "--only-group", group, "--output-file", str(requirements)])
    install = [uv, "pip", "install", "--quiet", "--python", python]
    if pip_wheel:
        _run([*install, "--no-deps", str(pip_wheel)])
    _run([*install, *LOCKED, *COMPILED, "-r", str(requirements)])
    if editable:
        # The group has the project's dependencies, and setuptools.
        _run([*install, "--no-deps", "--no-build-isolation", "--editable", str(ROOT)])


def uv_requirement() -> str:
    """The locked version of uv with its hashes, as a line of a requirements file."""
    import tomllib  # An older Python lacks it, and has to reach the check of its version.

    packages = tomllib.loads((ROOT / "uv.lock").read_text("utf-8"))["package"]
    uv = next(package for package in packages if package["name"] == "uv")
    hashes = " ".join(f"--hash={wheel['hash']}" for wheel in uv["wheels"])
    return f"uv=={uv['version']} {hashes}\n"


def bundled_pip() -> Path | None:
    """The wheel of pip that comes with Python, None where it is not found.

    pip runs from it as it is, in half the time that `venv` takes to install it first.
    """
    places = [sysconfig.get_config_var("WHEEL_PKG_DIR")]
    if (ensurepip := importlib.util.find_spec("ensurepip")) and ensurepip.origin:
        places.append(Path(ensurepip.origin).parent / "_bundled")
    return next(
        (wheel for place in places if place for wheel in Path(place).glob("pip-*.whl")), None
    )


def record_duration(directory: Path, seconds: float) -> None:
    """Writes `.made`: `make` compares the file's time, and `warren up` reports the seconds."""
    record = {"installer": "uv", "seconds": round(seconds, 1), "at": time.time()}
    (directory / ".made").write_text(json.dumps(record), "utf-8")


def _run(command: list[str]) -> None:
    environment = {**os.environ, "UV_NO_PROGRESS": "1", "PIP_NO_INPUT": "1"}
    environment.pop("VIRTUAL_ENV", None)
    try:
        done = subprocess.run(
            command,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            env=environment,
            check=False,
            timeout=SECONDS,
        )
    except subprocess.TimeoutExpired:
        raise InstallError(
            f"{Path(command[0]).name} did not end within {SECONDS} s. Is the package index reachable?"
        ) from None
    if done.returncode:
        said = "\n".join((done.stderr or done.stdout).strip().splitlines()[-8:])
        raise InstallError(f"The installer said:\n{said}")


if __name__ == "__main__":
    sys.exit(main())
