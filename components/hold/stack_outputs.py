"""What clients and commands learn of a stack in a failover: the deployed addresses, with the new roles."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, cast

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.settings.models.dr import Dr
from warren.components.shared.client_settings import (
    CLIENT_KEY,
    ClientOutputs,
    Endpoint,
    parse_client_document,
)
from warren.components.shared.context import Context
from warren.components.shared.inputs import replace_unknown
from warren.components.shared.stack_outputs import (
    OUTPUTS_KEY,
    RegionOutputs,
    StackOutputs,
    decode_outputs_copy,
    serialize_outputs,
)
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import (
    CLUSTER,
    REGION,
    SECRET,
    TOPOLOGY,
    ResourceKey,
    read_texts,
)

_Client = ClientOutputs[pulumi.Input[str]]
_Outputs = StackOutputs[pulumi.Input[str]]


def hold_client(deployed: ClientOutputs[str] | None, region: str, wanted: _Client) -> _Client:
    """Returns the settings for clients of this update.

    Args:
        deployed: the result of `read_held_client`.
        region: the primary.
    """
    if deployed is None or region not in deployed.regions:
        return wanted
    regions = {
        name: _match_form(endpoint, wanted.regions.get(name))
        for name, endpoint in _order_keys(deployed.regions, wanted.regions).items()
    }
    primary = regions[region]
    # Without a domain, clients have the primary's own address.
    is_named = all(deployed.global_.host != other.host for other in regions.values())
    name = {"host": deployed.global_.host, "server_name": deployed.global_.server_name}
    held = replace(
        deployed,
        global_=replace(primary, **name) if is_named else primary,
        regions=regions,
        vhosts=deployed.vhosts if get_outage().holds_definitions else wanted.vhosts,
    )
    return cast("_Client", held)


def hold_public_outputs(context: Context, dr: Dr, wanted: _Outputs) -> _Outputs:
    """Returns the outputs for commands of this update. The way to a region's API is the program's."""
    deployed = _read_copy(context, dr)
    if deployed is None:
        return wanted
    regions: dict[str, Any] = {
        name: _hold_region(replace(region, role=dr.role(name)), wanted.regions[name])
        if name in wanted.regions
        else region
        for name, region in deployed.regions.items()
    }
    links = wanted.links
    if get_outage().holds_definitions:
        # Their order follows the roles.
        old, new = ({link.name: link for link in one.links} for one in (deployed, wanted))
        links = list(_order_keys(old, new).values())
    return replace(wanted, regions=regions, links=links, names=deployed.names)


def read_held_client(context: Context, dr: Dr) -> ClientOutputs[str] | None:
    """Returns the deployed settings for clients; None outside a failover, or if the state lacks them."""
    copy = _read_copy(context, dr)
    if copy is None or copy.client is not None:
        return copy and copy.client
    # Those of a stack file are only in its users' Secrets.
    clients = [
        parse_client_document(json.loads(secret[CLIENT_KEY]))
        for secret in read_held_logins(context, dr).values()
    ]
    vhosts = {user: names for client in clients for user, names in client.vhosts.items()}
    return replace(clients[0], vhosts=vhosts) if clients else None


def read_held_logins(context: Context, dr: Dr) -> dict[str, Mapping[str, str]]:
    """Returns the deployed Secret of each application's user in an estate's new primary, by user."""
    state = get_known_state()
    prefix = f"{context.resource_name(dr.primary)}-user-"
    secrets = (
        read_texts(state.find_outputs(key))
        for key in state.objects
        if key.types == (TOPOLOGY, SECRET) and key.name.startswith(prefix)
    )
    return {secret["username"]: secret for secret in secrets if CLIENT_KEY in secret}


def _hold_region(deployed: RegionOutputs[str], wanted: object) -> pulumi.Output[Mapping[str, Any]]:
    """Returns a region's outputs, serialized. Those of a `Failover`'s other member are one Output."""
    own = ("context", "kubeconfig", "replicas")
    held = serialize_outputs(deployed)
    known = replace_unknown(serialize_outputs(wanted), held)
    return known.apply(lambda values: held | {key: values.get(key) for key in own})


def _read_copy(context: Context, dr: Dr) -> StackOutputs[str] | None:
    """Reads the new primary's copy, or that of a standby if another stack deploys the primary."""
    if not get_outage().is_failover:
        return None
    keys = (
        ResourceKey((parent, SECRET), f"{context.resource_name(region)}-estate")
        for region in dr.voters
        for parent in (CLUSTER, REGION)
    )
    texts = (read_texts(get_known_state().find_outputs(key)).get(OUTPUTS_KEY) for key in keys)
    return next(map(decode_outputs_copy, filter(None, texts)), None)


def _match_form(endpoint: Endpoint[str], wanted: Endpoint[Any] | None) -> Endpoint[str]:
    """Gives the protocols the form of the program's, so that the next update writes the same text."""
    declared: object = None if wanted is None else wanted.protocols
    if isinstance(declared, pulumi.Output):  # it is serialized also if it turns out to be None
        return replace(
            endpoint, protocols=cast("Any", pulumi.Output.from_input(endpoint.protocols))
        )
    if endpoint.protocols and wanted and wanted.protocols:
        return replace(endpoint, protocols=_order_keys(endpoint.protocols, wanted.protocols))
    return endpoint


def _order_keys[Value](
    deployed: Mapping[str, Value], wanted: Mapping[str, object]
) -> dict[str, Value]:
    """A Secret has them in the program's order, and must not change for the order alone."""
    return {key: deployed[key] for key in (*wanted, *deployed) if key in deployed}
