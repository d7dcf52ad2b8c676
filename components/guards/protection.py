"""Protects what holds messages from deletion, and lets ordinary updates go on."""

from __future__ import annotations

import pulumi

from warren.components.shared.engine_protocol import SAFEGUARD
from warren.components.state.claims import Claims
from warren.components.state.deployed import DeployedState
from warren.components.state.ownership import is_own_registration

_ADDITIONS = "vhosts-and-links"
_RENEWED = frozenset(
    {
        "kubernetes:batch/v1:Job",
        "kubernetes:core/v1:ConfigMap",
        "kubernetes:core/v1:ConfigMapPatch",
        "kubernetes:core/v1:Secret",
        "kubernetes:core/v1:SecretPatch",
        "tls:index/certRequest:CertRequest",
        "tls:index/locallySignedCert:LocallySignedCert",
    }
)
"""Types that an ordinary update replaces, and that the program can make again from protected resources."""


def allow_renewals(opts: pulumi.ResourceOptions | None) -> pulumi.ResourceOptions:
    """Returns a component's options, with which `protect` does not refuse each new queue or certificate."""
    return pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(transformations=[_unprotect]))


def _unprotect(
    args: pulumi.ResourceTransformationArgs,
) -> pulumi.ResourceTransformationResult | None:
    if args.type_ not in _RENEWED or not is_own_registration(args):
        return None
    return pulumi.ResourceTransformationResult(
        args.props, args.opts.merge(pulumi.ResourceOptions(protect=False))
    )


def safeguard_additions(state: DeployedState, claims: Claims) -> None:
    """Adds one safeguard for all vhosts and links, at the program's end.

    A program without clusters lacks this safeguard, so Pulumi spares what the safeguard has depended on. A
    program that drops one vhost or link still has the safeguard, without that dependency.
    """
    protect = claims.protects_brokers and bool(claims.additions)
    # Pulumi unprotects only what a program registers.
    if protect or any(urn.endswith(f"::{SAFEGUARD}::{_ADDITIONS}") for urn in state.outputs):
        options = pulumi.ResourceOptions(protect=protect, depends_on=claims.additions)
        pulumi.ComponentResource(SAFEGUARD, _ADDITIONS, None, options).register_outputs({})


class Protection(pulumi.ComponentResource):
    """An empty resource that, while it is protected, keeps its dependencies from being deleted.

    Pulumi goes on deleting past a protected resource, and spares only that resource's dependencies.
    Protecting each resource instead would also stop the replacements of an ordinary update.

    Args:
        name: what a preview of `destroy` lists.
        opts: options with `protect` and `depends_on`.
    """

    def __init__(self, name: str, opts: pulumi.ResourceOptions | None = None) -> None:
        super().__init__("warren:guards:Protection", name, None, opts)
        self.register_outputs({})
