"""The rows of every_argument.yaml, each of which changes one argument of a public class."""

from dataclasses import dataclass
from pathlib import Path

import yaml

TABLE = yaml.safe_load(Path(__file__).with_name("every_argument.yaml").read_text("utf-8"))
PRELUDE = TABLE.pop("prelude")


@dataclass(frozen=True)
class Row:
    component: str
    change: str
    before: str
    decision: str

    def __str__(self):
        return f"{self.component}.{self.change.partition('=')[0]}"

    def write_program(self, change=""):
        entry = TABLE[self.component]
        parts = " | ".join(
            f"dict({one})" for one in (entry.get("arguments", ""), self.before, change)
        )
        text = entry["program"].replace("ARGUMENTS", f"**{parts}").replace("CLASS", self.component)
        if self.decision.startswith("output "):
            output = self.decision.removeprefix("output ")
            text += f"\npulumi.CustomResource('test:index:output', {output!r}, dict(it=component.{output}))"
        return PRELUDE + text


def list_rows():
    for component, entry in TABLE.items():
        for item in entry["rows"]:
            for text in item if isinstance(item, list) else [item]:
                arguments, decision = text.split(" -> ")
                change, _, before = arguments.partition(" after ")
                yield Row(component, change, before, decision)
