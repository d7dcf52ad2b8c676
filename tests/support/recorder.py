"""Records what a program registers, options included, without an engine, a provider or a network.

The SDK's mock monitor passes resource options over (protect, retainOnDelete, ...), so this one
keeps the whole request. It answers with what the clouds would: identifiers, addresses,
certificates.
"""

import base64
import json
import zlib
from dataclasses import dataclass, field
from typing import Any

import pulumi
import yaml
from pulumi.runtime import mocks, rpc
from pulumi.runtime.proto import resource_pb2

from warren.components.engine_protocol import READ_STATE
from warren.plan.model import Step

PROJECT, STACK = "warren", "test"
UNKNOWN = "(known after up)"
SECRET = "(secret)"
PRIVATE_KEY = "-----BEGIN PRIVATE KEY-----"
PASSWORD = "password-of-"
"""What the answers' private keys and passwords begin with, so that a test can look for them."""

IDENTITIES = {
    "aws:index/getCallerIdentity:getCallerIdentity": {
        "accountId": "123456789012",
        "arn": "arn:aws:sts::123456789012:assumed-role/deploy/session",
    },
    "aws:index/getRegion:getRegion": {"region": "us-east-2"},
    "aws:iam/getSessionContext:getSessionContext": {
        "issuerArn": "arn:aws:iam::123456789012:role/deploy"
    },
    "azure-native:authorization:getClientConfig": {
        "subscriptionId": "00000000-0000-4000-8000-000000000001",
        "tenantId": "00000000-0000-4000-8000-000000000002",
    },
    "gcp:organizations/getProject:getProject": {
        "projectId": "example-messaging",
        "number": "998877665544",
    },
}
"""What providers answer about their login."""


@dataclass(frozen=True)
class Recorded:
    """One registration.

    Attributes:
        inputs: as the engine gets them; unknown values are `UNKNOWN`, secrets are laid bare.
        seen: the same, with `SECRET` in the place of secrets: what logs and previews show.
        replace_on: inputs whose change makes it anew, whatever its provider could do in place.
        delete_before_replace: whether the old one goes first.
        on_error: names of the hooks that may have a failed operation tried again.
        before: names of the hooks that run before it is made or changed.
        deleted_with: URN of the resource that takes it along when it is deleted.
        secrets: top-level inputs that hold a secret.
        aliases: its former names.
        hidden: the properties whose changes a preview does not print.
    """

    type: str
    name: str
    urn: str
    parent: str
    provider: str
    protect: bool
    retain: bool
    ignored: tuple[str, ...]
    replace_on: tuple[str, ...]
    delete_before_replace: bool
    on_error: tuple[str, ...]
    before: tuple[str, ...]
    deleted_with: str
    depends_on: tuple[str, ...]
    inputs: dict[str, Any]
    seen: dict[str, Any]
    secrets: frozenset[str]
    custom: bool
    aliases: tuple[str, ...] = ()
    hidden: tuple[str, ...] = ()

    @property
    def provider_name(self) -> str:
        """Logical name of the provider that manages it."""
        return self.provider.rsplit("::", 2)[-2] if "::" in self.provider else ""


@dataclass
class Recording:
    resources: list[Recorded] = field(default_factory=list)

    def of(self, type_: str, name: str | None = None) -> list[Recorded]:
        """Registrations of a type, or of what ends so (`Secret`), in order of their names."""
        found = [item for item in self.resources if f":{item.type}".endswith(f":{type_}")]
        return sorted((x for x in found if name in (None, x.name)), key=lambda item: item.name)

    def one(self, type_: str, name: str | None = None) -> Recorded:
        """The one registration of a type (and name)."""
        found = self.of(type_, name)
        assert len(found) == 1, f"{len(found)} of {type_} {name or ''}"
        return found[0]

    def definitions(self, region: str):
        """What a region's brokers import."""
        secret = self.one("Secret", f"{region}-definitions")
        assert "stringData" in secret.secrets
        return parse_json_document(secret.inputs["stringData"]["definitions.json"])

    def custom(self):
        """Registrations that a provider would make, providers themselves left out."""
        for item in self.resources:
            if item.custom and not item.type.startswith("pulumi:providers:"):
                yield item

    def steps(self):
        """All of it as the plan of a new stack has it."""
        return [
            Step(
                *("create", x.urn, x.type, x.name, "", x.custom, x.inputs),
                provider=x.provider.rpartition("::")[0],
            )
            for x in self.resources
        ]

    def by_urn(self) -> dict[str, Recorded]:
        return {item.urn: item for item in self.resources}


