"""Describes all that a version of program and config registers, so that two versions can be compared.

In an offline plan, passwords, certificates and addresses are unknown, and so is all that depends on them:
definitions, checksums, allowed ranges. Here they have dummy values, which are equal in both versions if their
inputs are. No network is used.
"""

from __future__ import annotations

import hashlib
import hmac
import json
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

from warren.components.settings.models.stack import Settings
from warren.components.shared.document_compression import unpacked
from warren.errors import WarrenError
from warren.plan.comparison.declared import describe_declarations, describe_protection
from warren.plan.comparison.erlang_programs import unpack_config_map
from warren.plan.sdk.monitor import Registration, RegistrationResult
from warren.plan.sdk.program import ProgramRun, run_program
from warren.project.project import Project
from warren.project.settings import parse_settings
from warren.values import (
    Properties,
    is_secret,
    is_unknown,
    mark_secret,
    mask_secrets,
    reveal_secrets,
)

_STACK_OUTPUTS = ("domain", "namespace", "primary", "epoch")
"""Outputs about the whole stack."""

_GENERATED = {
    "random:index/randomPassword:RandomPassword": ("result",),
    "random:index/randomString:RandomString": ("result",),
    "tls:index/privateKey:PrivateKey": ("privateKeyPem", "privateKeyPemPkcs8", "publicKeyPem"),
    "tls:index/certRequest:CertRequest": ("certRequestPem",),
    "tls:index/locallySignedCert:LocallySignedCert": ("certPem",),
    "tls:index/selfSignedCert:SelfSignedCert": ("certPem",),
}

_SECTIONS: Mapping[str, Callable[[Mapping[str, Any]], str]] = {
    "vhosts": lambda x: f"{x['name']}",
    "users": lambda x: f"{x['name']}",
    "permissions": lambda x: f"{x['user']} in {x['vhost']}",
    "exchanges": lambda x: f"{x['vhost']}/{x['name']}",
    "queues": lambda x: f"{x['vhost']}/{x['name']}",
    "policies": lambda x: f"{x['vhost']}/{x['name']}",
    "parameters": lambda x: f"{x['component']} {x['vhost']}/{x['name']}",
    "bindings": lambda x: (
        f"{x['vhost']}/{x['source']} -> {x['destination']} by '{x['routing_key']}'"
    ),
}
"""Sections of RabbitMQ's definitions, and the identity of an entry in each. Except for passwords and their
hashes, everything in them is in the stack file."""

_URI_PASSWORD = re.compile(r'(amqps?://[^:@/"]*):[^@/"]*@')
"""The password for an external cluster, in a URI of a shovel or upstream."""


class DummyHandler:
    """Answers registrations with dummy values for outputs that other resources need; all others stay unknown.

    Args:
        addresses: types of public addresses, and the output with the address.
    """

    def __init__(self, addresses: Mapping[str, str]) -> None:
        self._addresses = addresses

    def register(self, registration: Registration) -> RegistrationResult:
        """Returns the inputs and the dummy values."""
        if not registration.custom:
            return RegistrationResult("", {})
        if output := self._addresses.get(registration.type):
            return RegistrationResult(
                "", {**registration.inputs, output: f"(address of {registration.name})"}
            )
        return RegistrationResult("", {**registration.inputs, **_dummy_outputs(registration)})

    def invoke(self, token: str, arguments: Properties) -> Properties:
        """Returns nothing, since providers are not called."""
        del token, arguments
        return {}


def _dummy_outputs(item: Registration) -> Properties:
    if item.type in _GENERATED:
        made_from = hashlib.sha256(json.dumps(item.inputs, sort_keys=True).encode()).hexdigest()
        return {
            output: f"({output} of {item.name}, {made_from[:12]})"
            for output in _GENERATED[item.type]
        }
    if item.type == "kubernetes:core/v1:Service":
        ingress = [{"ip": f"(address of {item.name})"}]
        return {"status": {"loadBalancer": {"ingress": ingress}}}
    return {}


def describe_project(
    project: Project, salt: str, addresses: Mapping[str, str], *, check_policies: bool = False
) -> dict[str, Any]:
    """Describes all that the project registers in an empty stack, and its regions and links.

    Secrets are replaced by salted digests, which can be compared between descriptions with the same salt.

    Args:
        salt: known only to the comparing process and its children.
        addresses: types of public addresses, and the output with the address
            (`addresses` in the clouds' registry). They have to be the same for both versions, so
            the comparing process passes them.
        check_policies: whether to check the policies and the SDKs too.
    """
    find_violations = _load_policy_checker() if check_policies else None
    result = run_program(project, DummyHandler(addresses), dry_run=True)
    violations = find_violations(result.registrations, project) if find_violations else None
    if project.section("regions") is None and result.declarations and result.declarations.clusters:
        described = describe_run(replace(result, outputs={}), salt)
        described |= describe_declarations(result.declarations)
    else:
        described = describe_run(result, salt)
    return {**described, "violations": violations, **describe_protection(_read_settings(project))}


