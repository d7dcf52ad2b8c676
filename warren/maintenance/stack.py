"""A deployed stack whose file the maintenance commands edit, and the form of their plans."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

import yaml

from components.outputs import EstateOutputs
from components.settings import Settings
from warren.errors import WarrenError
from warren.maintenance.brokers import Brokers
from warren.maintenance.survey import some
from warren.recovery.region import cluster_of, refuse_unknown
from warren.runtime import settings, stack_file
from warren.runtime.progress import Progress
from warren.runtime.project import Project, read
from warren.runtime.stack_edit import Edits, Key, edited


@dataclass
class Procedure:
    """What a command will do. Planning it changes nothing.

    Attributes:
        steps: each with its description.
        notes: what to know before.
    """

    steps: list[tuple[str, Callable[[], object]]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    def add(self, text: str, action: Callable[[], object]) -> None:
        """Appends a step."""
        self.steps.append((text, action))


def refuse(what: str, reasons: Iterable[str], remedy: str = "Fix this first.") -> None:
    """Raises a `WarrenError` if there are reasons; `what` follows "Cannot"."""
    if found := some(list(reasons)):
        raise WarrenError(f"Cannot {what}: {found}.", f"{remedy} Nothing was changed.".strip())


def broker_key(region: str, name: str) -> Key:
    """The path of a broker setting of one region."""
    return ("regions", region, "broker", name)


@dataclass(frozen=True)
class Stack:
    """A stack that is up.

    Attributes:
        known: its outputs when the command began.
        deploy: applies the stack file, as `up` does.
        undeployed: types of the resources that `up` would change.
        settle: repairs drift and waits until brokers and links are healthy, or raises a `WarrenError`.
        timeout: limit of each wait in seconds.
    """

    directory: Path
    name: str
    known: EstateOutputs[str]
    deploy: Callable[[], object]
    undeployed: Callable[[], Sequence[str]]
    settle: Callable[[], None]
    progress: Progress
    timeout: float

    @property
    def file(self) -> Path:
        """The stack file."""
        return (self.directory / f"Pulumi.{self.name}.yaml").resolve()

    def text(self) -> str:
        """Of the stack file, with its own line ends."""
        return self.file.read_bytes().decode()

    def project(self) -> Project:
        """As it is on disk now."""
        return read(self.directory, self.name)

    def settings(self, edits: Edits | None = None) -> Settings:
        """The settings, as they would be after edits.

        Raises:
            WarrenError: they are invalid or encrypted.
        """
        project = self.project()
        if edits:
            config = yaml.safe_load(edited(self.text(), edits))["config"]
            sections = {f"warren:{key[0]}" for key in edits}
            own = yaml.safe_load(self.text())["config"]
            refuse(
                f"edit {self.file.name}",
                (
                    f"{key} is in Pulumi.yaml"
                    for key in sections
                    if key in project.config.keys() - own
                ),
                "Move it to the stack file.",
            )
            changed = {key: config.get(key, {}) for key in sections}
            project = replace(project, config={**project.config, **changed})
        found = settings.check(project)
        if found is None:
            raise WarrenError(
                f"{self.file.name}: {project.unreadable[0]} is encrypted.",
                "This command reads the settings itself: write them in plain text.",
                2,
            )
        return found

    def apply(self, edits: Edits) -> None:
        """Edits the stack file, and deploys it."""
        self.settings(edits)
        stack_file.replace(self.file, edited(self.text(), edits))
        self.deploy()

    def regions(self, names: Sequence[str] = ()) -> list[str]:
        """The named regions, or all that are not lost; the primary last.

        Raises:
            WarrenError: one is unknown or lost.
        """
        refuse_unknown(self.known, *names)
        there = self.settings().regions.keys() & self.known.regions.keys() - {*self.known.lost}
        refuse(
            "continue",
            (
                f"{name} is in dr.lost, or not in the stack file"
                for name in names
                if name not in there
            ),
        )
        return sorted({*names} or there, key=lambda name: (name == self.known.primary, name))

    def brokers(self, region: str) -> Brokers:
        """Of a region; a `WarrenError` if its context leads to those of another stack."""
        cluster = cluster_of(self.known, region, self.directory)
        found = Brokers(region, cluster, self.known.namespace, self.progress, self.timeout)
        if not found.have_ca(self.known.ca):
            raise WarrenError(
                f"The brokers in context '{cluster.context}' do not have the CA of stack '{self.name}'.",
                f"Point the context to the cluster of {region}.",
            )
        return found
