"""Turns what the program registers on AWS and Google Cloud into Terraform's resources, as Pulumi does.

The program is answered with references, `${type.name.attribute}`, which OpenTofu resolves wherever they end
up, inside JSON policies too.
"""

import hashlib
import json
import re
from dataclasses import dataclass, field, replace

from warren.components.settings.models.clouds import registry
from warren.plan.comparison.description import DummyHandler
from warren.plan.sdk.monitor import RegistrationResult
from warren.plan.sdk.program import run_program
from warren.values import has_marker, reveal_secrets

CLOUDS = {"aws": "aws", "gcp": "google"}
TYPES = {
    "aws:iam/openIdConnectProvider:OpenIdConnectProvider": "aws_iam_openid_connect_provider",
    "gcp:projects/service:Service": "google_project_service",
    "gcp:projects/iAMMember:IAMMember": "google_project_iam_member",
    "gcp:serviceaccount/account:Account": "google_service_account",
    "gcp:serviceaccount/iAMMember:IAMMember": "google_service_account_iam_member",
}
"""Those whose names follow no rule."""

TOO_NEW = {"google_container_node_pool.node_config.taintConfig"}
"""Properties of the SDKs that the providers of `tools` don't have yet. Any other is an error."""

NAMES = {"aws_eks_node_group": "node_group_name", "aws_s3_bucket": "bucket"}
"""What Pulumi gives an automatic name, where that is not `name`."""

NESTED_OUTPUTS = {
    "aws_eks_cluster": {
        "certificateAuthority": {"data": "Y2E="},
        "vpcConfig": {"clusterSecurityGroupId": "sg-0123456789abcdef0", "subnetIds": []},
    },
    "google_container_cluster": {"masterAuth": {"clusterCaCertificate": "Y2E="}},
}
CHECKS = ("allowedAccountIds", "skipCredentialsValidation", "skipRequestingAccountId")
REFERENCE = re.compile(r"\$\{((?:aws|google)_\w+\.\w+)\.(\w+)\}")


@dataclass(frozen=True)
class Resource:
    """A resource of Terraform's.

    Attributes:
        provider: the settings that say where its provider works.
        after: its dependencies.
        checks: the settings that say what its provider checks when it starts.
    """

    urn: str
    arguments: dict
    provider: dict
    after: list
    ignored: list
    is_retained: bool = False
    checks: dict = field(default_factory=dict)

    def references(self):
        """Pairs of an address and an attribute."""
        return REFERENCE.findall(json.dumps(self.arguments))

    def rewrite_references(self, rewrite):
        text = REFERENCE.sub(lambda match: rewrite(*match.groups()), json.dumps(self.arguments))
        return replace(self, arguments=json.loads(text))


class Referring(DummyHandler):
    """Answers with references; with values for what the program itself reads, or a provider checks."""

    def __init__(self, project, schemas):
        super().__init__({})
        self._project, self._schemas = project, schemas
        self.lookups, self.default_providers = [], {}

    def register(self, registration):
        item, seed = registration, digest(registration.urn)
        address = f"192.0.2.{int(seed, 16) % 254 + 1}"
        outputs = dict(item.inputs)
        if item.type.startswith("pulumi:providers:"):
            return RegistrationResult("provider", outputs)
        if item.type == "kubernetes:core/v1:Service":
            region = self._project.section("regions").get(item.provider.rpartition("::")[2], {})
            host = {"hostname": f"{seed}.elb.test"}
            ingress = [host if region.get("cloud") == "aws" else {"ip": address}]
            return RegistrationResult(
                "", {**outputs, "status": {"loadBalancer": {"ingress": ingress}}}
            )
        if item.type == "random:index/randomString:RandomString":
            return RegistrationResult("", {**outputs, "result": seed[: int(outputs["length"])]})
        if output := registry.address_types().get(item.type):
            outputs[output] = address
        if not is_translated(item):
            return super().register(replace(item, inputs=outputs))
        type_, own = terraform_type(item.type, self._schemas), _address(item, self._schemas)
        references = {
            _camel(key): f"${{{own}.{key}}}"
            for key, attribute in self._schemas[type_]["block"]["attributes"].items()
            if attribute.get("type") in ("string", "number")
        }
        nested = NESTED_OUTPUTS.get(type_, {})
        return RegistrationResult(f"${{{own}.id}}", {**references, **outputs, **nested})

    def invoke(self, token, arguments):
        self.lookups.append(token)
        return {"version": "v1.0.0-eksbuild.1"} if token.endswith(":getAddonVersion") else {}


