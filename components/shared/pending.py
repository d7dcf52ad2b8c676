"""Lets a setting be another resource's Output, whose value is not known when the settings are validated.

Such a setting holds a `Pending`: a valid dummy value for the rules, with the Output that resources get
instead (`components/shared/inputs.py`). All rules run again when the value is known
(`components/settings/keywords/validation.py`).
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Self, cast

from pydantic import GetCoreSchemaHandler, GetJsonSchemaHandler, ValidatorFunctionWrapHandler
from pydantic_core import core_schema


@dataclass(eq=False)
class Unresolved:
    """An Output among the values that are validated.

    Attributes:
        source: the Output.
        number: differs for each Output of a component, so that their dummy values differ.
        length: how many items a list must have, if each item decides over a resource; None for any number.
        normalize: returns a valid value as its setting has a plain one, such as 10.0.0.1/32 for 10.0.0.1.
    """

    source: Any
    number: int
    length: int | None = None
    normalize: Callable[[Any], Any] | None = None


class Pending(str):
    """The dummy value for an Output.

    Attributes:
        source: the Output.
        position: the item's position, if `source` is a whole list; otherwise None.
    """

    source: Any
    position: int | None

    def __new__(cls, dummy: str, source: Any, position: int | None = None) -> Self:
        pending = super().__new__(cls, dummy)
        pending.source, pending.position = source, position
        return pending


SCHEMA_KEY = "x-accepts-output"
"""Marks a setting that may be an Output, in JSON schemas."""

_PLANS_DUMMY = re.compile(
    r"^certPem of |\((address|certPem) of [^)]+\)|^given when the stack is brought up$"
)

MAX_ITEMS = 16
"""The most dummy values for one list."""


@dataclass(frozen=True)
class AcceptsOutput:
    """Annotates a string that may be an Output.

    Attributes:
        dummy: returns a value that passes all rules, and another one for each number.
    """

    dummy: Callable[[int], str]

    def __get_pydantic_core_schema__(
        self, source: Any, handler: GetCoreSchemaHandler
    ) -> core_schema.CoreSchema:
        return core_schema.no_info_wrap_validator_function(self._validate, handler(source))

    def __get_pydantic_json_schema__(
        self, schema: core_schema.CoreSchema, handler: GetJsonSchemaHandler
    ) -> dict[str, Any]:
        return {**handler(schema), SCHEMA_KEY: True}

    def _validate(self, value: Any, handler: ValidatorFunctionWrapHandler) -> Any:
        if not isinstance(value, Unresolved):
            return handler(value)
        value.normalize = handler
        return self._replace_output(value)

    def _replace_output(self, value: Unresolved) -> Any:
        return Pending(self.dummy(value.number * MAX_ITEMS), value.source)


@dataclass(frozen=True)
class AcceptsListOutput(AcceptsOutput):
    """Annotates a list of strings that may be one Output as a whole.

    Attributes:
        length: how many items the Output must have, if each item decides over a resource; None for any
            number.
    """

    length: int | None = None

    def _replace_output(self, value: Unresolved) -> Any:
        value.length = self.length
        return [
            Pending(self.dummy(value.number * MAX_ITEMS + position), value.source, position)
            for position in range(self.length or 1)
        ]


def is_plans_dummy(value: object) -> bool:
    """Returns whether a plan or the mocks have made up a value or an item of it, such as an address."""
    if isinstance(value, list):
        return any(map(is_plans_dummy, cast("list[object]", value)))
    return isinstance(value, str) and _PLANS_DUMMY.search(value) is not None
