"""A deployed stack whose file the maintenance commands edit."""

from __future__ import annotations

import contextlib
from collections.abc import Generator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

from warren.brokers.brokers import Brokers
from warren.brokers.maintenance_lock import MaintenanceLock
from warren.brokers.refusal import refuse_if_any
from warren.clients.kubernetes import ApiError
from warren.clients.stack.region import (
    ACCESS_ERRORS,
    explain_failure,
    open_cluster,
    refuse_unknown_regions,
)
from warren.components.settings import Settings
from warren.components.settings.series import SeriesReader
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.deploy import Deployment
from warren.errors import WarrenError
from warren.observe.status.status import fetch_status
from warren.observe.status.waiting import wait_until_healthy
from warren.project import settings, stack_file
from warren.project.procedure import Procedure, Step
from warren.project.progress import Progress
from warren.project.project import Project, locate_stack_file, read_project
from warren.project.stack_edit import Edits, Key, apply_edits
from warren.project.suggestions import suggest_command
from warren.project.yaml_values import parse_yaml
from warren.values import value_at


def broker_key(region: str, name: str) -> Key:
    """The path of a broker setting of one region."""
    return ("regions", region, "broker", name)


@dataclass(frozen=True)
class MaintainedStack:
    """A stack that is up.

    Attributes:
        outputs: Its outputs when the command began.
        timeout: Limit of each wait in seconds.
        locks: The maintenance locks that the command holds, by region.
        has_own_program: Whether a program of the user's own declares it, so that there are no settings.
    """

    directory: Path
    name: str
    outputs: StackOutputs[str]
    deployment: Deployment
    progress: Progress
    timeout: float
    locks: dict[str, MaintenanceLock] = field(default_factory=dict[str, MaintenanceLock])
    has_own_program: bool = False

    @property
    def file(self) -> Path:
        return locate_stack_file(self.directory, self.name).resolve()

    def read_text(self) -> str:
        """Reads the stack file, and keeps its line endings; "" for a program of the user's own."""
        return "" if self.has_own_program else self.file.read_bytes().decode()

    def read_value(self, key: Key) -> Any:
        """Returns what the stack file itself has at a path; None if it has nothing there."""
        return value_at(parse_yaml(self.read_text()), "config", f"warren:{key[0]}", *key[1:])

    def read_project(self) -> Project:
        return read_project(self.directory, self.name)

    def read_settings(
        self, edits: Edits | None = None, read_series: SeriesReader | None = None
    ) -> Settings:
        """Reads the settings, as they would be after the edits.

        Raises:
            WarrenError: They are invalid or encrypted.
        """
        project = self.read_project()
        if edits:
            config = parse_yaml(apply_edits(self.read_text(), edits))["config"]
            sections = {f"warren:{key[0]}" for key in edits}
            own = parse_yaml(self.read_text())["config"]
            refuse_if_any(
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
        checked_settings = settings.validate_settings(project, read_series)
        if checked_settings is None:
            raise WarrenError(
                f"{self.file.name}: {project.unreadable_keys[0]} is encrypted.",
                "This command reads the settings itself: write them in plain text.",
                2,
            )
        return checked_settings

    def edit_and_deploy(self, edits: Edits, accepted: Sequence[str] = ()) -> None:
        """Edits the stack file, and deploys it with further entries of `accept_loss`."""
        self.check_locks()
        self.read_settings(edits)
        stack_file.replace_file(self.file, apply_edits(self.read_text(), edits))
        self.deployment.apply(accepted)

    def run_procedure(self, procedure: Procedure) -> None:
        """Runs each step while the locks are still held, then waits until the stack is healthy."""

        def announce(number: int, step: Step) -> None:
            self.check_locks()
            self.progress(f"{number}. {step.description}")

        procedure.run_steps(announce=announce)
        if self.has_own_program:
            self._wait_for_own_program()
            return
        try:
            self.deployment.wait_until_healthy()
        except WarrenError as error:
            raise WarrenError(f"All steps are done. {error.message}", error.remedy) from None

    def _wait_for_own_program(self) -> None:
        query_status = partial(fetch_status, self.name, self.outputs, self.directory)
        status = wait_until_healthy(query_status(), query_status, self.progress)
        if status.transient_problems:
            raise WarrenError(
                f"All steps are done. The stack is not healthy: {'; '.join(status.transient_problems)}.",
                f"See {suggest_command('warren status')}",
            )

    @contextlib.contextmanager
    def lock_regions(self, command: str, names: Sequence[str], *, deploys: bool) -> Generator[None]:
        """Holds the locks of the regions that a command changes.

        Args:
            command: The command's name, which other commands show when they are refused.
            names: The regions that it is for; by default all that are not lost.
            deploys: Whether it deploys the stack, and so needs the other regions' too, if they answer.

        Raises:
            WarrenError: Another command holds one.
        """
        needed = self.select_regions(names)
        with contextlib.ExitStack() as held:
            held.callback(self.locks.clear)
            # In one order on all machines, so that one of two simultaneous commands gets them all.
            for name in sorted(self.select_regions() if deploys else needed):
                try:
                    self._lock_region(held, command, name)
                except ACCESS_ERRORS as error:
                    if name in needed:
                        raise
                    self.progress(f"warning: {name} is not locked: {explain_failure(error)}")
            yield

    def _lock_region(self, held: contextlib.ExitStack, command: str, name: str) -> None:
        lock = MaintenanceLock(
            name, self.connect_brokers(name).cluster, self.outputs.namespace, command
        )
        try:
            held.enter_context(lock.hold(self.progress))
        except ApiError as error:
            if error.status != 403:
                raise
            self.progress(
                f"warning: {name} is not locked against other machines: your Kubernetes user needs get, "
                f"create, update and delete on leases.coordination.k8s.io in {self.outputs.namespace}"
            )
        else:
            self.locks[name] = lock

    def check_locks(self) -> None:
        """Raises a `WarrenError` if another command has taken over a region."""
        for lock in self.locks.values():
            lock.refuse_if_lost()

    def select_regions(self, names: Sequence[str] = ()) -> list[str]:
        """The named regions, or all that are not lost; the primary last.

        Raises:
            WarrenError: One is unknown or lost.
        """
        refuse_unknown_regions(self.outputs, *names)
        declared = self.outputs if self.has_own_program else self.read_settings()
        available = declared.regions.keys() & self.outputs.regions.keys() - {*self.outputs.lost}
        refuse_if_any(
            "continue",
            (
                f"{name} is in dr.lost, or not in the stack file"
                for name in names
                if name not in available
            ),
        )
        return sorted({*names} or available, key=lambda name: (name == self.outputs.primary, name))

    def connect_brokers(self, region: str) -> Brokers:
        """Connects to a region's brokers; raises a `WarrenError` if its context leads to another stack's."""
        cluster = open_cluster(self.outputs, region, self.directory)
        lock = self.locks.get(region)
        region_brokers = Brokers(
            region, cluster, self.outputs.namespace, self.progress, self.timeout, lock
        )
        if not region_brokers.has_ca(self.outputs.ca):
            raise WarrenError(
                f"The brokers in context '{cluster.context}' do not have the CA of stack '{self.name}'.",
                f"Point the context to the cluster of {region}.",
            )
        return region_brokers
