"""A workload's NetworkPolicy.

Policies are additive: the namespace denies all traffic by default, and each workload has its own policy.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_kubernetes import meta, networking

from warren.components.shared.kubernetes.network_rules import Egress, Ingress


@dataclass(frozen=True)
class NetworkPolicyArgs:
    """Arguments of a policy.

    Attributes:
        pods: selects the pods; an empty selector selects all pods of the namespace.
        ingress: allowed incoming connections; an empty list denies all, None sets no policy.
        egress: allowed outgoing connections; an empty list denies all, None sets no policy.
    """

    name: str
    namespace: str
    labels: Mapping[str, str]
    pods: meta.v1.LabelSelectorArgs
    ingress: Sequence[Ingress] | None = None
    egress: Sequence[pulumi.Input[Egress]] | None = None


def create_network_policy(
    name: str, args: NetworkPolicyArgs, opts: pulumi.ResourceOptions
) -> networking.v1.NetworkPolicy:
    types = {"Ingress": args.ingress, "Egress": args.egress}
    return networking.v1.NetworkPolicy(
        name,
        metadata=meta.v1.ObjectMetaArgs(
            name=args.name, namespace=args.namespace, labels=dict(args.labels)
        ),
        spec=networking.v1.NetworkPolicySpecArgs(
            pod_selector=args.pods,
            policy_types=[kind for kind, rules in types.items() if rules is not None],
            ingress=list(args.ingress or ()) or None,
            egress=list(args.egress or ()) or None,
        ),
        opts=opts,
    )
