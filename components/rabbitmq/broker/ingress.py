"""`warren:broker:ManagementIngress`: an Ingress for RabbitMQ's management UI.

Not for AMQPS, since ingress controllers speak HTTP. The controller terminates TLS and opens another TLS
connection to the brokers, whose certificate it verifies with the stack's CA if that is given.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_kubernetes import meta, networking

from warren.components.rabbitmq.broker.names import MANAGEMENT_PORT, BrokerNames
from warren.components.settings.models.region import ManagementIngress as Settings
from warren.components.shared.inputs import as_input, as_input_list, as_input_map, format_input
from warren.components.shared.pending import Pending

_NGINX = "nginx.ingress.kubernetes.io"


@dataclass(frozen=True)
class ManagementIngressArgs:
    """Arguments of the Ingress.

    Attributes:
        certificate_authority: the Secret (`namespace/name`) whose `ca.crt` signed the brokers'
            certificate; None disables verification.
    """

    names: BrokerNames
    labels: Mapping[str, str]
    settings: Settings
    certificate_authority: str | None = None


class ManagementIngress(pulumi.ComponentResource):
    """The Ingress of the management UI."""

    url: pulumi.Input[str]

    def __init__(
        self, name: str, args: ManagementIngressArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:broker:ManagementIngress", name, None, opts)
        settings, names = args.settings, args.names
        host = as_input(settings.host)
        networking.v1.Ingress(
            name,
            metadata=meta.v1.ObjectMetaArgs(
                name=f"{names.name}-management",
                namespace=names.namespace,
                labels=dict(args.labels),
                annotations={
                    **build_nginx_annotations(args),
                    **_name_enforcer(settings),
                    **as_input_map(settings.annotations),
                },
            ),
            spec=networking.v1.IngressSpecArgs(
                ingress_class_name=settings.ingress_class,
                tls=[
                    networking.v1.IngressTLSArgs(
                        hosts=[host], secret_name=as_input(settings.tls_secret)
                    )
                ],
                rules=[
                    networking.v1.IngressRuleArgs(
                        host=host,
                        http=networking.v1.HTTPIngressRuleValueArgs(
                            paths=[
                                networking.v1.HTTPIngressPathArgs(
                                    path="/",
                                    path_type="Prefix",
                                    backend=networking.v1.IngressBackendArgs(
                                        service=networking.v1.IngressServiceBackendArgs(
                                            name=names.client_service,
                                            port=networking.v1.ServiceBackendPortArgs(
                                                number=MANAGEMENT_PORT
                                            ),
                                        )
                                    ),
                                )
                            ]
                        ),
                    )
                ],
            ),
            opts=pulumi.ResourceOptions(parent=self),
        )
        self.url = format_input("https://{}/", host)
        self.register_outputs({"url": self.url})


def build_nginx_annotations(args: ManagementIngressArgs) -> dict[str, pulumi.Input[str]]:
    """Returns the annotations for ingress-nginx: TLS to the brokers, and the allowed source ranges."""
    service = f"{args.names.client_service}.{args.names.namespace}.svc"
    sources = args.settings.allowed_sources
    allowed = (
        pulumi.Output.from_input(as_input_list(sources)).apply(
            lambda known: ",".join(map(str, known))
        )
        if any(isinstance(item, Pending) for item in sources)
        else ",".join(sources)
    )
    result: dict[str, pulumi.Input[str]] = {
        f"{_NGINX}/backend-protocol": "HTTPS",
        f"{_NGINX}/force-ssl-redirect": "true",
        f"{_NGINX}/whitelist-source-range": allowed,
        f"{_NGINX}/proxy-ssl-name": service,
        f"{_NGINX}/proxy-ssl-server-name": "on",
    }
    if args.certificate_authority is not None:
        result[f"{_NGINX}/proxy-ssl-secret"] = args.certificate_authority
        result[f"{_NGINX}/proxy-ssl-verify"] = "on"
    return result


def _name_enforcer(settings: Settings) -> dict[str, str]:
    """Returns the annotation that tells the policies what enforces the ranges, unless the class does."""
    is_evident = settings.enforcer == "ingress-nginx" and "nginx" in settings.ingress_class
    if settings.enforcer is None or is_evident:
        return {}
    return {"warren.dev/sources-enforced-by": settings.enforcer}
