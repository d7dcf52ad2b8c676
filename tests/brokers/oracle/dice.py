"""Random choices that a seed repeats, and the steps that are made of them."""

from __future__ import annotations

import random
import string
from typing import Any, NamedTuple

ODD_ENDINGS = ("", "", " with spaces", "/a//b", "%2F 100%", "größe-队列-🐇", ".*#+?&=", "\"'<{")


class Step(NamedTuple):
    """The action is the name of a method of `Application` or `Comparison`."""

    action: str
    arguments: tuple[Any, ...]

    def __str__(self) -> str:
        return f"{self.action}{self.arguments!r}"


def build_step(action: str, *arguments: Any) -> Step:
    return Step(action, arguments)


class Dice(random.Random):
    def is_hit(self, probability: float = 0.5) -> bool:
        return self.random() < probability

    def pick_one(self, *choices: Any) -> Any:
        return self.choice(choices)

    def pick_items(self, table: dict[str, Any], probability: float = 0.5) -> dict[str, Any]:
        return {key: value for key, value in table.items() if self.is_hit(probability)}

    def draw_word(self) -> str:
        """Returns a word that no broker has as an atom."""
        return "".join(self.choices(string.ascii_lowercase, k=10))

    def draw_words(self) -> list[str]:
        return [self.draw_word() for _ in range(self.pick_one(0, 0, 1, 2))]

    def draw_name(self, prefix: str, longest: int = 255) -> str:
        name = prefix + self.choice(ODD_ENDINGS)
        return name + "n" * (longest - len(name.encode())) * self.is_hit(0.1)
