"""Sets PyYAML up to read and write the values that Pulumi does, whose YAML is Go's `yaml.v3`."""

from __future__ import annotations

import re
from contextlib import suppress
from typing import Any

import yaml
from yaml.constructor import SafeConstructor

MAX_DEPTH = 40
MAX_VALUES = 400_000
"""Values of a file, including those repeated by aliases."""

MAX_ENTRIES = 100_000
"""Entries of one mapping or list, such as a vhost's queues."""

MAX_CHARACTERS = 32_000_000
"""Characters of all keys and values of a file, including those repeated by aliases."""

TAG = "tag:yaml.org,2002:"
GO_NUMBER = f"{TAG}go-number"
"""The tag of what only Go takes for a number, such as 1e6 or 0o17."""

_NUMBER = re.compile(r"[-+]?(0[box][\da-f_]+|(\.\d+|\d[\d_]*(\.\d*)?)(e[-+]?\d+)?)$", re.I | re.A)
_NUMBER_STARTS = "+-.0123456789"
_LIBYAML: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


class RefusedYamlError(yaml.MarkedYAMLError):
    """The text is YAML, but beyond a limit or ambiguous."""

    def __init__(self, problem: str, node: yaml.Node) -> None:
        super().__init__(problem=problem, problem_mark=node.start_mark)


def refuse_excess(node: yaml.Node, depth: int, values: int, characters: int = 0) -> None:
    """Raises `RefusedYamlError` if a mapping or list lies too deep, or the file holds too much so far."""
    if depth > MAX_DEPTH:
        raise RefusedYamlError(f"it is nested deeper than {MAX_DEPTH} levels", node)
    if values > MAX_VALUES:
        raise RefusedYamlError(f"it has more than {MAX_VALUES} values, including aliases", node)
    if characters > MAX_CHARACTERS:
        raise RefusedYamlError(
            f"it has more than {MAX_CHARACTERS} characters of text, including aliases", node
        )


class _Resolver(yaml.resolver.Resolver):
    """Counts while PyYAML composes, which would recurse until the process crashes."""

    depth = values = 0

    def descend_resolver(self, current_node: Any, current_index: Any) -> None:  # noqa: ARG002
        self.values += 1
        refuse_excess(current_node, self.depth, self.values)
        if current_node is not None and len(current_node.value) >= MAX_ENTRIES:
            raise RefusedYamlError(
                f"this mapping or list has more than {MAX_ENTRIES} entries", current_node
            )
        self.depth += 1

    def ascend_resolver(self) -> None:
        self.depth -= 1


class _FastLoader(_LIBYAML, _Resolver):
    """libyaml's where PyYAML has it, which takes a tenth of the time."""


class _ExactLoader(yaml.SafeLoader, _Resolver):
    """Says better what is wrong, and lets an anchor's name be used again, as Pulumi does."""

    def compose_node(self, parent: Any, index: Any) -> Any:
        if not self.check_event(yaml.AliasEvent):
            self.anchors.pop(self.peek_event().anchor, None)
        return super().compose_node(parent, index)

    def scan_flow_scalar_non_spaces(self, double: Any, start_mark: Any) -> Any:
        try:
            return super().scan_flow_scalar_non_spaces(double, start_mark)
        except ValueError, OverflowError:
            return ["\0"]  # an escape beyond all characters, which is then refused with its key


class _Constructor(SafeConstructor):
    """Makes text of all that is no number, `true`, `false` or null."""

    def construct_number(self, node: yaml.ScalarNode) -> int | float | str:
        digits = node.value.replace("_", "")
        with suppress(ValueError):
            return int(digits, 8 if re.fullmatch(r"[-+]?0\d+", digits) else 0)
        with suppress(ValueError):
            if abs(number := float(digits)) < float("inf"):
                # Pulumi hands it to the program as JSON, and writes 4.0 as 4.
                return int(number) if number.is_integer() and abs(number) < 1e21 else number
        return node.value

    def construct_mapping(self, node: Any, deep: bool = False) -> dict[Any, Any]:
        return {str(key): value for key, value in super().construct_mapping(node, deep).items()}

    def construct_bool(self, node: yaml.ScalarNode) -> bool | str:
        return {"true": True, "false": False}.get(node.value.lower(), str(node.value))

    yaml_constructors: Any = {  # noqa: RUF012 - PyYAML's table
        **{
            TAG + kind: SafeConstructor.yaml_constructors[TAG + kind]
            for kind in ("map", "seq", "null")
        },
        **dict.fromkeys((f"{TAG}int", f"{TAG}float", GO_NUMBER), construct_number),
        f"{TAG}bool": construct_bool,
    }


class _Dumper(yaml.SafeDumper):
    """Also quotes the texts that only Go takes for a number or a date."""


_Resolver.add_implicit_resolver(GO_NUMBER, _NUMBER, _NUMBER_STARTS)
_Dumper.add_implicit_resolver(
    GO_NUMBER, re.compile(rf"{_NUMBER.pattern}|\d{{4}}-", re.I), _NUMBER_STARTS
)


def compose_yaml(text: str) -> yaml.Node | None:
    """Returns the nodes of a document, with their positions; None if it is empty.

    Raises:
        yaml.YAMLError: it is no YAML, has several documents, or is beyond the limits.
    """
    try:
        documents = list(yaml.compose_all(text, _FastLoader))
    except RefusedYamlError:
        raise
    except yaml.YAMLError:
        documents = list(yaml.compose_all(text, _ExactLoader))
    if documents[1:]:
        raise RefusedYamlError("a second YAML document is not allowed", documents[1])
    return documents[0] if documents else None


def construct_values(root: yaml.Node | None) -> Any:
    """Returns the values of a document's nodes, which it changes where they merge."""
    return root and _Constructor().construct_document(root)


def parse_yaml(text: str) -> Any:
    """Returns the values of a project's or a stack's file. Raises the errors of `compose_yaml`."""
    return construct_values(compose_yaml(text))


def format_yaml(values: object) -> str:
    """Returns a document that Pulumi reads as these values."""
    return yaml.dump(values, Dumper=_Dumper, sort_keys=False, width=200)