def _read_settings(project: Project) -> Settings | None:
    try:
        return parse_settings(project)
    except WarrenError:  # A program of one's own needs no settings of warren's.
        return None


def describe_run(result: ProgramRun, salt: str) -> dict[str, Any]:
    """Describes a run that `DummyHandler` has answered, without policy violations."""
    outputs = cast("dict[str, Any]", mask_secrets(result.outputs))
    return {
        "resources": [
            unpack_config_map(
                {
                    "urn": item.urn,
                    "type": item.type,
                    "name": item.name,
                    "provider": item.provider.rpartition("::")[2],
                    "protect": item.protect,
                    "retain": item.retain_on_delete,
                    "ignored": list(item.ignore_changes),
                    "replacing": list(item.replace_on_changes),
                    "inputs": _comparable_inputs(item, salt),
                    "uses": dict(item.property_dependencies),
                }
            )
            for item in result.registrations
            if item.custom
        ],
        "facts": {key: outputs.get(key) for key in _STACK_OUTPUTS},
        "lost": sorted(outputs.get("lost") or []),
        "regions": {
            name: {key: region.get(key) for key in ("cloud", "role", "replicas")}
            for name, region in (outputs.get("regions") or {}).items()
        },
        "links": [
            {key: link.get(key) for key in ("name", "kind", "from", "to", "vhost")}
            for link in outputs.get("links") or []
        ],
        "warnings": list(result.warnings),
    }


def _load_policy_checker() -> Callable[[Sequence[Registration], Project], list[dict[str, Any]]]:
    from warren.plan.model import Plan, Step
    from warren.plan.policies import check_plan as judged

    def judge(registrations: Sequence[Registration], project: Project) -> list[dict[str, Any]]:
        steps = [
            Step(
                "create",
                item.urn,
                item.type,
                item.name,
                item.parent,
                item.custom,
                item.inputs,
                protect=item.protect,
            )
            for item in registrations
        ]
        found = judged(Plan(project.stack, steps, {}), project)
        return [item.to_json() for item in found.violations]

    return judge


def _comparable_inputs(item: Registration, salt: str) -> dict[str, Any]:
    inputs = cast("dict[str, Any]", _digest_secrets(item.inputs, salt))
    if item.type == "kubernetes:core/v1:Secret":
        for field in ("stringData", "data"):
            content = reveal_secrets(item.inputs.get(field))
            if isinstance(content, dict):
                inputs[field] = _secret_content(cast("dict[str, Any]", content), salt)
    elif item.name.endswith("-warden-orders"):
        inputs["data"].pop("digest", None)  # it repeats the difference of the file beside it
    return inputs


def _digest_secrets(value: Any, salt: str) -> Any:
    if is_secret(value):
        return mark_secret(_digest(reveal_secrets(value), salt))
    if isinstance(value, dict):
        return {
            key: _digest_secrets(item, salt) for key, item in cast("dict[str, Any]", value).items()
        }
    if isinstance(value, list):
        return [_digest_secrets(item, salt) for item in cast("list[Any]", value)]
    return value


def _secret_content(content: Mapping[str, Any], salt: str) -> dict[str, Any]:
    """Replaces a Secret's values by digests. Its definitions stay readable, except for passwords and
    hashes."""
    shown: dict[str, Any] = {}
    for key, value in content.items():
        if key == "definitions.json" and isinstance(value, str) and not is_unknown(value):
            shown[key] = _comparable_definitions(value, salt)
        else:
            shown[key] = mark_secret(_digest(value, salt))
    return shown


def _comparable_definitions(text: str, salt: str) -> dict[str, Any]:
    if not text.startswith("{"):
        text = unpacked(text)
    document = cast("dict[str, list[dict[str, Any]]]", json.loads(text))
    document.pop("revision", None)  # digests of the rest
    shown: dict[str, Any] = {}
    for section, entries in document.items():
        if section not in _SECTIONS:
            shown[section] = mark_secret(_digest(entries, salt))
            continue
        for entry in entries:
            content = dict(entry)
            if section == "parameters":
                content = json.loads(_URI_PASSWORD.sub(r"\1@", json.dumps(entry)))
            if content.get("password_hash"):
                content["password_hash"] = mark_secret(_digest(content["password_hash"], salt))
            shown[f"{section}[{_SECTIONS[section](entry)}]"] = content
    return shown


def _digest(value: Any, salt: str) -> str:
    text = json.dumps(value, sort_keys=True)
    return hmac.new(salt.encode(), text.encode(), hashlib.sha256).hexdigest()
