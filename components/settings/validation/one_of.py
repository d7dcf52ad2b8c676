"""Unions of models by one of their keys.

pydantic's discriminated unions have fixed members. These are looked up in a registry when a value or the
schema is needed, so that adding one changes nothing here.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, cast

from pydantic import GetCoreSchemaHandler, GetJsonSchemaHandler, ValidationInfo
from pydantic_core import CoreSchema, core_schema

from warren.components.settings.validation.model import INVALID, PARTIAL, Model, raise_findings


@dataclass(frozen=True)
class OneOf:
    """Annotates a value whose model is chosen by one of its keys.

    Attributes:
        key: decides which model it is ("cloud").
        members: models by the value of the key.
        default: value of the key if it is left out; "" if it is required.
        required_keys: the keys that every member requires, for the error message.
    """

    key: str
    members: Callable[[], Mapping[str, type[Model]]]
    default: str = ""
    required_keys: str = "cloud"

    def __get_pydantic_core_schema__(
        self, source: type[Any], handler: GetCoreSchemaHandler
    ) -> CoreSchema:
        del source, handler
        return core_schema.with_info_plain_validator_function(self._validate)

    def __get_pydantic_json_schema__(
        self, schema: CoreSchema, handler: GetJsonSchemaHandler
    ) -> dict[str, Any]:
        del schema
        choices = {key: _schema_with_reference(model) for key, model in self.members().items()}
        made = handler(core_schema.tagged_union_schema(choices, discriminator=self.key))
        for key, reference in made["discriminator"]["mapping"].items() if self.default else ():
            if key != self.default:
                # Otherwise a value without the key would match several models.
                model = handler.resolve_ref_schema({"$ref": reference})
                model["required"] = sorted({*model.get("required", []), self.key})
        return made

    def list_models(self, value: Any) -> list[type[Model]]:
        """Returns the model that a value chooses; all if it chooses none."""
        members = self.members()
        chosen = value.get(self.key, self.default) if isinstance(value, dict) else None
        return [model for key, model in members.items() if key == chosen] or [*members.values()]

    def _validate(self, value: Any, info: ValidationInfo) -> Model:
        if isinstance(value, Model):
            return value
        members = self.members()
        if not isinstance(value, dict):
            choices = f" ({', '.join(members)})" if self.default else f": {' or '.join(members)}"
            raise ValueError(f"should be a mapping with {self.required_keys}{choices}")
        given = cast("dict[str, Any]", value)
        chosen = given.get(self.key, self.default)
        if isinstance(chosen, str) and chosen in members:
            return members[chosen].model_validate(given, context=info.context)
        if info.context != PARTIAL:
            raise_findings([(self.key, f"write one of {', '.join(members)}")])
        return INVALID


def _schema_with_reference(model: type[Model]) -> CoreSchema:
    """Returns a model's schema with a reference, so that it becomes a definition."""
    named = {
        **model.__pydantic_core_schema__,
        "ref": f"{model.__module__}.{model.__qualname__}:{id(model)}",
    }
    return cast("CoreSchema", named)
