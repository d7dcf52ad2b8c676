"""Validation of the user's tags (labels) of cloud resources. Each cloud has its own `TagRules`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Annotated

from pydantic import BeforeValidator

from warren.components.settings.models.clouds.values import accept_output, require_quoted_digits
from warren.components.settings.validation.model import Finding

OWN_TAGS = ("project", "stack", "region")
"""Keys of warren's own tags, on which permissions and policies rely."""

Tags = dict[str, Annotated[str, BeforeValidator(require_quoted_digits), accept_output("output-{}")]]


@dataclass(frozen=True)
class TagRules:
    """The tags that all resources of a region or zone accept.

    Attributes:
        max_tags: how many fit beside those of warren and of the cloud's controllers.
        key: pattern of a key, and the same in words.
        value: pattern of a value, and the same in words.
        reserved: pattern of the beginning of keys that the cloud or Kubernetes sets, in any case.
    """

    max_tags: int
    key: tuple[str, str]
    value: tuple[str, str]
    reserved: str

    def validate_tags(self, tags: Mapping[str, str]) -> Iterator[Finding]:
        """Reports what is wrong with a model's key `tags`."""
        if len(tags) > self.max_tags:
            yield "tags", f"{len(tags)} tags are too many; write {self.max_tags} or fewer"
        seen: dict[str, str] = {}
        for key, value in tags.items():
            here, first = ("tags", key), seen.setdefault(key.lower(), key)
            if key.lower() in OWN_TAGS:
                yield here, f"warren sets the tag '{key.lower()}' itself; write another key"
            elif re.match(self.reserved, key, re.IGNORECASE):
                yield here, "this key is reserved; write another"
            elif not re.fullmatch(self.key[0], key):
                yield here, f"not a valid key; write {self.key[1]}"
            elif first != key:
                yield here, f"differs from '{first}' only in case; remove one"
            elif not re.fullmatch(self.value[0], value):
                yield here, f"not a valid value; write {self.value[1]}"
            elif key != key.strip() or value != value.strip():
                yield here, "key or value begins or ends with a space; remove it"
