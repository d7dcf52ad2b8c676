"""The Pulumi engine's backend, passphrase and settings for a stack.

If the user is logged in to a backend, the state is there. Otherwise it is in `.warren/pulumi` of the project,
encrypted with a generated passphrase (mode 0600), so that the first `up` needs no account. A stack stays in
the backend where it was created.

Pulumi writes its encryption salt into `Pulumi.<stack>.yaml`, and reformats that file. So it gets a copy
(`.warren/pulumi/<stack>`), and the original stays unchanged in Git.
"""

from __future__ import annotations

import json
import os
import pwd
import secrets
import shlex
import socket
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, cast

from warren.components.shared.engine_protocol import CHECKED_LOSSES, LIVE_ROLE
from warren.project.project import Project
from warren.project.suggestions import suggest_command
from warren.project.yaml_values import format_yaml, parse_yaml
from warren.values import value_at

PASSPHRASE = "PULUMI_CONFIG_PASSPHRASE"  # noqa: S105 - a variable's name
PASSPHRASE_FILE = "PULUMI_CONFIG_PASSPHRASE_FILE"  # noqa: S105 - a variable's name

_SECRETS_KEYS = ("encryptionsalt", "encryptedkey", "secretsprovider")


@dataclass(frozen=True)
class Backend:
    """Where pulumi keeps a stack.

    Attributes:
        env: variables that lead `pulumi` there.
        private: it is the project's own, in `.warren/pulumi`.
        text: the backend's name in messages.
    """

    env: Mapping[str, str]
    private: bool
    text: str


def select_backend(project: Project) -> Backend:
    """Returns the backend that has the stack, or in which it would be created."""
    url = logged_in_backend(project)
    if url is not None and not _has_private_resources(project):
        return Backend({}, private=False, text=url)
    return open_private_backend(_private_backend_directory(project))


