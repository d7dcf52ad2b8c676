"""Combines Outputs without Pulumi's search for further Outputs inside their values.

`Output.all`, `Output.secret` and `Output.from_input` make an Output of each key and each value, at any depth.
For the definitions of 5,000 queues, that search takes several times as long as the rest of the program.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import pulumi


@dataclass(frozen=True)
class Opaque[Value]:
    """Holds a value without Outputs, which Pulumi then passes on as it is: `output.apply(Opaque)`."""

    value: Value


def gather_secret(inputs: Mapping[str, object]) -> pulumi.Output[Mapping[str, Any]]:
    """Returns what `Output.secret` does, for a mapping whose values have no Outputs inside them.

    As there, `result[key]` is known in a preview even if another entry is not.
    """
    outputs: dict[str, pulumi.Output[Any]] = {
        key: value for key, value in inputs.items() if isinstance(value, pulumi.Output)
    }
    hidden = [output.apply(Opaque, run_with_unknowns=True) for output in outputs.values()]

    def fill_in(values: list[Any]) -> Mapping[str, Any]:
        return {**inputs, **{key: one.value for key, one in zip(outputs, values, strict=True)}}

    return pulumi.Output.secret(hidden).apply(fill_in)
