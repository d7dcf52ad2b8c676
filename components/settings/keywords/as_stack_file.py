"""Validates a component's arguments as the part of a stack file that they stand for.

So the rules between sections, such as those against loops of links, hold for components too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

import pulumi

from warren.components.settings import Settings
from warren.components.settings.keywords.validation import (
    find_unknown_arguments,
    parse_arguments,
    refuse_arguments,
    validate_by_model,
)
from warren.components.settings.load import validate_values
from warren.components.settings.models.region import RegionBase
from warren.components.settings.validation.credentials import find_credential_paths
from warren.components.settings.validation.model import (
    Finding,
    Loc,
    Model,
    format_key_path,
    prefix_findings,
)
from warren.components.shared.argument_names import Wording, use_wording

DEFAULT_DOMAIN = "rabbitmq.internal"
"""The domain in the certificate of a cluster without one. No public name ends in `.internal`."""


@dataclass(frozen=True)
class StackArguments:
    """How a component's arguments become the settings of a stack.

    Attributes:
        component: the class as programs name it.
        name: the component's name.
        model: the component's `_ARGUMENTS`.
        places: the path in the settings of each argument that has one.
        others: the settings that the component adds by itself.
        root: the path in the settings of the mapping that most arguments are keys of.
        prefix: what the names of the component's regions begin with.
        names: the component's own names of keys, as `Wording` takes them.
        with_rules: whether the rules between sections run. They need to know the brokers.
        unreported: the paths of dummy values in the settings, whose errors only repeat others.
        implied: the paths in the settings whose last key the arguments leave out.
    """

    component: str
    name: str
    model: type[Model]
    places: Mapping[str, Loc]
    others: Mapping[str, Any] = field(default_factory=dict[str, Any])
    root: Loc = ()
    prefix: str = ""
    names: Mapping[str, str] = field(default_factory=dict[str, str])
    with_rules: bool = True
    unreported: Collection[Loc] = ()
    implied: Collection[Loc] = ()

    @property
    def wording(self) -> Wording:
        return Wording(self.component, self.names)

    def parse(self, arguments: Mapping[str, Any]) -> Settings:
        """Returns the settings. They may contain dummy values for Outputs.

        Raises:
            ArgumentError: with each wrong argument and what to write instead.
        """
        self.refuse(find_unknown_arguments(arguments, self.model.model_fields))
        return parse_arguments(self.component, self.name, arguments, self._validate)

    def refuse(self, findings: Iterable[Finding]) -> None:
        """Raises an `ArgumentError` if there are findings."""
        with use_wording(self.wording):
            refuse_arguments(self.component, self.name, findings)

    def refuse_keys(self, loc: Loc, findings: Iterable[Finding]) -> None:
        """Refuses findings about the keys below `loc`, in the words of the arguments."""
        self.refuse((self._locate(at), text) for at, text in prefix_findings(loc, findings))

    def refuse_paths(self, findings: Iterable[Finding]) -> None:
        """Refuses findings with the paths of a stack file, in the words of the arguments."""
        self.refuse_keys((), findings)

    def _validate(self, arguments: Mapping[str, Any]) -> tuple[Settings, Iterable[Finding]]:
        with use_wording(self.wording):
            return self._validate_as_stack(arguments)

    def _validate_as_stack(
        self, arguments: Mapping[str, Any]
    ) -> tuple[Settings, Iterable[Finding]]:
        values: Any = self.others
        # The outer ones first, since an argument may be a key inside another one.
        for key in sorted(
            arguments.keys() & self.places, key=lambda key: (len(self.places[key]), key)
        ):
            values = _put_value(values, self.places[key], arguments[key])
        stack = f"{pulumi.get_stack()}-{self.prefix}".removesuffix("-")
        settings, findings = (
            validate_values(values, stack, pulumi.get_project())
            if self.with_rules
            else validate_by_model(Settings)(values)
        )
        return settings, [
            *_find_plaintext_secrets(arguments),
            *self._validate_unplaced(arguments),
            *(
                (self._locate(loc), text)
                for loc, text in prefix_findings((), findings)
                if not any(loc[: len(path)] == path for path in self.unreported)
            ),
        ]

    def _validate_unplaced(self, arguments: Mapping[str, Any]) -> Iterator[Finding]:
        """Reports errors of the arguments that a stack file does not have."""
        unplaced = {key: value for key, value in arguments.items() if key not in self.places}
        findings = validate_by_model(self.model)(unplaced)[1] if unplaced else ()
        return (item for item in prefix_findings((), findings) if item[0][0] in unplaced)

    def _locate(self, loc: Loc) -> Loc:
        """Returns the path in the arguments of a path in the settings, as far as there is one."""
        for end in range(len(loc), 0, -1):
            if loc[:end] in self.implied:
                loc = (*loc[: end - 1], *loc[end:])
        around = [
            (len(place), key) for key, place in self.places.items() if loc[: len(place)] == place
        ]
        if around:
            length, key = max(around)
            return (key, *loc[length:])
        shorter = min(len(loc), len(self.root))
        if loc[:shorter] == self.root[:shorter]:
            return loc[shorter:]
        return (self.wording.name_key(format_key_path(loc)),)


def describe_clusters(regions: Mapping[str, RegionBase]) -> dict[str, Any]:
    """Returns the settings that a stack of these clusters needs, without replication."""
    return {
        "domain": DEFAULT_DOMAIN,
        "regions": dict(regions),
        "dr": {"primary": next(iter(regions))},
    }


def _put_value(values: Any, place: Loc, value: Any) -> Any:
    """Returns a copy of nested values with one more. A wrong value on the way stays, and is reported."""
    if not place:
        return value
    key, rest = place[0], place[1:]
    if isinstance(key, int):
        return [*values[:key], _put_value(values[key], rest, value), *values[key + 1 :]]
    if not isinstance(values, Mapping):
        return values
    inner: Any = values.get(key, {})
    return {**values, key: _put_value(inner, rest, value)}


def _find_plaintext_secrets(arguments: Mapping[str, Any]) -> Iterator[Finding]:
    for key, value in arguments.items():
        for path in find_credential_paths(key, key, value):
            yield (
                path,
                (
                    "a password or key here would not be kept secret; pass it in the class's argument for "
                    "secrets, such as `passwords` (docs/reference.md)"
                ),
            )
