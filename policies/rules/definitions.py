"""What a vhost's definitions declare, and RabbitMQ ignores."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.rules.ignored import find_ignored
from warren.components.settings.rules.ignored.deployed import read_deployed_vhost
from warren.components.settings.validation.model import Loc, format_key_path
from warren.policies.inputs import as_mappings, find_definitions
from warren.policies.model import RegisteredResource, Rule


def _check_declarations(resource: RegisteredResource, _: bool) -> Iterator[str]:
    if "warren:topology:" not in resource.urn:
        return  # The definitions of other brokers may have any shape.
    for _item, document in find_definitions([resource]):
        for name in (vhost["name"] for vhost in as_mappings(document.get("vhosts"))):
            texts: dict[tuple[Loc, str], str] = {}
            for finding in find_ignored(read_deployed_vhost(document, name), ""):
                if finding.is_violation:
                    texts.setdefault((finding.loc, finding.cause), finding.text)
            for (loc, _cause), text in texts.items():
                yield f"vhost '{name}': {format_key_path(loc)}: {text}"


RULES = (
    Rule(
        "declarations-in-effect",
        "advisory",
        "RabbitMQ follows each policy, binding and setting of a queue as it is declared.",
        "See docs/policies.md.",
        ("kubernetes:core/v1:Secret",),
        _check_declarations,
    ),
)