class Monitor(mocks.MockMonitor):
    def __init__(self, *, preview: bool, lookup=None) -> None:
        super().__init__(Answers(preview=preview, lookup=lookup))
        self.recording = Recording()

    def RegisterResource(self, request: Any) -> Any:  # noqa: N802 - the SDK's name
        urn = self.make_urn(request.parent, request.type, request.name)
        response = resource_pb2.RegisterResourceResponse(urn=urn)
        if request.type != "pulumi:pulumi:Stack":
            raw = rpc.deserialize_properties(request.object, keep_unknowns=True)
            # The SDK's own method would read the request again, and run an event loop to write the answer.
            asked = mocks.MockResourceArgs(request.type, request.name, raw, custom=request.custom)
            identifier, state = self.mocks.new_resource(asked)
            response.id = identifier or ""
            response.object.update(_to_wire_format(state))
            if request.type.startswith("pulumi:providers:"):
                # For `pulumi:pulumi:getResource`, by which a component reads a provider's settings.
                self.resources[urn] = self.ResourceRegistration(urn, response.id, state)
            self.recording.resources.append(
                Recorded(
                    type=request.type,
                    name=request.name,
                    urn=response.urn,
                    parent=request.parent,
                    provider=request.provider,
                    protect=request.protect,
                    retain=request.retainOnDelete,
                    ignored=tuple(request.ignoreChanges),
                    replace_on=tuple(request.replaceOnChanges),
                    delete_before_replace=request.deleteBeforeReplace,
                    on_error=tuple(request.hooks.on_error),
                    before=(*request.hooks.before_create, *request.hooks.before_update),
                    deleted_with=request.deletedWith,
                    depends_on=tuple(request.dependencies),
                    inputs=_unwrap_secrets(raw),
                    seen=_unwrap_secrets(raw, SECRET),
                    secrets=frozenset(
                        key for key, value in raw.items() if rpc.is_rpc_secret(value)
                    ),
                    custom=request.custom,
                    aliases=(*request.aliasURNs, *(alias.urn for alias in request.aliases)),
                    hidden=tuple(request.hideDiffs),
                )
            )
        return response


class Answers(mocks.Mocks):
    """What the clouds would answer, where the program reads it; in a preview, nothing."""

    def __init__(self, *, preview: bool, lookup=None) -> None:
        self._preview, self._lookup = preview, lookup

    def new_resource(self, args):
        if self._preview:
            return "", args.inputs
        state = _identities_as_mapping({**args.inputs, **self._answer(args.typ, args.name)})
        return (f"{args.name}-id" if args.custom else None, state)

    def call(self, args):
        if args.token == READ_STATE:
            return {}, []
        if args.token == "aws:eks/getAddonVersion:getAddonVersion":
            version = f"v1-of-{args.args['addonName']}-for-{args.args['kubernetesVersion']}"
            return {**args.args, "version": version}, []
        if args.token in IDENTITIES:
            return IDENTITIES[args.token], []
        if self._lookup and ":get" in args.token:
            return self._lookup(args), []
        assert not self._preview, f"{args.token} is asked of a cluster that is not there yet"
        if args.token == "azure-native:containerservice:listManagedClusterUserCredentials":
            document = {"clusters": [{"cluster": {"certificate-authority-data": "Q0E="}}]}
            value = base64.b64encode(yaml.safe_dump(document).encode()).decode()
            return {"kubeconfigs": [{"name": "clusterUser", "value": value}]}, []
        raise AssertionError(f"unexpected call {args.token}")

    @staticmethod
    def _answer(type_: str, name: str) -> dict[str, Any]:
        package, module, *_ = type_.split(":")
        if package == "azure-native":
            answer: dict[str, Any] = {"name": name}
        elif package == "aws":
            answer = {"arn": f"arn:aws:{module.split('/')[0]}:::{name}", "name": name}
        else:
            answer = {}
        return {**answer, **mock_outputs(type_, name)}


