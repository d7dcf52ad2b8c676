"""What the workflows do about a stack's lock. Only a lock that an operator has named is removed."""

from __future__ import annotations

import time

from warren.deploy.pipeline.github import annotate, list_possible_holders
from warren.deploy.pipeline.state import Lock, read_locks, remove_locks
from warren.errors import WarrenError

WAIT_SECONDS = 600
"""A cancelled run has ended after five minutes, and the operator needs time to cancel it."""
POLL_SECONDS = 5


class LockHeldError(WarrenError):
    """A run that is in progress may hold the lock."""


def report_stale_lock(stack: str) -> None:
    """Checks for a lock that no run in progress can hold.

    Raises:
        WarrenError: there is one.
    """
    locks = read_locks(stack)
    # The second reading leaves out a holder that has ended in order meanwhile.
    if locks and not list_possible_holders(locks[-1].since) and read_locks(stack) == locks:
        raise build_stale_error(stack, locks[-1], "up")


def settle_lock(stack: str, unlock: str) -> Lock | None:
    """Waits for the runs that may hold the lock, and returns the lock that is left, if any.

    Args:
        unlock: the name of a lock to remove then; "" for none.

    Raises:
        LockHeldError: such a run does not end.
        WarrenError: the backend or GitHub does not answer.
    """
    end = time.monotonic() + WAIT_SECONDS
    announced: list[int] = []
    while locks := read_locks(stack):
        lock = locks[-1]
        if holders := list_possible_holders(lock.since):
            text = f"Stack '{stack}' is {lock.describe()}, maybe by a run that is in progress."
            remedy = "To end it: " + "; ".join(f"gh run cancel {run}" for run in holders)
            if time.monotonic() >= end:
                raise LockHeldError(text, f"{remedy}. Then start this workflow again.")
            if holders != announced:
                annotate("warning", f"{text} This job waits for that run. {remedy}")
            announced = holders
            time.sleep(POLL_SECONDS)
        elif read_locks(stack) == locks:
            if lock.name != unlock:
                return lock
            remove_locks(stack)
            annotate("notice", f"Stack '{stack}' was {lock.describe()}. The lock is removed.")
            break
    return None


def build_stale_error(stack: str, lock: Lock, workflow: str) -> WarrenError:
    """Returns the error that says how a workflow removes a lock."""
    return WarrenError(
        f"Stack '{stack}' is {lock.describe()}, and no run in progress holds the lock. Every update fails.",
        "Make sure that nobody runs pulumi on a machine of their own. Then start the workflow "
        f"{workflow} for {stack} with the further argument --field unlock={lock.name}",
    )
