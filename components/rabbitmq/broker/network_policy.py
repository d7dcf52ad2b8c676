"""`warren:broker:NetworkPolicies`: NetworkPolicies for connections from and to the brokers.

All traffic in the namespace is denied by default; in an existing namespace, that of warren's pods. Workloads
other than the brokers have their own policies (`components/shared/kubernetes/network_policy.py`).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_kubernetes import meta

from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.broker import names
from warren.components.settings.models.external import External
from warren.components.shared.kubernetes import NetworkPolicyArgs, create_network_policy
from warren.components.shared.kubernetes.network_rules import (
    CLIENT_NAMESPACE,
    EVERYWHERE,
    METADATA_SERVICE,
    METRICS_NAMESPACE,
    Egress,
    Ingress,
    Peer,
    allow_dns,
    allow_from,
    allow_kubernetes_api,
    allow_to,
    allow_to_namespace,
    select_ip_blocks,
    select_namespace,
    select_namespaces,
    select_pods,
    select_ports,
)
from warren.components.shared.kubernetes.workload import COMPONENT, INSTANCE, PART_OF

_METRICS_PORTS = (names.METRICS_PORT, names.AGENT_PORT)
_SERVICE_PORTS = (names.AMQPS_PORT, names.MANAGEMENT_PORT, *_METRICS_PORTS)
_SOLVER_LABELS, _SOLVER_PORT = {"acme.cert-manager.io/http01-solver": "true"}, 8089
"""The pod that cert-manager starts beside an Ingress for an HTTP-01 challenge (pkg/issuer/acme/http)."""


@dataclass(frozen=True)
class NetworkPoliciesArgs:
    """Arguments of the policies.

    Attributes:
        labels: the labels of the policies; `part-of` selects warren's other pods in the namespace.
        allowed_sources: address ranges of clients and other regions, for AMQPS.
        pods: ranges of the cluster's own pods, excluded from the allowed sources.
        upstreams: address ranges of linked regions, in either direction: reserved or configured addresses,
            and 0.0.0.0/0 if a region's address is unknown or a host name. Empty without links. Links verify
            the other region by its certificate.
        upstream_ports: AMQPS ports of the other regions.
        ingress_namespace: namespace of the ingress controller for the management UI, or None.
        has_acme_solver: whether cert-manager issues the certificate of the management UI.
        management_for_clients: whether clients' namespaces may connect to the management API.
        kubernetes_api: whether peer discovery uses it (before RabbitMQ 4.1).
        fenced: whether clients may also connect to the page /primary.
        protocols: ports of protocols other than AMQP, for clients.
        logins: address ranges and ports of servers that brokers ask about logins, or None.
        external: clusters outside the stack that brokers connect to.
        resolvers: address ranges of further DNS servers.
        owns_namespace: whether the namespace is warren's own; otherwise other pods there keep their traffic.
    """

    namespace: str
    labels: Mapping[str, str]
    allowed_sources: Sequence[pulumi.Input[str]]
    pods: Sequence[str] = ()
    upstreams: Sequence[pulumi.Input[str]] = (EVERYWHERE,)
    upstream_ports: Sequence[pulumi.Input[int]] = (names.AMQPS_PORT,)
    ingress_namespace: str | None = None
    kubernetes_api: bool = False
    fenced: bool = False
    protocols: Sequence[int] = ()
    logins: tuple[Sequence[str], Sequence[int]] | None = None
    external: Sequence[External] = ()
    management_for_clients: bool = False
    resolvers: Sequence[str] = ()
    owns_namespace: bool = True
    has_acme_solver: bool = False

    @property
    def part_of_labels(self) -> dict[str, str]:
        """Returns the labels that all of warren's pods have."""
        # A team's other workloads may be part of the same project.
        keys = (PART_OF,) if self.owns_namespace else (PART_OF, INSTANCE)
        return {key: self.labels[key] for key in keys}

    @property
    def clients(self) -> list[Peer]:
        """Selects the clients inside the cluster. Who is given a namespace may be unable to label it."""
        label = {CLIENT_NAMESPACE: "true"}
        return [select_namespaces(label), *([] if self.owns_namespace else [select_pods(label)])]

    @property
    def primary_ports(self) -> Sequence[int]:
        """Returns the port of `/primary` if the region is fenced, and no port otherwise."""
        return (names.PRIMARY_PORT,) if self.fenced else ()


