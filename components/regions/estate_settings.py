"""The arguments of `Estate`, from keywords or from a stack file."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, cast

import pulumi

from warren.components.clouds.existing.given import name_missing_context
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.certificates.authority import validate_authority
from warren.components.regions.deployed_series import read_deployed_series
from warren.components.regions.running_context import build_context
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.keywords.validation import find_missing_secrets
from warren.components.settings.models.arguments import EstateArguments
from warren.components.settings.rules.warnings import list_warnings
from warren.components.settings.running import warn_of_default_tags
from warren.components.settings.series import keep_stack_series
from warren.components.settings.validation.model import Finding
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.shared.context import Context
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.identity import find_first_name
from warren.components.state.resources import ESTATE
from warren.components.types import Input

STACK_FILE_NAME = "estate"
"""The name of the estate that a stack file makes."""

NAMING = "naming"
"""The key of the DNS zone's provider among those of regions."""

_MAPS_OF_SECRETS = (
    "passwords",
    "receivers",
    "logins",
    "external_passwords",
    "external_certificates",
)
_OBJECTS = (*_MAPS_OF_SECRETS, "backup_password", "authority", "providers")
"""The arguments that are not keys of a stack file."""

Secrets = Mapping[str, Input[str]]
Providers = Mapping[str, pulumi.ProviderResource]


@dataclass(frozen=True)
class EstateArgs:
    """Arguments of all regions of a stack.

    Attributes:
        passwords: the passwords of users with `password: given`, by name; secret.
        receivers: secrets of alert receivers, by their names.
        logins: secrets of `broker.authentication`, by their keys in rabbitmq.conf.
        external_passwords: the passwords for the clusters of `settings.external`, by cluster.
        backup_password: the password that encrypts the backups.
        authority: the CA of all regions; None for a new one.
        providers: the caller's provider of each region, and of `NAMING`.
        external_certificates: client certificates with their keys (PEM), by external cluster.
    """

    context: Context
    settings: Settings
    passwords: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)
    receivers: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)
    logins: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)
    external_passwords: Mapping[str, pulumi.Output[str]] = field(
        default_factory=dict[str, pulumi.Output[str]]
    )
    backup_password: pulumi.Output[str] | None = None
    authority: CertificateAuthority | None = None
    providers: Providers = field(default_factory=dict[str, pulumi.ProviderResource])
    external_certificates: Mapping[str, pulumi.Output[str]] = field(
        default_factory=dict[str, pulumi.Output[str]]
    )


def parse_estate_arguments(
    name: str,
    arguments: Mapping[str, Any],
    opts: pulumi.ResourceOptions | None,
    first_name: str | None = None,
) -> EstateArgs:
    """Validates all keyword arguments of `Estate`, and logs warnings about valid ones.

    Args:
        first_name: the name that a renamed estate was first deployed under.

    Raises:
        ArgumentError: with each wrong argument and what to write instead.
    """
    objects = {key: arguments.get(key) for key in _OBJECTS}
    arguments = {key: value for key, value in arguments.items() if key not in _OBJECTS}
    providers: Providers = objects["providers"] or {}
    prefixed = arguments.get("prefixed")
    first = first_name or name
    prefix = f"{first}-" if (first != STACK_FILE_NAME if prefixed is None else prefixed) else ""
    places = {key: (key,) for key in Settings.model_fields}
    parser = StackArguments("Estate", name, EstateArguments, places, prefix=prefix)
    unnamed = _list_regions_without_context(arguments.get("regions"))
    inherited = find_provider_in_options(opts, "kubernetes")
    rest = [region for region in unnamed if region not in providers]
    if inherited is not None and len(rest) == 1:
        providers = {**providers, rest[0]: inherited}
        rest = []
    parser.refuse(
        (
            ("regions", region),
            f'has no cluster of its own; pass providers={{"{region}": a Kubernetes provider}}, or write '
            "its context",
        )
        for region in rest
    )
    if unnamed:
        regions = dict(arguments["regions"])
        regions |= {key: {**regions[key], "context": name_missing_context(key)} for key in unnamed}
        arguments = {**arguments, "regions": regions}

    def read_series(region: str) -> str | None:
        deployed_prefix = prefix and f"{first_name or find_first_name(ESTATE, name, opts)}-"
        return read_deployed_series(f"{deployed_prefix}{region}")

    settings = parser.parse(keep_stack_series(arguments, read_series))
    secrets = {key: _make_secret(objects[key]) for key in _MAPS_OF_SECRETS}
    backup = objects["backup_password"]
    if settings.backup is not None and backup == "":
        parser.refuse([("backup_password", "is empty, which restic refuses; pass the password")])
    args = EstateArgs(
        build_context(settings, prefix),
        settings,
        **secrets,
        backup_password=None if backup is None else pulumi.Output.secret(backup),
        authority=objects["authority"],
        providers=providers,
    )
    parser.refuse([*_validate_providers(settings, providers), *_validate_objects(args)])
    for text in (*list_warnings(settings), *_list_unused_secrets(args)):
        pulumi.log.warn(f"Estate({name!r}): {text}")
    warn_of_default_tags(settings)
    return args


