"""Renders `provider/schema.json`, from which Pulumi generates the components' SDKs in other languages.

Arguments and outputs are in camelCase, as Pulumi's are. The keys inside them are those of a stack file.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping

from pydantic.alias_generators import to_camel

from provider.public_classes import CLASSES, VALUES, name_type_token
from scripts.components.catalog import (
    Component,
    Entry,
    Json,
    describe_components,
    list_choices,
    read_model_name,
    read_section,
)
from scripts.tables import read_map_values
from warren.components import __version__
from warren.components.shared.stack_outputs import LinkOutputs, RegionOutputs

_STRING: Json = {"type": "string"}
_PYTHON_ONLY = {
    "ManagedCluster",
    "Providers",
    "kubernetes.Provider",
    "pulumi.ProviderResource",
    "eks.Cluster",
    "containerservice.ManagedCluster",
    "container.Cluster",
}
"""Annotations whose types are other packages'. Other languages pass providers as options, and get IDs."""


def _list_of(items: Json) -> Json:
    return {"type": "array", "items": items}


def _map_of(values: Json) -> Json:
    return {"type": "object", "additionalProperties": values}


def _refer_to_type(name: str) -> Json:
    return {"$ref": f"#/types/warren:index:{name}"}


def _describe_object(text: str, properties: Mapping[str, Json], required: list[str]) -> Json:
    return {"type": "object", "description": text, "properties": properties, "required": required}


def render_pulumi_schema() -> str:
    components, models = describe_components()
    types = {name: _convert_model(name, model) for name, model in sorted(models.items())}
    types |= {
        one.name: _convert_model(one.name, {**one.settings, "description": _summarize(one)})
        for one in components
        if one.name == "Failover"
    }
    components = [one for one in components if one.name in CLASSES]
    schema = {
        "name": "warren",
        "version": __version__.replace(".dev", "-dev."),
        "description": "RabbitMQ across clouds and regions.",
        "resources": {name_type_token(one.name): _convert_component(one) for one in components},
        "types": {
            f"warren:index:{name}": one for name, one in (types | _describe_own_types()).items()
        },
    }
    return json.dumps(schema, indent=1, ensure_ascii=False) + "\n"


def _summarize(component: Component) -> str:
    return " ".join(component.text.partition("\n\n")[0].split())


def _convert_component(component: Component) -> Json:
    inputs = {**_convert_members(component.objects), **_convert_fields(component.settings)}
    required = [key for key, member in component.objects.items() if member.is_required]
    required += component.settings.get("required", [])
    outputs = _convert_members(component.outputs)
    if component.name == "VirtualHost":
        required.remove("clusters")
        inputs["references"] = {
            **_map_of(_refer_to_type("ClusterReference")),
            "description": "Clusters of other stacks, by what this program calls them.",
        }
    if component.name == "Estate":
        outputs |= _ESTATE_OUTPUTS
        text = (
            "Whether the names of all resources begin with the estate's. A second estate needs it."
        )
        inputs["prefixed"]["description"] = text
    return {
        "isComponent": True,
        "type": "object",
        "description": _summarize(component),
        "inputProperties": {to_camel(key): one for key, one in inputs.items()},
        "requiredInputs": [to_camel(key) for key in required],
        "properties": {to_camel(key): one for key, one in outputs.items()},
        "required": [to_camel(key) for key in outputs],
    }


def _convert_members(members: Mapping[str, Entry]) -> dict[str, Json]:
    return {
        key: {**_convert_annotation(member.annotation), "description": member.description}
        for key, member in members.items()
        if member.annotation not in _PYTHON_ONLY
    }


def _convert_annotation(text: str) -> Json:
    """Converts a Python annotation. An unknown one raises a KeyError, so that none becomes `Any`."""
    # A link that follows the primary needs all members' objects.
    text = text.removesuffix(" | ExternalBroker").removesuffix(" | Failover")
    outer, inner = re.fullmatch(r"([^\[]+)(?:\[(.*)\])?", text).groups()  # pyright: ignore[reportOptionalMemberAccess]
    if outer in ("Input", "pulumi.Input", "pulumi.Output"):
        return _convert_annotation(inner)
    if outer == "Sequence":
        return _list_of(_convert_annotation(inner.removesuffix(" | ClusterReference")))
    if outer == "Mapping":
        return _map_of(_convert_annotation(inner.removeprefix("str, ")))
    resources = {name: {"$ref": f"#/resources/{name_type_token(name)}"} for name in CLASSES}
    return {
        **resources,
        "Link": {"oneOf": [resources["FederationLink"], resources["ShovelLink"]]},
        **{name: _refer_to_type(name) for name in VALUES},
        "Any": {"$ref": "pulumi.json#/Any"},
        "Secrets": _map_of(_STRING),
        "str": _STRING,
        "int": {"type": "integer"},
    }[outer]


