"""The AWS provider of a component, and how a kubeconfig signs in like it."""

from __future__ import annotations

import json
import re
from typing import Any

import pulumi
from pulumi_aws import Provider, get_caller_identity_output

from warren.components.clouds.clusters.given_provider import (
    ProviderSettings,
    build_pinned_options,
    read_provider_settings,
    warn_of_other_login,
)
from warren.components.clouds.clusters.lookups import Ask, ask_cloud
from warren.components.shared.context import Context
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
)
from warren.components.shared.providers import find_given_provider

PACKAGE = "aws"


def choose_provider(
    component: pulumi.ComponentResource,
    context: Context,
    account: str,
    region: str,
    *,
    is_global: bool = False,
) -> tuple[pulumi.ResourceOptions, pulumi.ProviderResource | None]:
    """Returns the options of a component's children, and the caller's provider.

    If the caller has given none, the children get a new provider.

    Args:
        is_global: whether the component belongs to no region of the stack, like a DNS zone.
    """
    name = component.pulumi_resource_name
    given = find_given_provider(component, PACKAGE, context)
    if given or not context.has_own_providers:
        # The caller's provider may serve several regions, and sign in at the lost one.
        return use_callers_provider(component, account, region, lost=bool(context.lost)), given
    # Each of these three checks calls STS in `region` when the provider starts, and is fatal.
    is_lost = context.may_be_lost(name, is_global=is_global)
    own = Provider(
        name,
        region=region,
        allowed_account_ids=None if is_lost else [as_input(account)],
        skip_credentials_validation=is_lost or None,
        skip_requesting_account_id=is_lost or None,
        opts=pulumi.ResourceOptions(parent=component),
    )
    return pulumi.ResourceOptions(parent=component, providers={PACKAGE: own}), None


def use_callers_provider(
    component: pulumi.ComponentResource,
    account: str,
    region: str,
    *,
    lost: bool = False,
    ask: Ask = ask_cloud,
) -> pulumi.ResourceOptions:
    """Returns options that put children into `region`, and fail if the provider has another account.

    Args:
        lost: whether a region is unavailable. A lookup would fail the whole `up`, so there is none.
    """

    def require_account(signed_in: str | None, wanted: str) -> None:
        if signed_in and signed_in != wanted:
            raise pulumi.RunError(
                f"{component.pulumi_resource_name}: the AWS provider is signed in to account {signed_in}, "
                f"but `account` is {wanted}. Pass a provider of that account, or correct `account`."
            )

    check = None
    if not lost:
        opts = pulumi.InvokeOutputOptions(parent=component)
        caller = ask("login", lambda: get_caller_identity_output(opts=opts).account_id)
        check = pulumi.Output.from_input(apply_inputs(require_account, caller, account))
    return build_pinned_options(component, PACKAGE, {"region": region}, check)


def warn_of_sign_in(title: str, given: pulumi.ProviderResource | None) -> None:
    """Warns of a provider that calls STS when it starts; None stands for the default provider."""
    keys = ("skipCredentialsValidation", "skipRequestingAccountId")
    remedy = (
        "Give it skip_credentials_validation=True and skip_requesting_account_id=True"
        if given
        else f"Set aws:{keys[0]} and aws:{keys[1]} to true in the stack's config"
    )

    def warn(settings: ProviderSettings) -> None:
        if settings and any(str(settings.get(key)).lower() != "true" for key in keys):
            pulumi.log.warn(
                f"The provider of {title} signs in at AWS when it starts, so no update could fail over while "
                f"its region is lost. {remedy}; warren checks the account itself"
            )

    default = {key: pulumi.Config(PACKAGE).get(key) for key in keys}
    pulumi.Output.from_input(read_provider_settings(given) if given else default).apply(warn)


def build_login(
    cluster: pulumi.Resource, provider: ProviderSettings
) -> tuple[list[str], dict[str, str]]:
    """Returns the arguments and the environment with which `aws eks get-token` signs in like a provider.

    It warns of a way to sign in that the command does not have, or that needs a secret.
    """
    roles = _parse_setting(provider, "assumeRoles") or []
    web = _parse_setting(provider, "assumeRoleWithWebIdentity") or {}
    token_file = web.get("webIdentityTokenFile")
    variables = {
        "AWS_CONFIG_FILE": (_parse_setting(provider, "sharedConfigFiles") or [None])[-1],
        "AWS_SHARED_CREDENTIALS_FILE": (
            _parse_setting(provider, "sharedCredentialsFiles") or [None]
        )[-1],
        "AWS_ROLE_ARN": token_file and web.get("roleArn"),
        "AWS_WEB_IDENTITY_TOKEN_FILE": token_file,
    }
    problems = {
        "a chain of roles": len(roles) > 1,
        "an external ID": any(role.get("externalId") for role in roles),
        "an access key": provider.get("accessKey"),
        "a web identity token": web.get("webIdentityToken"),
    }
    if found := [problem for problem, is_there in problems.items() if is_there]:
        remedy = (
            "Describe the login in a profile of the AWS CLI, and give the provider that `profile`."
        )
        warn_of_other_login(cluster, " and ".join(found), remedy)
    role_arn = roles[-1].get("roleArn") if roles else None
    # As an argument, a profile also wins over keys in the environment, as it does in the provider.
    profile = provider.get("profile")
    arguments = [
        *(("--role-arn", role_arn) if role_arn else ()),
        *(("--profile", profile) if profile else ()),
    ]
    return arguments, {name: value for name, value in variables.items() if value}


def _parse_setting(provider: ProviderSettings, key: str) -> Any:
    value = provider.get(key)
    return json.loads(value, object_hook=_respell_keys) if isinstance(value, str) else value


def _respell_keys(block: dict[str, Any]) -> dict[str, Any]:
    """Returns a block with the schema's keys: the SDK passes those of a dict on as they were written."""
    return {
        re.sub("_(.)", lambda match: match[1].upper(), key): value for key, value in block.items()
    }