def translate(project, schemas, handler=None):
    """The stack's resources on AWS and Google Cloud, by their addresses; `handler` is a `Referring`."""
    handler = handler or Referring(project, schemas)
    registered = run_program(project, handler, dry_run=True).registrations
    by_urn = {item.urn: item for item in registered}
    addresses = {item.urn: _address(item, schemas) for item in registered if is_translated(item)}
    resources = {}
    for urn, address in addresses.items():
        item, type_ = by_urn[urn], address.partition(".")[0]
        assert not has_marker(item.inputs, "unknown"), f"{urn}: an input has no value"
        default = handler.default_providers.get(item.type.partition(":")[0])
        assert item.provider or default, f"{urn} has the default provider"
        block = schemas[type_]["block"]
        arguments = _convert_block(reveal_secrets(item.inputs), block, type_)
        name = NAMES.get(type_, "name")
        attribute = block["attributes"].get(name, {})
        if attribute.get("optional") or attribute.get("required"):
            arguments.setdefault(name, f"{item.name}-{digest(urn)[:7]}")
        settings = by_urn[item.provider].inputs if item.provider else default
        resources[address] = Resource(
            urn,
            arguments,
            {key: settings[key] for key in ("project", "region") if key in settings},
            [addresses[other] for other in item.dependencies if other in addresses],
            [{"routes": "route"}.get(path, _snake(path)) for path in item.ignore_changes],
            item.retain_on_delete,
            {_snake(key): json.loads(settings[key]) for key in CHECKS if key in settings},
        )
    return resources


def add_prefix(prefix, resources):
    """The resources under other addresses, so that many stacks fit into one configuration."""
    return {
        prefixed(prefix, address): replace(
            resource.rewrite_references(lambda other, key: f"${{{prefixed(prefix, other)}.{key}}}"),
            after=[prefixed(prefix, other) for other in resource.after],
        )
        for address, resource in resources.items()
    }


def prefixed(prefix, address):
    return address.replace(".", f".{_identifier(prefix)}__")


def is_translated(registration):
    return registration.type.partition(":")[0] in CLOUDS


def terraform_type(token, schemas):
    package, module, name = token.split(":")
    cloud, name = CLOUDS[package], _snake(name)
    candidates = TYPES.get(token), f"{cloud}_{module.split('/')[0]}_{name}", f"{cloud}_{name}"
    found = next((item for item in candidates if item in schemas), None)
    assert found, f"add Terraform's name of {token} to TYPES"
    return found


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def _address(item, schemas):
    return f"{terraform_type(item.type, schemas)}.{_identifier(item.name)}"


def _convert_block(values, block, path):
    attributes, blocks = block.get("attributes", {}), block.get("block_types", {})
    converted = {}
    for key, value in values.items():
        name = _find_name(key, {**attributes, **blocks})
        if name in blocks:
            inner = blocks[name]["block"]
            converted[name] = [
                _convert_block(x, inner, f"{path}.{name}") for x in _wrap_in_list(value)
            ]
        elif name in attributes:
            converted[name] = _convert(value, attributes[name]["type"], f"{path}.{name}")
        else:
            assert f"{path}.{key}" in TOO_NEW, f"the provider has no {path}.{key}"
    return converted


def _convert(value, type_, path):
    match type_:
        case ["list" | "set", element]:
            return [_convert(item, element, path) for item in _wrap_in_list(value)]
        case ["object", fields]:
            block = {"attributes": {name: {"type": item} for name, item in fields.items()}}
            return {**dict.fromkeys(fields), **_convert_block(value, block, path)}
        case "string" if isinstance(value, str):
            # IAM's policy variables are no references.
            return value.replace("${aws:", "$${aws:")
    return value


def _find_name(key, names):
    """Pulumi's names of lists are plural."""
    name = _snake(key)
    singulars = name, name.removesuffix("s"), name.removesuffix("es"), re.sub("ies$", "y", name)
    return next((item for item in singulars if item in names), None)


def _wrap_in_list(value):
    return value if isinstance(value, list) else [value]


def _snake(name):
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "_", name).lower()


def _camel(name):
    return re.sub(r"_(.)", lambda match: match[1].upper(), name)


def _identifier(name):
    return re.sub(r"\W", "_", name)
