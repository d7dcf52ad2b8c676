"""A Pulumi project on disk: its name, its stacks, their config."""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, cast

from warren.components.shared.engine_protocol import CHECKED_LOSSES, LIVE_ROLE
from warren.errors import WarrenError
from warren.project import keys, yaml_file
from warren.project.suggestions import suggest_command

OWN = "warren"
"""Prefix of our own keys, whatever the project is called."""


PASSWORD = "password-"  # noqa: S105
"""Prefix of a key with a user's password: `warren:password-<user>`."""

RECEIVER = "receiver-"
"""Prefix of a key with an alert receiver's secret: `warren:receiver-<name>`."""

LOGIN = "login-"
"""Prefix of a key with a secret of brokers' logins: `warren:login-<key of rabbitmq.conf>`."""

EXTERNAL = "external-"
"""Prefix of a key with the password for an external cluster: `warren:external-<name>`."""

BACKUP = "backup-"
"""Prefix of the key with the password of backups: `warren:backup-password`."""

GIVEN = tuple(f"{OWN}:{prefix}" for prefix in (PASSWORD, RECEIVER, LOGIN, EXTERNAL, BACKUP))
"""Prefixes of secrets that the embedded engine reads from the environment (`passwords`)."""


@dataclass(frozen=True)
class Project:
    """A project and one of its stacks.

    Attributes:
        directory: where Pulumi.yaml is.
        config: values by full key, as written; without the encrypted ones.
        encrypted: keys whose values only the pulumi CLI can read.
        secrets_provider: what encrypts the stack's secrets, as pulumi names it; empty for its default.
        has_environment: whether the stack file imports values from Pulumi ESC, which only pulumi reads.
    """

    directory: Path
    name: str
    stack: str
    config: Mapping[str, Any]
    encrypted: Sequence[str] = ()
    secrets_provider: str = ""
    has_environment: bool = False

    @property
    def stack_file(self) -> Path:
        return locate_stack_file(self.directory, self.stack)

    def accept_losses(self, losses: Sequence[str]) -> Project:
        """Returns the project with losses that the program's guards accept in this run alone."""
        config = {**self.config, CHECKED_LOSSES: list(losses)}
        return replace(self, config=config) if losses else self

    def add_live_role(self, role: tuple[int, str] | None) -> Project:
        """Returns the project with the running stack's epoch and primary, for the program's guards."""
        if role is None:
            return self
        epoch, primary = role
        return replace(
            self, config={**self.config, LIVE_ROLE: {"epoch": epoch, "primary": primary}}
        )

    def runtime_config(self) -> dict[str, str]:
        """Returns the config as the Pulumi engine hands it to a program: structures as JSON text."""
        return {key: _format_config_value(value) for key, value in self.config.items()}

    @property
    def unreadable_keys(self) -> list[str]:
        """Encrypted keys that the program needs, but for those of `GIVEN`."""
        return [
            key for key in self.encrypted if key.startswith(f"{OWN}:") and not key.startswith(GIVEN)
        ]

    def list_notices(self) -> list[str]:
        """Returns what a command that reads the settings without pulumi has to say first."""
        text = (
            f"Pulumi.{self.stack}.yaml: environment: only pulumi opens Pulumi ESC, so warren does not see "
            "the values there. Keep all warren: settings in the stack file, and only credentials in ESC."
        )
        return [text] if self.has_environment else []

    def refuse_encrypted(self) -> None:
        """Refuses to run the program if it needs values that only pulumi can decrypt.

        Raises:
            WarrenError: there are such values.
        """
        own = self.unreadable_keys
        if own:
            raise WarrenError(
                f"Pulumi.{self.stack}.yaml: {own[0]} is encrypted, and only the pulumi CLI can "
                "decrypt it.",
                "Install the pulumi CLI and use --engine pulumi. An offline plan is not possible.",
                exit_code=2,
            )

    @property
    def is_production(self) -> bool:
        """Whether the stack's settings say that it is production; rules are stricter there."""
        return self.section("production") in (True, "true")

    def section(self, key: str) -> Any:
        """Returns the value of `warren:<key>`, or None."""
        return self.config.get(f"{OWN}:{key}")


def locate_stack_folder(directory: Path) -> Path:
    """Returns the folder of a project's stack files, by `stackConfigDir` of its Pulumi.yaml."""
    return _read_path(directory, "stackConfigDir")


def _read_path(directory: Path, key: str) -> Path:
    """Returns a path of Pulumi.yaml. It begins with `directory`, also if it goes on with `..`."""
    with suppress(WarrenError, OSError):  # `read_project` says what is wrong with the file
        folder = yaml_file.read_mapping(directory / "Pulumi.yaml").get(key)
        if isinstance(folder, str) and "\0" not in folder:
            return directory / folder.lstrip("/")  # Pulumi appends an absolute path too
    return directory


