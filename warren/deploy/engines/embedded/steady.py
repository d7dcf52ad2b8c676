"""Shortcut for a run without changes: checks the live objects, without running the program a second time."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from concurrent.futures import Executor, ThreadPoolExecutor
from typing import Protocol

from warren.plan.lost import KUBERNETES_PROVIDER
from warren.plan.model import Plan
from warren.plan.sdk.monitor import Registration
from warren.plan.sdk.program import ProgramRun
from warren.plan.state import StackState

CONCURRENT_REQUESTS = 16


def is_plan_unchanged(plan: Plan, program_run: ProgramRun, state: StackState) -> bool:
    """Whether the plan changes nothing, so that running the program again would register the same."""
    return (
        all(step.op == "same" for step in plan.steps)
        and not any(entry.intent or entry.leftovers for entry in state.entries.values())
        and program_run.outputs == state.outputs
    )


class ReplayHandler(Protocol):
    """Applies the registrations of a plan to the objects that have changed since the last run."""

    def register(self, registration: Registration) -> object:
        """Applies a resource and stores it in the state."""
        ...

    def find_unchanged(
        self, registrations: Sequence[Registration], pool: Executor
    ) -> Collection[str]:
        """Returns the URNs of the objects that are unchanged, without a request for each."""
        ...


def replay_registrations(registrations: Sequence[Registration], handler: ReplayHandler) -> None:
    """Applies the plan's registrations again, providers first, since the others use them.

    Raises:
        WarrenError: the error of the first registration that failed.
    """
    first = [item for item in registrations if item.type == KUBERNETES_PROVIDER]
    rest = [item for item in registrations if item.type != KUBERNETES_PROVIDER]
    with ThreadPoolExecutor(CONCURRENT_REQUESTS, thread_name_prefix="resource") as pool:
        _register_concurrently(first, handler, pool)
        untouched = handler.find_unchanged(rest, pool)
        _register_concurrently([item for item in rest if item.urn not in untouched], handler, pool)


def _register_concurrently(
    items: Sequence[Registration], handler: ReplayHandler, pool: Executor
) -> None:
    done = [pool.submit(handler.register, item) for item in items]
    try:
        for future in done:
            future.result()
    finally:
        for future in done:
            future.cancel()
