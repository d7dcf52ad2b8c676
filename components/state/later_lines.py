"""Lets a resource wait for what later lines of the program declare."""

from __future__ import annotations

import asyncio
import itertools
import sys
from collections.abc import Callable, Iterable

import pulumi

from warren.components.shared.pending import Pending
from warren.components.shared.sdk_internals import is_invoking, is_registering_transform
from warren.components.state.claims import explain_error, get_claims

_PAUSE_SECONDS = 0.05
_PAUSES = 600


def compute_at_end[Result](
    compute: Callable[[], pulumi.Input[Result]], *, is_patient: bool = False
) -> pulumi.Output[Result]:
    """Returns what a function computes when the program has ended. The Output fails if the program does.

    The function is called earlier if the program itself may wait for the result: when the program registers a
    transform, or has waited half a minute for anything.

    Args:
        is_patient: whether to go on waiting after that half minute, with a warning.
    """
    errors: list[BaseException | None] = []
    has_end = get_claims().call_at_end(lambda: errors.append(sys.exception()))

    async def await_end() -> None:
        for pauses in itertools.count():
            if errors or not (has_end or is_invoking()) or is_registering_transform():
                break
            if pauses == _PAUSES:
                if not is_patient:
                    break
                pulumi.log.warn(
                    "The program waits for something, and the brokers' firewall waits for the program's end. "
                    "If a call needs the running brokers, use its form that ends in _output"
                )
            await asyncio.sleep(_PAUSE_SECONDS)
        if error := next(filter(None, errors), None):
            raise explain_error(error)

    return pulumi.Output.from_input(await_end()).apply(lambda _: compute())


class GrowingList[Item]:
    """Items that components add until a resource takes them, such as the ports of a firewall."""

    def __init__(self) -> None:
        self.items: list[Item] = []
        self._is_taken = False

    def add_items(self, items: Iterable[Item]) -> list[Item]:
        """Adds those that it lacks, and returns those that come too late."""
        present = set(map(_identify_item, self.items))
        new = [item for item in items if _identify_item(item) not in present]
        if self._is_taken:
            return new
        self.items += new
        return []

    def take_items(self) -> list[Item]:
        self._is_taken = True
        return self.items


def _identify_item(item: object) -> object:
    """The dummy values for the Outputs of different components may be equal texts."""
    return id(item) if isinstance(item, Pending | pulumi.Output) else item
