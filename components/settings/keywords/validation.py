"""Validates a component's keyword arguments by the stack file's models and rules."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import Any, cast

import pulumi
from pydantic import ValidationError

from warren.components.settings.errors import (
    MAX_ERRORS_SHOWN,
    SettingsError,
    escape_control_characters,
    translate_validation_error,
)
from warren.components.settings.load import validate_text_and_depth
from warren.components.settings.validation.model import (
    Finding,
    Loc,
    Model,
    format_key_path,
    prefix_findings,
)
from warren.components.settings.validation.suggestions import suggest_similar
from warren.components.shared.pending import Unresolved, is_plans_dummy

type Validate[Parsed] = Callable[[Mapping[str, Any]], tuple[Parsed, Iterable[Finding]]]
"""Returns what it makes of the values, and what is wrong with them, by the arguments' paths."""


class ArgumentError(SettingsError, pulumi.RunError):
    """A component's arguments are wrong. The text names the class, each argument and the remedy."""


def refuse_arguments(component: str, name: str, findings: Iterable[Finding]) -> None:
    """Refuses a component's arguments if there are findings.

    Args:
        component: the class as programs name it, such as `aws.Cluster`.
        name: the component's name.

    Raises:
        ArgumentError: with a line for each finding.
    """
    if found := list(findings):
        raise build_argument_error(component, name, found)


def build_argument_error(component: str, name: str, findings: Iterable[Finding]) -> ArgumentError:
    lines = list(
        dict.fromkeys(
            escape_control_characters(f"  {format_key_path(loc)}: {text}" if loc else f"  {text}")
            for loc, text in prefix_findings((), findings)
        )
    )
    count = "1 error" if len(lines) == 1 else f"{len(lines)} errors"
    title = f"{component}({repr(name) if name != '' else ''}): {count} in the arguments."
    return ArgumentError("\n".join([title, *lines[:MAX_ERRORS_SHOWN]]))


def find_missing_secrets(
    argument: str, given: Mapping[str, object], needed: Mapping[str, str]
) -> Iterator[Finding]:
    """Reports the secrets that an argument lacks.

    Args:
        needed: why each secret is needed, by its name.
    """
    for key in sorted(needed.keys() - given.keys()):
        yield (argument, key), f"missing; {needed[key]}"


def validate_secret_names(
    argument: str, given: Mapping[str, object], needed: Mapping[str, str]
) -> Iterator[Finding]:
    """Reports the secrets that an argument lacks, and those that nothing needs."""
    yield from find_missing_secrets(argument, given, needed)
    for key in sorted(given.keys() - needed.keys()):
        yield (argument, key), f"nothing needs it{suggest_similar(key, needed) or ';'} remove it"


def find_unknown_arguments(given: Iterable[str], known: Iterable[str]) -> Iterator[Finding]:
    """Reports keyword arguments that a class does not have."""
    names = sorted(known)
    for key in given:
        if key not in names:
            yield key, f"unknown argument{suggest_similar(key, names) or ';'} see docs/reference.md"


def validate_by_model[SomeModel: Model](model: type[SomeModel]) -> Validate[SomeModel]:
    """Returns the validation of arguments that are the keys of one model."""

    def validate(values: Mapping[str, Any]) -> tuple[SomeModel, Iterable[Finding]]:
        try:
            return model.model_validate(values), ()
        except ValidationError as error:
            return model.model_construct(), translate_validation_error(error, values, model)

    return validate


def parse_arguments[Parsed](
    component: str, name: str, values: Mapping[str, Any], validate: Validate[Parsed]
) -> Parsed:
    """Validates arguments that may contain Outputs, and returns what `validate` makes of them.

    Each Output is validated when its value is known, before a resource gets that value.

    Raises:
        ArgumentError: the arguments are wrong, or have an Output where the value decides which resources
            exist.
    """
    return _Arguments(component, name, validate).parse(values)


class _Arguments[Parsed]:
    """The arguments of one component, with the values of their Outputs as far as they are known."""

    def __init__(self, component: str, name: str, validate: Validate[Parsed]) -> None:
        self._refuse = partial(refuse_arguments, component, name)
        self._validate = validate
        self._outputs: list[Unresolved] = []
        self._known: dict[Unresolved, Any] = {}
        self._values: Mapping[str, Any] | None = None

    def parse(self, values: Mapping[str, Any]) -> Parsed:
        marked = _map_leaves(values, self._mark_output)
        parsed = self._validate_known(marked)
        self._values = marked
        return parsed

    def _mark_output(self, loc: Loc, value: Any) -> Any:
        if not isinstance(value, pulumi.Output) and not inspect.isawaitable(value):
            return value
        unresolved = Unresolved(None, len(self._outputs))
        self._outputs.append(unresolved)
        output = pulumi.Output.from_input(cast("pulumi.Input[Any]", value))
        unresolved.source = output.apply(partial(self._accept_value, loc, unresolved))
        return unresolved

    def _accept_value(self, loc: Loc, unresolved: Unresolved, value: Any) -> Any:
        if self._values is None:
            return value  # the arguments were refused already
        if is_plans_dummy(value):
            return value
        if value is None:
            self._refuse([(loc, "its Output has no value; check the resource that it comes from")])
        elif unresolved.length is not None and len(value) != unresolved.length:
            text = (
                f"its Output has {len(value)} items, and an Output of the whole list must have "
                f"{unresolved.length}, since each item decides over resources; write a list of Outputs"
            )
            self._refuse([(loc, text)])
        self._known[unresolved] = _map_leaves(value, lambda _, leaf: leaf)
        self._validate_known(self._values)
        return unresolved.normalize(self._known[unresolved]) if unresolved.normalize else value

    def _validate_known(self, marked: Mapping[str, Any]) -> Parsed:
        values = _map_leaves(
            marked,
            lambda _, leaf: self._known.get(leaf, leaf) if isinstance(leaf, Unresolved) else leaf,
        )
        self._refuse(validate_text_and_depth(values))
        parsed, findings = self._validate(values)
        self._refuse(findings)
        return parsed


def _map_leaves(value: Any, change: Callable[[Loc, Any], Any], loc: Loc = ()) -> Any:
    """Returns a copy of nested mappings and sequences as dicts and lists, with each other value changed."""
    if isinstance(value, Mapping):
        items = cast("Mapping[str, Any]", value).items()
        return {key: _map_leaves(item, change, (*loc, key)) for key, item in items}
    if isinstance(value, list | tuple):
        numbered = enumerate(cast("Iterable[Any]", value))
        return [_map_leaves(item, change, (*loc, number)) for number, item in numbered]
    return change(loc, value)