def mock_outputs(type_: str, name: str) -> dict[str, Any]:
    """Outputs of the types whose outputs the program reads."""
    # Of the name, so that the same resource of two programs has the same address.
    number = zlib.crc32(f"{type_}/{name}".encode())
    ip = f"198.18.{number >> 8 & 255}.{number & 255}"
    key = f"https://vault.test/keys/{name}"
    tls = ("certPem", "privateKeyPem", "certRequestPem", "publicKeyPem")
    address = {"loadBalancer": {"ingress": [{"ip": ip}]}}
    outputs: dict[str, dict[str, Any]] = {
        "aws:ec2/eip:Eip": {"publicIp": ip, "allocationId": f"eipalloc-{name}"},
        "aws:ec2/launchTemplate:LaunchTemplate": {"latestVersion": 1},
        "aws:eks/cluster:Cluster": {
            "endpoint": f"https://{name}.eks.test",
            "certificateAuthority": {"data": "Q0E="},
            "vpcConfig": {"clusterSecurityGroupId": f"sg-{name}"},
        },
        "aws:route53/zone:Zone": {"zoneId": f"Z{name}", "nameServers": ["ns1.test"]},
        "azure-native:network:PublicIPAddress": {"ipAddress": ip},
        "azure-native:keyvault:Key": {"keyUri": key, "keyUriWithVersion": f"{key}/1"},
        "azure-native:containerservice:ManagedCluster": {
            "fqdn": f"{name}.aks.test",
            "privateFqdn": f"{name}.private.test",
            "oidcIssuerProfile": {"enabled": True, "issuerURL": f"https://{name}.issuer.test/"},
        },
        "azure-native:managedidentity:UserAssignedIdentity": {
            "principalId": f"{name}-principal",
            "clientId": f"{name}-client",
        },
        "azure-native:dns:Zone": {"nameServers": ["ns1.test"]},
        "gcp:compute/address:Address": {
            "address": ip,
            "selfLink": f"link-{name}",
            "name": f"{name}-name",
        },
        "gcp:compute/subnetwork:Subnetwork": {"name": f"{name}-subnet"},
        "gcp:compute/routerNat:RouterNat": {"name": f"{name}-nat"},
        "gcp:serviceaccount/account:Account": {"email": f"{name}@test.iam.gserviceaccount.com"},
        "gcp:container/cluster:Cluster": {
            "endpoint": "198.18.0.1",
            "masterAuth": {"clusterCaCertificate": "Q0E="},
        },
        "gcp:dns/managedZone:ManagedZone": {"nameServers": ["ns1.test"], "name": name},
        "kubernetes:core/v1:Service": {"status": address},
        "random:index/randomString:RandomString": {"result": f"{number % 36**6:06x}"[-6:]},
        "random:index/randomPassword:RandomPassword": {"result": f"{PASSWORD}{name}"},
    }
    if type_.startswith("tls:"):
        private = f"{PRIVATE_KEY} of {name}"
        return {
            **{output: f"{output} of {name}" for output in tls},
            "privateKeyPem": private,
            "privateKeyPemPkcs8": private,
        }
    return outputs.get(type_, {})


def record(program, *, preview=False, lookup=None):
    """Runs `program` and gives what it registered. `lookup` answers calls for existing resources."""
    monitor = Monitor(preview=preview, lookup=lookup)
    mocks.set_mocks(monitor.mocks, project=PROJECT, stack=STACK, preview=preview, monitor=monitor)

    @mocks.test
    def run() -> None:
        program()

    try:
        run()
    finally:
        # The mocks keep their root, and it would keep every resource of every test.
        pulumi.runtime.get_root_resource()._childResources.clear()
    return monitor.recording


def parse_json_document(text: object) -> Any:
    assert isinstance(text, str), text
    return json.loads(text)


def secret_content(secret: Recorded) -> dict[str, str]:
    """What a Kubernetes Secret holds, as text."""
    plain = secret.inputs.get("stringData", {})
    encoded = secret.inputs.get("data", {})
    return {**plain, **{key: base64.b64decode(value).decode() for key, value in encoded.items()}}


def _identities_as_mapping(state: Any) -> Any:
    """Azure is given a list of identities and answers with a mapping."""
    if isinstance(state, dict):
        return {
            key: {item: {} for item in value}
            if key == "userAssignedIdentities" and isinstance(value, list)
            else _identities_as_mapping(value)
            for key, value in state.items()
        }
    return [_identities_as_mapping(item) for item in state] if isinstance(state, list) else state


def _to_wire_format(value: Any) -> Any:
    """As Pulumi's protocol has it; secrets are in that form already."""
    if isinstance(value, pulumi.output.Unknown):
        return rpc.UNKNOWN
    if isinstance(value, dict):
        return {key: _to_wire_format(item) for key, item in value.items()}
    return [_to_wire_format(item) for item in value] if isinstance(value, list) else value


def _unwrap_secrets(value: Any, hidden: str | None = None) -> Any:
    """Secrets laid bare, or with something in their place."""
    if isinstance(value, pulumi.output.Unknown):
        return UNKNOWN
    if rpc.is_rpc_secret(value):
        return hidden or _unwrap_secrets(rpc.unwrap_rpc_secret(value))
    if isinstance(value, dict):
        return {key: _unwrap_secrets(item, hidden) for key, item in value.items()}
    return [_unwrap_secrets(item, hidden) for item in value] if isinstance(value, list) else value
