"""A Secret for each user, in the format of the Service Binding specification (servicebinding.io).

Its well-known entries are `type`, `provider`, `host`, `port`, `username`, `password` and `uri`; Spring Cloud
Bindings also reads `virtual-host`. The CA is in `ca.crt`, since `certificates` is for client certificates.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.broker.names import AMQPS_PORT
from warren.components.settings.models.topology.users import ADMIN, object_name, user_secret_name
from warren.components.shared.client_settings import (
    CLIENT_KEY,
    PUBLIC_CA,
    ClientOutputs,
    Endpoint,
    build_amqp_uri,
    build_client_document,
)

TYPE = "servicebinding.io/rabbitmq"
"""Type of a Secret with a user's credentials, as in the specification."""


@dataclass(frozen=True)
class UserSecretsArgs:
    """Arguments of the Secrets.

    Attributes:
        host: the brokers' in-cluster host name, which the server certificate contains.
        heartbeat: the brokers' heartbeat timeout in seconds.
        passwords: the users' passwords, by user; secret.
        certificate_authority: the stack's CA certificate (PEM).
        applications: vhosts that each application's user has permissions in; without operators' users.
        client: connection settings for clients.
        hashed: other users, whose password is not known.
        global_ca: CA certificates (PEM) of `broker.certificate`, or None.
    """

    namespace: str
    labels: Mapping[str, str]
    host: str
    heartbeat: int
    passwords: Mapping[str, pulumi.Output[str]]
    certificate_authority: pulumi.Output[str]
    vhosts: tuple[str, ...]
    applications: Mapping[str, Sequence[str]]
    client: pulumi.Output[ClientOutputs[str]]
    hashed: Sequence[str] = ()
    global_ca: str | None = None


def hold_brokers_settings(
    args: UserSecretsArgs, held: ClientOutputs[str] | None, region: str
) -> UserSecretsArgs:
    """Returns the arguments with the heartbeat and the CA of the running brokers.

    Args:
        held: the deployed settings for clients; None outside a failover.
    """
    if held is None or region not in held.regions:
        return args
    global_ca = None if held.global_ca == PUBLIC_CA else held.global_ca
    return replace(args, heartbeat=held.regions[region].heartbeat, global_ca=global_ca)


def build_secret_entries(args: UserSecretsArgs) -> dict[str, dict[str, pulumi.Input[str]]]:
    """Returns the content of each user's Secret, by user. Entries with the password are secret. If it is
    not known, they are left out, and the settings for clients have none.
    """
    return {
        user: {
            "type": "rabbitmq",
            "provider": "warren",
            "host": args.host,
            "port": str(AMQPS_PORT),
            "username": user,
            **({} if password is None else {"password": password}),
            "ca.crt": args.certificate_authority,
            "virtual-hosts": json.dumps(list(args.applications.get(user, args.vhosts))),
            **_build_application_entries(user, password, args),
        }
        for user, password in {**args.passwords, **dict.fromkeys(args.hashed)}.items()
    }


def create_user_secrets(
    name: str,
    args: UserSecretsArgs,
    contents: Mapping[str, Mapping[str, pulumi.Input[str]]],
    opts: pulumi.ResourceOptions,
) -> dict[str, core.v1.Secret]:
    """Creates a Secret for each user, and returns them by user.

    Args:
        name: the region's name, as the prefix of resource names.
        contents: the result of `build_secret_entries`.
    """
    return {
        user: core.v1.Secret(
            f"{name}-user-{object_name(user)}",
            metadata=meta.v1.ObjectMetaArgs(
                name=user_secret_name(user), namespace=args.namespace, labels=dict(args.labels)
            ),
            type=TYPE,
            string_data=dict(content),
            opts=add_purpose(opts, _choose_purpose(user, args)),
        )
        for user, content in contents.items()
    }


def _choose_purpose(user: str, args: UserSecretsArgs) -> Purpose:
    """An application's Secret has the primary's address. The topology Job logs in by admin's."""
    if user in args.applications:
        return Purpose.FOLLOWS_ROLES | Purpose.DEFINITIONS
    return Purpose.NONE if user == ADMIN else Purpose.DEFINITIONS


def _build_application_entries(
    user: str, password: pulumi.Output[str] | None, args: UserSecretsArgs
) -> dict[str, pulumi.Input[str]]:
    """Returns the additional entries for an application's user; operators' users do not use AMQP."""
    if user not in args.applications:
        return {}
    inside = Endpoint(args.host, AMQPS_PORT, args.host, args.heartbeat)
    vhost = next(iter(args.applications[user]), None)

    def build_document(values: list[Any]) -> dict[str, Any]:
        client, known, ca = values
        return build_client_document(client, user, known, ca)

    client_document = pulumi.Output.all(args.client, password, args.certificate_authority).apply(
        build_document
    )
    settings: dict[str, pulumi.Input[str]] = {
        **({} if vhost is None else {"virtual-host": vhost}),
        CLIENT_KEY: client_document.apply(lambda resolved: json.dumps(resolved, indent=1)),
    }
    if args.global_ca is not None:
        # One file verifies both `uri` and `global-uri`.
        settings["ca.crt"] = pulumi.Output.concat(args.certificate_authority, args.global_ca)
    if password is None:
        return settings
    return {
        "uri": password.apply(lambda known: build_amqp_uri(inside, user, known, vhost)),
        "global-uri": client_document.apply(lambda resolved: resolved["uri"]),
        **settings,
    }