class NetworkPolicies(pulumi.ComponentResource):
    """The default-deny policy, and the policies of the brokers and of warren's other pods."""

    def __init__(
        self, name: str, args: NetworkPoliciesArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(
            "warren:broker:NetworkPolicies", name, None, add_purpose(opts, Purpose.DEFINITIONS)
        )
        for policy in (
            _build_default_deny_policy(args),
            _build_broker_policy(args),
            _build_tools_policy(args),
            *([_build_resolvers_policy(args)] if args.resolvers else []),
            *_build_solver_policies(args),
        ):
            suffix = policy.name.removeprefix("rabbitmq-")
            create_network_policy(f"{name}-{suffix}", policy, pulumi.ResourceOptions(parent=self))
        self.register_outputs({})


def _build_default_deny_policy(args: NetworkPoliciesArgs) -> NetworkPolicyArgs:
    """Denies all traffic of all pods in the namespace, or of warren's pods in an existing one."""
    return NetworkPolicyArgs(
        "rabbitmq-default-deny",
        args.namespace,
        args.labels,
        meta.v1.LabelSelectorArgs(
            match_labels=None if args.owns_namespace else args.part_of_labels
        ),
        ingress=[],
        egress=[],
    )


def _build_broker_policy(args: NetworkPoliciesArgs) -> NetworkPolicyArgs:
    """Returns the policy that allows the brokers' incoming and outgoing connections."""
    selector = names.BROKER.selector()
    brokers = select_pods(selector)
    # All ports between brokers: streams and CLI tools use ranges, and Cilium, which GKE's Dataplane V2
    # is built on, may ignore the end of a range (cilium#28684).
    ingress = [
        Ingress(from_=[brokers]),
        allow_from(
            [
                *select_ip_blocks(args.allowed_sources, without=args.pods),
                *args.clients,
            ],
            select_ports(names.AMQPS_PORT, *args.primary_ports, *args.protocols),
        ),
        allow_from(
            [select_pods(args.part_of_labels)], select_ports(*_SERVICE_PORTS, *args.primary_ports)
        ),
        allow_from([select_namespaces({METRICS_NAMESPACE: "true"})], select_ports(*_METRICS_PORTS)),
    ]
    if args.ingress_namespace is not None:
        ingress.append(
            allow_from(
                [select_namespace(args.ingress_namespace)], select_ports(names.MANAGEMENT_PORT)
            )
        )
    if args.management_for_clients:
        ingress.append(allow_from(args.clients, select_ports(names.MANAGEMENT_PORT)))
    egress = [Egress(to=[brokers]), allow_dns()]
    if args.upstreams:
        egress.append(
            allow_to(
                select_ip_blocks(args.upstreams, without=[METADATA_SERVICE]),
                select_ports(*args.upstream_ports),
            )
        )
    if args.logins is not None:
        servers, login_ports = args.logins
        egress.append(
            allow_to(
                select_ip_blocks(servers, without=[METADATA_SERVICE]), select_ports(*login_ports)
            )
        )
    egress += map(allow_to_external, args.external)
    egress += [allow_to_namespace(one.namespace) for one in args.external if one.namespace]
    if args.kubernetes_api:
        egress.append(allow_kubernetes_api())
    return NetworkPolicyArgs(
        "rabbitmq-brokers",
        args.namespace,
        args.labels,
        meta.v1.LabelSelectorArgs(match_labels=selector),
        ingress,
        egress,
    )


def _build_tools_policy(args: NetworkPoliciesArgs) -> NetworkPolicyArgs:
    """Returns the policy that lets warren's other pods, such as the topology Job, reach brokers and DNS."""
    return NetworkPolicyArgs(
        "rabbitmq-tools",
        args.namespace,
        args.labels,
        meta.v1.LabelSelectorArgs(
            match_labels=args.part_of_labels,
            match_expressions=[
                meta.v1.LabelSelectorRequirementArgs(
                    key=COMPONENT, operator="NotIn", values=[names.BROKER.component]
                )
            ],
        ),
        egress=[allow_to_brokers(extra_ports=args.primary_ports), allow_dns()],
    )


def _build_resolvers_policy(args: NetworkPoliciesArgs) -> NetworkPolicyArgs:
    """Returns the policy that lets all of warren's pods query `broker.resolvers`."""
    return NetworkPolicyArgs(
        "rabbitmq-resolvers",
        args.namespace,
        args.labels,
        meta.v1.LabelSelectorArgs(match_labels=args.part_of_labels),
        egress=[allow_dns(select_ip_blocks(args.resolvers))],
    )


def _build_solver_policies(args: NetworkPoliciesArgs) -> list[NetworkPolicyArgs]:
    """Lets the ingress controller reach cert-manager's solver. An existing namespace does not shut it out."""
    if not (args.has_acme_solver and args.owns_namespace and args.ingress_namespace):
        return []
    rule = allow_from([select_namespace(args.ingress_namespace)], select_ports(_SOLVER_PORT))
    solver = meta.v1.LabelSelectorArgs(match_labels=_SOLVER_LABELS)
    return [NetworkPolicyArgs("rabbitmq-acme-solver", args.namespace, args.labels, solver, [rule])]


def allow_to_external(cluster: External) -> Egress:
    """Allows connections to an external cluster's addresses. Its `namespace` needs a rule of its own."""
    peers = select_ip_blocks(cluster.egress_ranges, without=[METADATA_SERVICE])
    return allow_to(peers, select_ports(*cluster.ports))


def allow_to_brokers(in_namespace: str | None = None, extra_ports: Sequence[int] = ()) -> Egress:
    """Allows a workload to connect to the brokers: AMQPS, management, metrics.

    Args:
        in_namespace: the brokers' namespace, if the workload runs in another one.
    """
    brokers = select_pods(names.BROKER.selector(), namespace=in_namespace)
    return allow_to([brokers], select_ports(*_SERVICE_PORTS, *extra_ports))