def locate_stack_file(directory: Path, stack: str) -> Path:
    """Returns the path of a stack's file, which may not exist."""
    return locate_stack_folder(directory) / f"Pulumi.{stack}.yaml"


def locate_program(directory: Path) -> Path:
    """Returns the file of a project's program in Python, by `main` of its Pulumi.yaml."""
    entry = _read_path(directory, "main")
    return entry if entry.suffix == ".py" and not entry.is_dir() else entry / "__main__.py"


def identify_stack_file(file: Path) -> tuple[Path, str]:
    """Returns the project's directory and the stack of a result of `locate_stack_file`."""
    projects = (folder for folder in file.parents if (folder / "Pulumi.yaml").is_file())
    directory = next(
        (one for one in projects if locate_stack_folder(one) == file.parent), file.parent
    )
    return directory, file.stem.removeprefix("Pulumi.")


def list_stacks(directory: Path) -> list[str]:
    """Returns the stacks that have a file."""
    return sorted(
        file.name.removeprefix("Pulumi.").removesuffix(".yaml")
        for file in locate_stack_folder(directory).glob("Pulumi.*.yaml")
    )


def check_stack_name(stack: str) -> None:
    """Refuses a name that Pulumi does not take.

    Raises:
        WarrenError: it is invalid; exit code 2.
    """
    if not re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_.-]*", stack):
        # What begins otherwise would be an option to the commands that it is handed to.
        raise WarrenError(
            f"Invalid stack name '{stack}'.",
            "Use letters, digits, '_', '-' and '.', and start with a letter, digit or '_'.",
            exit_code=2,
        )


def read_project(directory: Path, stack: str) -> Project:
    """Reads a project and a stack's config.

    Raises:
        WarrenError: a file is missing or is no YAML.
    """
    check_stack_name(stack)
    if not directory.is_dir():
        raise WarrenError(
            f"{directory} is not a directory.", "Set --cwd to the project directory.", exit_code=2
        )
    if not (directory / "Pulumi.yaml").exists():
        raise WarrenError(
            f"{directory / 'Pulumi.yaml'} does not exist.",
            "Run the command in the project directory, or set --cwd. To start a project: "
            f"{suggest_command('warren init --help')}.",
            exit_code=2,
        )
    main = yaml_file.read_mapping(directory / "Pulumi.yaml")
    keys.refuse_misspelt_keys(directory / "Pulumi.yaml", main, keys.OF_A_PROJECT)
    common = _read_config(directory / "Pulumi.yaml", main)
    name = _read_project_name(directory / "Pulumi.yaml", main.get("name"))
    file = locate_stack_file(directory, stack)
    if stack not in list_stacks(directory):
        known = ", ".join(list_stacks(directory)) or "none"
        alike = difflib.get_close_matches(stack, list_stacks(directory), 1)
        meant = f"Did you mean '{alike[0]}'? " if alike else ""
        raise WarrenError(
            f"There is no stack '{stack}': {file} does not exist.",
            f"{meant}Choose one with --stack. Stacks: {known}.",
            exit_code=2,
        )
    own = yaml_file.read_mapping(file)
    keys.refuse_unknown_keys(file, own, keys.OF_A_STACK)
    config: dict[str, Any] = {}
    encrypted: list[str] = []
    for key, value in common.items():
        given = value.get("value", value.get("default")) if isinstance(value, dict) else value
        if given is not None:
            config[key if ":" in key else f"{name}:{key}"] = given
    for key, value in _read_config(file, own).items():
        if isinstance(value, dict) and set(cast("dict[str, Any]", value)) == {"secure"}:
            encrypted.append(key)
        else:
            config[key] = value
    provider = str(own.get("secretsprovider") or "")
    return Project(
        directory, name, stack, config, encrypted, provider, bool(own.get("environment"))
    )


_NAME = re.compile(r"[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?")
"""What Pulumi takes (sdk/go/common/tokens, `ValidateProjectName`) and a Kubernetes label too."""


def _read_project_name(file: Path, given: Any) -> str:
    """Returns the project's name, which is in labels, tags and names of clusters."""
    if given is None:
        raise WarrenError(f"{file}: name: missing.", "Add it, as in `name: warren`.", 2)
    if not isinstance(given, str) or _NAME.fullmatch(given) is None:
        shown = f"'{given[:60]}'" if isinstance(given, str) else "the value"
        raise WarrenError(
            f"{file}: name: {shown} is not a valid project name.",
            "Use at most 63 letters, digits, '-', '_' and '.', and start and end with a letter or digit.",
            2,
        )
    return given


def _read_config(file: Path, content: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the file's `config`, which may be missing or empty."""
    config: Any = content.get("config")
    if config is None:
        return {}
    if not isinstance(config, dict):
        raise WarrenError(
            f"{file}: config is not a mapping.",
            "Write `config:`, and the keys indented below it.",
            2,
        )
    return cast("dict[str, Any]", config)


def _format_config_value(value: Any) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    return value if isinstance(value, str) else json.dumps(value)
