"""What the components of one run of a program have claimed of the stack's state."""

from __future__ import annotations

import sys
import traceback
from asyncio import Future
from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, field
from typing import Any, cast

import pulumi

from warren.components.settings import SettingsError
from warren.components.settings.declarations import DECLARATIONS, Declarations
from warren.components.shared import sdk_internals


class RefusedError(SettingsError, pulumi.RunError):
    """An update was refused before anything was changed. Pulumi prints the text without a traceback."""


def explain_error(error: BaseException) -> Exception:
    """Returns the error for resources that wait. The SDK reports it without the place where it was raised."""
    if isinstance(error, SettingsError | pulumi.RunError):
        return error
    return pulumi.RunError("".join(traceback.format_exception(error)))


@dataclass
class Claims:
    """The claims of a run so far.

    Attributes:
        urns: the deployed resources that a component of the program answers for.
        accepted: the entries of all components' `accept_loss`.
        live_role: the epoch and its primary in the running stack, if a command has asked it.
        switchover_checks: whether each region that this update would switch over to is ready.
        undecided: those entries of which only the program's end shows whether they are needed.
        refusal: why the update was refused. Components that have not been registered yet then never are.
        additions: the children of the program's vhosts and links.
        checks: the guards' checks so far. A guard holds its resources back until its check is done.
        protects_brokers: whether a cluster or an estate has a protected safeguard.
        namespaces: the cluster or estate that has a namespace, by Kubernetes cluster and name.
        authorities: the cluster that has a CA as its child, by the CA's name.
        adopters: the providers that adopt objects, by name.
    """

    urns: set[str] = field(default_factory=set[str])
    accepted: set[str] = field(default_factory=set[str])
    live_role: tuple[int, str] | None = None
    switchover_checks: dict[str, pulumi.Output[bool]] = field(default_factory=dict)
    undecided: set[str] = field(default_factory=set[str])
    refusal: Exception | None = None
    additions: list[pulumi.Resource] = field(default_factory=list[pulumi.Resource])
    checks: list[Future[Any]] = field(default_factory=list[Future[Any]])
    protects_brokers: bool = False
    namespaces: dict[tuple[Hashable, str], str] = field(default_factory=dict)
    authorities: dict[str, str] = field(default_factory=dict[str, str])
    adopters: dict[str, pulumi.ProviderResource] = field(default_factory=dict)
    _is_watching: bool = False
    _check: Callable[[], None] | None = None
    _endings: list[Callable[[], None]] = field(default_factory=list[Callable[[], None]])
    _creations: list[Callable[[], object]] = field(default_factory=list[Callable[[], object]])

    @property
    def is_holding(self) -> bool:
        """Whether the program is inside a guard's block."""
        return not all(check.done() for check in self.checks)

    def build_gate(self) -> pulumi.Output[Sequence[pulumi.Resource]]:
        """Returns a `depends_on` that fails after a refusal.

        The SDK resolves it once the program ends or waits for something, so it can't make a program hang.
        """

        def raise_refusal(_: None) -> Sequence[pulumi.Resource]:
            if self.refusal is not None:
                raise self.refusal
            return []

        return pulumi.Output.from_input(None).apply(raise_refusal)

    def check_at_end(self, check: Callable[[], None]) -> None:
        """Runs the first check that it is given when the program has ended without an error."""
        self._check = self._check or check
        self._watch_end()

    def call_at_end(self, ending: Callable[[], None]) -> bool:
        """Calls a function when the program has ended, also by an error, and before the check.

        Returns:
            Whether there will be such an end. There is none under mocks, in another language's program, and
            in an `apply` that runs after the end.
        """
        self._endings.append(ending)
        return self._has_end()

    def create_last(self, create: Callable[[], object]) -> None:
        """Creates resources once the program has ended and passed its checks; at once without such an end."""
        if self._has_end():
            self._creations.append(create)
        else:
            create()

    def _has_end(self) -> bool:
        self._watch_end()
        return self._is_watching and not sdk_internals.has_program_ended()

    def _watch_end(self) -> None:
        if (
            not self._is_watching
            and sdk_internals.has_engine()
            and sdk_internals.has_stack_resource()
        ):
            self._is_watching = True
            sdk_internals.call_at_program_end(self._end_program)

    def _end_program(self) -> None:
        refused_before = self.refusal
        for ending in self._endings:
            ending()
        if sys.exception() is None and self.refusal is None:
            self._run_check()
            for create in self._creations:
                create()
        elif sys.exception() is None and self.refusal is not refused_before:
            raise cast("Exception", self.refusal)

    def _run_check(self) -> None:
        if self._check is None:
            return
        try:
            self._check()
        except RefusedError as error:
            self.refusal = error
            raise


def get_claims() -> Claims:
    """Returns the claims of the running program."""
    return sdk_internals.get_run_values().setdefault("claims", Claims())


def get_declarations() -> Declarations:
    """Returns what the running program has declared so far."""
    return sdk_internals.get_run_values().setdefault(DECLARATIONS, Declarations())
