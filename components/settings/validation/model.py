"""The base of all settings, and how errors are stated: a key's path, and what is wrong with it.

pydantic reports values that are wrong by themselves. Rules between several values are in `Model.findings`.
They run beside such errors: a rule that reads a wrong value ends there, so it reports no consequences.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Literal, Self, cast, get_args, get_origin

from pydantic import (
    BaseModel,
    ConfigDict,
    ModelWrapValidatorHandler,
    ValidationError,
    ValidationInfo,
    ValidatorFunctionWrapHandler,
    field_validator,
    model_validator,
)
from pydantic_core import InitErrorDetails, PydanticCustomError

from warren.components.shared.argument_names import name_key

Loc = tuple[str | int, ...]
"""Path of a key, as in pydantic's errors: `("links", 0, "to")`."""

Finding = tuple[str | Loc, str]
"""A key or its path, and what is wrong with it."""

PARTIAL = "partial"
"""Validation context: models keep their valid fields, and reading another one raises InvalidValueError."""


class InvalidValueError(ValueError):
    """A rule needs a value that has an error, which is reported already."""


class _Invalid:
    def __getattr__(self, name: str) -> Any:
        raise InvalidValueError(name)


INVALID: Any = _Invalid()
"""Stands for a value with an error."""


class Model(BaseModel):
    """Base of all settings: frozen, and unknown keys are errors."""

    # A program needs few of the models by themselves, so each builds its validator at its first use.
    model_config = ConfigDict(extra="forbid", frozen=True, populate_by_name=True, defer_build=True)

    def find_errors(self) -> Iterator[Finding]:
        """Reports what is wrong between values that are valid by themselves."""
        yield from ()

    @field_validator("*", mode="wrap")
    @classmethod
    def _validate_field(
        cls, value: Any, handler: ValidatorFunctionWrapHandler, info: ValidationInfo
    ) -> Any:
        """Refuses true and false as numbers. Like Python, pydantic accepts true as 1, so `replicas: yes`
        would be one replica. They become strings here, which fail the number's own check."""
        kinds = _list_plain_types(cls.model_fields[str(info.field_name)].annotation)
        try:
            return handler(
                _stringify_booleans(value) if kinds & {int, float} and bool not in kinds else value
            )
        except ValidationError:
            if info.context != PARTIAL:
                raise
            return INVALID

    @model_validator(mode="wrap")
    @classmethod
    def _validate_model(
        cls, values: Any, handler: ModelWrapValidatorHandler[Self], info: ValidationInfo
    ) -> Self:
        if info.context != PARTIAL:
            model = handler(values)
            raise_findings(chain_findings(_find_own_errors(model)))
            return model
        try:
            model = handler(values)
        except ValidationError:
            if not isinstance(values, dict):
                raise
            # A key is unknown or missing. It may be a misspelt one, so no default is certain.
            names = _field_names_by_key(cls)
            given = {key: values[key] for key in names if key in values}
            model = handler(dict.fromkeys(names, INVALID) | given)
            model.model_fields_set.intersection_update(names[key] for key in given)
        for name in [name for name, value in vars(model).items() if value is INVALID]:
            del vars(model)[name]
        return model

    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> Any:
            if name in type(self).model_fields:
                raise InvalidValueError(name)
            return super().__getattr__(name)


def report_and_drop_invalid(value: object) -> Iterator[tuple[Loc, str]]:
    """Yields the errors of all models in a value. A key with an error counts as invalid for the outer
    models."""
    if isinstance(value, Model):
        names = _field_names_by_key(type(value))
        for key, name in names.items():
            yield from prefix_findings((key,), report_and_drop_invalid(vars(value).get(name)))
        own = list(prefix_findings((), chain_findings(_find_own_errors(value))))
        yield from own
        for loc, _ in own:
            for name in [names.get(str(loc[0]), "")] if loc else names.values():
                vars(value).pop(name, None)
    elif isinstance(value, dict | list):
        items = cast("dict[str, Any] | list[Any]", value)
        for key, item in items.items() if isinstance(items, dict) else enumerate(items):
            yield from prefix_findings((key,), report_and_drop_invalid(item))


def _find_own_errors(model: Model) -> Iterator[Finding]:
    yield from model.find_errors()  # which may read a value before it yields


def chain_findings(*rules: Iterable[Finding]) -> Iterator[Finding]:
    """Yields the findings of several rules. A rule that reads an invalid value ends, and the next one
    follows."""
    for rule in rules:
        with suppress(InvalidValueError):
            yield from rule


def prefix_findings(loc: Loc, findings: Iterable[Finding]) -> Iterator[tuple[Loc, str]]:
    """Yields the findings with `loc` in front of their paths."""
    for key, text in findings:
        yield (*loc, *((key,) if isinstance(key, str) else key)), text


def raise_findings(findings: Iterable[Finding]) -> None:
    """Lets a validator report keys within its value.

    Raises:
        ValidationError: there are findings.
    """
    errors = [
        # A template, since pydantic would read braces in the message as fields.
        InitErrorDetails(
            type=PydanticCustomError("finding", "{text}", {"text": text}), loc=loc, input=None
        )
        for loc, text in prefix_findings((), findings)
    ]
    if errors:
        raise ValidationError.from_exception_data("settings", errors)


def format_key_path(loc: Loc) -> str:
    """Returns a path as users read it: `links[0].to`."""
    # Quotes make an empty key visible.
    parts = (f"[{x}]" if isinstance(x, int) else f".{x if x.strip() else repr(x)}" for x in loc)
    return "".join(parts).removeprefix(".")


def _field_names_by_key(model: type[Model]) -> dict[str, str]:
    return {field.alias or name: name for name, field in model.model_fields.items()}


def _stringify_booleans(value: Any) -> Any:
    if isinstance(value, dict):
        return {
            key: _stringify_booleans(item) for key, item in cast("dict[Any, Any]", value).items()
        }
    if isinstance(value, list):
        return [_stringify_booleans(item) for item in cast("list[Any]", value)]
    return str(value).lower() if isinstance(value, bool) else value


def _list_plain_types(annotation: Any) -> set[type]:
    if get_origin(annotation) is Literal:
        return {type(item) for item in get_args(annotation)}
    if isinstance(annotation, type) and not get_args(annotation):
        return {annotation}
    return {kind for item in get_args(annotation) for kind in _list_plain_types(item)}


def find_duplicates(key: str, items: list[str]) -> Iterator[Finding]:
    for number, item in enumerate(items):
        if item in items[:number]:
            yield (key, number), f"{item} is listed twice; remove one"


def format_warnings(loc: Loc, findings: Iterable[Finding]) -> Iterator[str]:
    """Yields findings about the keys below `loc`, as messages that begin with the key's name."""
    for path, text in prefix_findings(loc, findings):
        yield f"{name_key(format_key_path(path))}: {text}"