def _list_regions_without_context(regions: object) -> list[str]:
    given = cast("Mapping[str, Any]", regions if isinstance(regions, Mapping) else {})
    return [
        name
        for name, region in given.items()
        if isinstance(region, Mapping)
        and region.get("cloud") == "existing"
        and "context" not in region
    ]


def _validate_providers(settings: Settings, providers: Providers) -> Iterator[Finding]:
    clouds = {name: region.cloud for name, region in settings.regions.items()}
    clouds |= {NAMING: settings.naming.cloud} if settings.naming else {}
    clusters: dict[pulumi.ProviderResource, str] = {}
    for key, provider in providers.items():
        loc = ("providers", key)
        if key not in clouds:
            yield loc, describe_undeclared("region", key, clouds)
            continue
        package = "kubernetes" if clouds[key] == "existing" else clouds[key]
        # Azure's package is azure-native.
        if not getattr(provider, "package", "").startswith(package):
            yield loc, f"should be a provider of {package}, since its cloud is {clouds[key]}"
        elif package == "kubernetes" and clusters.setdefault(provider, key) != key:
            yield (
                loc,
                f"is also the provider of '{clusters[provider]}'; each region needs its own cluster",
            )


def _list_needed_secrets(settings: Settings) -> dict[str, dict[str, str]]:
    """Returns why each secret is needed, by argument and name."""
    return {
        "passwords": {
            name: f"topology.users.{name}.password is '{user.password}'"
            for name, user in settings.topology.users.items()
            if user.needs_secret
        },
        "receivers": dict.fromkeys(settings.monitoring.secrets, "this receiver needs a secret"),
        "logins": dict.fromkeys(settings.login_secrets, "broker.authentication.secrets lists it"),
        "external_passwords": {
            name: "this cluster needs a password"
            for name, cluster in settings.external.items()
            if cluster.user is not None
        },
        "external_certificates": {
            name: "this cluster needs a client certificate with its key"
            for name, cluster in settings.external.items()
            if cluster.client_certificate
        },
    }


def _validate_objects(args: EstateArgs) -> Iterator[Finding]:
    for argument, needed in _list_needed_secrets(args.settings).items():
        yield from find_missing_secrets(argument, getattr(args, argument), needed)
    if args.settings.backup is not None and args.backup_password is None:
        yield "backup_password", "missing; backups need a password that outlives the stack's state"
    yield from validate_authority(args.authority)


def _list_unused_secrets(args: EstateArgs) -> Iterator[str]:
    for argument, needed in _list_needed_secrets(args.settings).items():
        for name in sorted(getattr(args, argument).keys() - needed.keys()):
            advice = "write password: given for that user, or " if argument == "passwords" else ""
            yield f"{argument}.{name}: no setting needs it, so it has no effect; {advice}remove it"


def _make_secret(secrets: Secrets | None) -> dict[str, pulumi.Output[str]]:
    return {name: pulumi.Output.secret(value) for name, value in (secrets or {}).items()}
