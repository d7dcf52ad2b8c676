"""Outputs that regions take from one another before all of them exist."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NoReturn, Self

import pulumi


class DeferredOutputs:
    """Outputs that get their values later in a `with` block.

    If the block fails, those without a value fail too. Otherwise the program would wait for them forever.
    """

    def __init__(self) -> None:
        self._waiting: dict[int, Callable[[pulumi.Output[Any]], None]] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _trace: object) -> None:
        self.fail(error)

    def fail(self, error: BaseException | None) -> None:
        """Lets the Outputs that have no value yet fail."""

        def fail(_: None) -> NoReturn:
            raise error or RuntimeError("a deferred Output has got no value")

        while self._waiting:
            self._waiting.popitem()[1](pulumi.Output.from_input(None).apply(fail))

    def create(self) -> pulumi.Output[Any]:
        output, resolve = pulumi.deferred_output()
        self._waiting[id(output)] = resolve
        return output

    def resolve(self, deferred: object, value: pulumi.Input[Any]) -> None:
        """Gives an Output of `create` its value, with the value's dependencies and secrecy."""
        self._waiting.pop(id(deferred))(pulumi.Output.from_input(value))