def _convert_model(name: str, model: Json) -> Json:
    required = [
        key for key in model.get("required", []) if (name, key) != ("ExistingRegion", "context")
    ]
    return _describe_object(
        " ".join(model["description"].split()), _convert_fields(model), required
    )


def _convert_fields(model: Json) -> dict[str, Json]:
    return {key: _convert_field(field) for key, field in model["properties"].items()}


def _convert_field(field: Json) -> Json:
    converted = _convert_type(field)
    words = [str(field.get("description", ""))]
    choices = [value for choice in list_choices(field) for value in choice.get("enum", ())]
    if 0 < len(choices) <= 20:
        words.append(f"One of {', '.join(map(str, choices))}.")
    if "const" in field:
        converted["const"] = field["const"]
        words.append(f"Always {field['const']}.")
    if field.get("default") not in (None, [], {}, "", field.get("const")):
        words.append(f"Default: {json.dumps(field['default'])}.")
    return {**converted, "description": " ".join(filter(None, words))}


def _convert_type(field: Json) -> Json:
    kinds: list[Json] = []
    for choice in list_choices(field):
        if choice.get("type") != "null" and (kind := _convert_choice(choice)) not in kinds:
            kinds.append(kind)
    if len(kinds) == 1:
        return kinds[0]
    union: Json = {"oneOf": kinds}
    for holder in (field, *field.get("anyOf", ())):
        if "discriminator" in holder:
            key, names = holder["discriminator"]["propertyName"], holder["discriminator"]["mapping"]
            mapping = {
                value: _convert_choice({"$ref": name})["$ref"] for value, name in names.items()
            }
            union["discriminator"] = {"propertyName": key, "mapping": mapping}
    return union


def _convert_choice(field: Json) -> Json:
    if "$ref" in field:
        return _refer_to_type(read_model_name(field))
    if field["type"] == "array":
        return _list_of(_convert_type(field["items"]))
    if field["type"] == "object":
        return _map_of(_convert_type(read_map_values(field)))
    return {"type": field["type"]}


_ESTATE_OUTPUTS: Mapping[str, Json] = {
    "regions": {
        **_map_of(_refer_to_type("RegionOutputs")),
        "description": "Each region's address.",
    },
    "links": {
        **_list_of(_refer_to_type("LinkOutputs")),
        "description": "The links that carry messages.",
    },
    "names": {
        **_refer_to_type("NamesOutputs"),
        "description": "The DNS zone; empty without `naming`.",
    },
    "users": {
        **_map_of(_STRING),
        "description": "The same as `passwords`; secret.",
    },
}


def _describe_own_types() -> dict[str, Json]:
    """Returns the types that are no settings."""

    def describe_outputs(owner: type, **kinds: Json) -> Json:
        descriptions = read_section(owner, "Attributes")
        names = [name.rstrip("_") for name in owner.__annotations__]
        properties = {
            name: {**kinds.get(name, _STRING), "description": descriptions.get(name, "")}
            for name in names
        }
        return _describe_object(str(owner.__doc__).partition("\n")[0], properties, [])

    integer: Json = {"type": "integer"}
    return {
        "ClusterReference": _describe_object(
            "A cluster of another stack. Without `context` and `kubeconfig`, it has the vhost's provider.",
            {
                "reference": {
                    **_map_of(_STRING),
                    "description": "The cluster's output `reference`.",
                },
                "context": {**_STRING, "description": "The cluster's context in the kubeconfig."},
                "kubeconfig": {**_STRING, "description": "The kubeconfig's path or content."},
            },
            ["reference"],
        ),
        "RegionOutputs": describe_outputs(RegionOutputs, port=integer, replicas=integer),
        "LinkOutputs": describe_outputs(
            LinkOutputs,
            upstream_queues=_list_of(_STRING),
            watch=_map_of({"$ref": "pulumi.json#/Any"}),
        ),
        "NamesOutputs": _describe_object(
            "The global name, and the zone's name servers.",
            {"global": _STRING, "name_servers": _list_of(_STRING)},
            [],
        ),
    }
