"""Refuses a load balancer whose address nobody will know, since the provider only writes YAML."""

from __future__ import annotations

from functools import partial

import pulumi

from warren.components.guards.unsafe import refuse_unsafe
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.shared.sdk_internals import fetch_resource_state

_KEY = "renderYamlToDirectory"
_REMEDY = (
    "missing; the provider has render_yaml_to_directory, so the load balancer's address is never known, and "
    "other clusters and clients would get a name that works only in this cluster. Use a provider that "
    'reaches the cluster, or write advertise={"host": ...} with the address that the load balancer will have'
)


def refuse_rendered_address(
    name: str,
    provider: pulumi.ProviderResource | None,
    host: pulumi.Output[str],
    in_cluster_host: str,
) -> None:
    """Fails the update once it is known that a cluster's load balancer got no address for that reason.

    Args:
        provider: None for the default one.
        host: the cluster's address, which is `in_cluster_host` for want of another.
    """

    async def check(address: str, urn: str) -> None:
        if address != in_cluster_host:
            return
        settings = await fetch_resource_state(urn) if urn else pulumi.Config("kubernetes")
        if settings.get(_KEY):
            refuse = partial(refuse_arguments, "RabbitMQCluster", name)
            refuse_unsafe([("advertise", _REMEDY)], refuse)

    pulumi.Output.all(host, provider.urn if provider else "").apply(lambda known: check(*known))