def open_private_backend(base: Path) -> Backend:
    """Returns a file backend in a directory, and creates it with a passphrase if it is missing."""
    base.mkdir(parents=True, exist_ok=True, mode=0o700)
    passphrase = base / "passphrase"
    if not passphrase.exists():
        descriptor = os.open(passphrase, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(descriptor, "w") as file:
            file.write(secrets.token_urlsafe(32))
    env = {"PULUMI_BACKEND_URL": f"file://{base}", PASSPHRASE_FILE: str(passphrase)}
    return Backend(env, private=True, text=f"file://{base}")


def plain_pulumi_instructions(project: Project, backend: Backend) -> list[str]:
    """Returns instructions for running plain `pulumi` on the project's own backend; none for others.

    Pulumi saves the settings, and formats them anew, where its `encryptionsalt` is not in them
    (`getAndSaveSecretsManager` in its `pkg/cmd/pulumi`): with the right one there it leaves them alone.
    """
    if not backend.private:
        return []
    name = f"Pulumi.{project.stack}.yaml"
    salt = _read_yaml_mapping(
        _private_backend_directory(project) / "stacks" / project.stack / name
    ).get("encryptionsalt")
    lines = [
        "To run plain pulumi on this stack:",
        *(f"  export {key}={shlex.quote(value)}" for key, value in sorted(backend.env.items())),
        f"  {suggest_command(f'pulumi preview --stack {shlex.quote(project.stack)}')}",
    ]
    if salt and "encryptionsalt" not in _read_yaml_mapping(project.stack_file):
        lines += [
            f"To keep pulumi from reformatting {name}, add this line to it:",
            f"  encryptionsalt: {salt}",
        ]
    return lines


def suggest_refresh(project: Project) -> str:
    """Makes the command that refreshes the stack, with the variables of the project's own backend."""
    backend = select_backend(project)
    variables = sorted(backend.env.items()) if backend.private else []
    command = suggest_command(f"pulumi refresh --stack {shlex.quote(project.stack)}")
    return " ".join([*(f"{key}={shlex.quote(value)}" for key, value in variables), command])


def logged_in_backend(project: Project) -> str | None:
    """Returns the backend that the user is logged in to or has configured; None if there is none."""
    if url := os.environ.get("PULUMI_BACKEND_URL"):
        return url
    if os.environ.get("PULUMI_ACCESS_TOKEN"):
        return "Pulumi Cloud"
    main = _read_yaml_mapping(project.directory / "Pulumi.yaml")
    if url := cast("dict[str, Any]", main.get("backend") or {}).get("url"):
        return str(url)
    try:
        current = json.loads((locate_pulumi_home() / "credentials.json").read_text()).get("current")
    except OSError, ValueError:
        return None
    return str(current) if current else None


def locate_pulumi_home() -> Path:
    """Returns the folder of Pulumi's login. Pulumi goes by the user's entry in passwd, not by HOME."""
    if given := os.environ.get("PULUMI_HOME"):
        return Path(given)
    try:
        return Path(pwd.getpwuid(os.getuid()).pw_dir, ".pulumi")
    except KeyError:
        return Path.home() / ".pulumi"


def write_settings_copy(project: Project, base: Path | None = None) -> Path:
    """Writes the copy of the stack's settings that pulumi may write to, in a project of its own.

    What pulumi has added to an earlier copy stays.
    """
    directory = (base or _private_backend_directory(project)) / "stacks" / project.stack
    directory.mkdir(parents=True, exist_ok=True, mode=0o700)
    main = _read_yaml_mapping(project.directory / "Pulumi.yaml")
    stub = {key: main[key] for key in ("name", "description", "backend") if key in main}
    (directory / "Pulumi.yaml").write_text(format_yaml({**stub, "runtime": "python"}))
    name = f"Pulumi.{project.stack}.yaml"
    given = _read_yaml_mapping(project.stack_file)
    copy = directory / name
    if not any(key in given for key in _SECRETS_KEYS) and copy.exists():
        given |= {
            key: value for key, value in _read_yaml_mapping(copy).items() if key in _SECRETS_KEYS
        }
    for key in (CHECKED_LOSSES, LIVE_ROLE):
        if key in project.config:
            given["config"] = {**(given.get("config") or {}), key: project.config[key]}
    copy.write_text(format_yaml(given))
    return copy


def deployed_backend(project: Project) -> str | None:
    """The backend with resources of this stack, as far as is known without contacting a server."""
    if _has_private_resources(project):
        return f"file://{_private_backend_directory(project)}"
    try:
        return str(json.loads(backend_file(project).read_text())["backend"])
    except OSError, ValueError, KeyError:
        return None


def remember_backend(project: Project, backend: Backend) -> None:
    """Records that the stack has resources in a backend other than `.warren/pulumi`."""
    if backend.private:
        return
    backend_file(project).parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    backend_file(project).write_text(json.dumps({"backend": backend.text}))


def backend_file(project: Project) -> Path:
    """The file that records the stack's backend, if that is not the project's own."""
    return project.directory / ".warren" / project.stack / "pulumi.json"


def forget_backend(project: Project) -> None:
    """Removes the record of the backend, after the stack's resources were deleted."""
    backend_file(project).unlink(missing_ok=True)


def dead_lock_holder(project: Project, backend: Backend) -> int | None:
    """The process that was killed while it held the stack in the project's own backend.

    None when nobody holds it, when its holder still runs, or when that cannot be told.
    """
    if not backend.private:
        return None
    base = Path(backend.env["PULUMI_BACKEND_URL"].removeprefix("file://"))
    locks = base / ".pulumi" / "locks" / "organization" / project.name / project.stack
    holders: list[int] = []
    for file in locks.glob("*.json"):
        try:
            content = json.loads(file.read_text())
            if content["hostname"] != socket.gethostname():
                return None
            holders.append(int(content["pid"]))
        except OSError, ValueError, KeyError:
            return None
    if not holders or any(_is_process_alive(pid) for pid in holders):
        return None
    return holders[0] if Path("/proc/self").exists() else None


def _is_process_alive(pid: int) -> bool:
    """Whether the process runs. A zombie does not."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


def _private_backend_directory(project: Project) -> Path:
    return project.directory / ".warren" / "pulumi"


def _has_private_resources(project: Project) -> bool:
    """Whether the project's own backend knows resources of the stack."""
    file = (
        _private_backend_directory(project)
        / ".pulumi"
        / "stacks"
        / project.name
        / f"{project.stack}.json"
    )
    try:
        checkpoint = json.loads(file.read_text())["checkpoint"]
    except OSError, ValueError, KeyError:
        return False
    latest = cast("dict[str, Any]", checkpoint.get("latest") or {})
    return bool(latest.get("resources") or latest.get("pending_operations"))


def _read_yaml_mapping(file: Path) -> dict[str, Any]:
    try:
        content = parse_yaml(file.read_text("utf-8"))
    except FileNotFoundError:
        return {}
    return cast("dict[str, Any]", content) if isinstance(content, dict) else {}


def virtual_environment(project: Project) -> Path | None:
    """The virtual environment in which pulumi runs the program; None for any python on PATH."""
    runtime = _read_yaml_mapping(project.directory / "Pulumi.yaml").get("runtime")
    name = value_at(runtime, "options", "virtualenv")
    return project.directory / str(name) if name else None


def secrets_provider(settings: Path) -> str | None:
    """What encrypts the stack's secrets, if its settings name something; None for the default."""
    provider = _read_yaml_mapping(settings).get("secretsprovider")
    return str(provider) if provider else None
