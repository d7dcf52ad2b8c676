"""The Secrets that the brokers' pods mount: Erlang cookie, boot files, certificates."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

import pulumi
import pulumi_random as random
from pulumi_kubernetes import core, meta

from warren.components.hold.certificates import renew_files
from warren.components.hold.outage import get_outage
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.broker import configuration
from warren.components.rabbitmq.broker.names import (
    BrokerNames,
    external_ca_file,
    external_client_file,
)
from warren.components.rabbitmq.certificates import Certificate
from warren.components.shared.kubernetes import encode_secret_data
from warren.components.state.resources import BROKERS, SECRET, ResourceKey

Files = Mapping[str, pulumi.Input[str]]


@dataclass(frozen=True)
class SecretsArgs:
    """Arguments of the Secrets.

    Attributes:
        metadata: returns an object's metadata, given its name.
        boot_definitions: RabbitMQ definitions (JSON) that a new cluster imports; secret.
        logins: secrets of `broker.authentication`, by their keys in rabbitmq.conf.
        authority: certificate (PEM) of the stack's CA.
        certificate: the server certificate.
        distribution: files for inter-node TLS.
        distribution_certificate: the certificate among those files.
        links: certificates of the links that this region runs, by link name.
        external_cas: CA certificates (PEM) of external clusters, by their names.
        external_certificates: client certificates with their keys (PEM), by external cluster.
        cookie_generation: raising it creates a new Erlang cookie.
    """

    names: BrokerNames
    metadata: Callable[[str], meta.v1.ObjectMetaArgs]
    boot_definitions: pulumi.Input[str]
    logins: Files
    authority: pulumi.Input[str]
    certificate: Certificate
    distribution: Files
    distribution_certificate: Certificate
    links: Mapping[str, Certificate]
    external_cas: Files
    external_certificates: Files
    cookie_generation: int = 1


def create_broker_secrets(
    name: str, args: SecretsArgs, parent: pulumi.Resource
) -> list[core.v1.Secret]:
    """Creates the Secrets that the brokers' pods mount. That of the links comes first."""
    base = args.names.name
    child = pulumi.ResourceOptions(parent=parent)
    keepers = {"generation": str(args.cookie_generation)} if args.cookie_generation > 1 else None
    cookie = random.RandomPassword(
        f"{name}-cookie", length=64, special=False, keepers=keepers, opts=child
    )
    link_files: dict[str, pulumi.Input[str]] = {"ca.crt": args.authority}
    for link, certificate in args.links.items():
        link_files[f"{link}.crt"] = certificate.certificate
        link_files[f"{link}.key"] = certificate.private_key
    link_files |= {external_ca_file(cluster): ca for cluster, ca in args.external_cas.items()}
    for cluster, pem in args.external_certificates.items():
        link_files[external_client_file(cluster)] = pulumi.Output.secret(pem)
    boot: dict[str, pulumi.Input[str]] = {"definitions.json": args.boot_definitions}
    if args.logins:
        boot["secret.conf"] = build_secret_conf(args.logins)
    server: Files = {
        "ca.crt": args.authority,
        "tls.crt": args.certificate.certificate,
        "tls.key": args.certificate.private_key,
    }

    def create_secret(
        suffix: str, files: Files, certificates: Mapping[str, Certificate]
    ) -> core.v1.Secret:
        renewed = renew_files(_locate_secret(name, suffix), files, certificates)
        return core.v1.Secret(
            f"{name}-{suffix}",
            metadata=args.metadata(f"{base}-{suffix}"),
            type="kubernetes.io/tls" if "tls.crt" in files else "Opaque",
            string_data=renewed or dict(files),
            opts=add_purpose(child, Purpose.NEEDED) if renewed else child,
        )

    renewed = renew_files(_locate_secret(name, "links"), link_files, args.links)
    links = core.v1.Secret(
        f"{name}-links",
        metadata=args.metadata(f"{base}-links"),
        type="Opaque",
        data=encode_secret_data((get_outage().holds_definitions and renewed) or link_files),
        opts=add_purpose(
            child, Purpose.DEFINITIONS | (Purpose.NEEDED if renewed else Purpose.NONE)
        ),
    )
    return [
        links,
        create_secret("cookie", {".erlang.cookie": cookie.result}, {}),
        create_secret("boot", boot, {}),
        create_secret("tls", server, {"tls": args.certificate}),
        create_secret("distribution", args.distribution, {"tls": args.distribution_certificate}),
    ]


def _locate_secret(name: str, suffix: str) -> ResourceKey:
    return ResourceKey((BROKERS, SECRET), f"{name}-{suffix}")


def build_secret_conf(logins: Files) -> pulumi.Output[str]:
    """Returns the file with keys of rabbitmq.conf that hold a secret."""
    return pulumi.Output.secret(pulumi.Output.all(**logins).apply(configuration.render_secret_conf))
