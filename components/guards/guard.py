"""Delays a program's resources until it is known that they cause no loss that was not accepted."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Generator

import pulumi

from warren.components.guards.objects import transform_object
from warren.components.guards.outside.left_queues import warn_of_left_queues
from warren.components.guards.protection import allow_renewals, safeguard_additions
from warren.components.guards.unclaimed import check_unclaimed
from warren.components.guards.update_check import Owner, UpdateCheck, describe_acceptance
from warren.components.hold.config_roles import check_config_roles
from warren.components.hold.needed_definitions import choose_definitions
from warren.components.hold.outage import declare_roles
from warren.components.settings import Settings
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.shared.context import Context
from warren.components.state.claims import RefusedError, explain_error, get_claims
from warren.components.state.deployed import (
    DeployedState,
    read_state_once,
)
from warren.components.state.identity import get_identities, wants_safeguard
from warren.components.state.resources import (
    CLUSTER,
    ESTATE,
)
from warren.components.topology.owner_revision import must_await_owners


@contextlib.contextmanager
def guard_update(
    context: Context,
    settings: Settings,
    accepted: Collection[str] = (),
    live_role: tuple[int, str] | None = None,
) -> Generator[pulumi.ResourceOptions]:
    """Checks the resources of a block against the stack's state, before the engine gets any of them.

    It also restarts one region after another, and keeps Pulumi out of the regions in `dr.lost`.

    Args:
        accepted: losses that the caller accepts, besides those of `settings.accept_loss`.
        live_role: the epoch and its primary in the running stack, if the caller has asked it.

    Yields:
        Options for warren's outermost components. Create them and all their children inside the block.

    Raises:
        RefusedError: the update would destroy something that is not accepted, or can't do what it says.
    """
    with _guard(context, settings, None, accepted, live_role) as options:
        yield options


@contextlib.contextmanager
def guard_component(
    owner: Owner, context: Context, settings: Settings, opts: pulumi.ResourceOptions | None
) -> Generator[pulumi.ResourceOptions]:
    """Guards a component as `guard_update` does, unless the component is in such a block already.

    An estate also gets a safeguard, and so does a cluster outside such a block: `pulumi destroy` and a
    program that drops the component run no guard.

    Yields:
        The component's options: the caller's, with the guard.
    """
    opts = allow_renewals(opts)
    guards = (getattr(item, "__self__", None) for item in opts.transformations or ())
    if outer := next((guard for guard in guards if isinstance(guard, UpdateCheck)), None):
        outer.authority = owner.authority
    is_in_block = outer is not None or _mark_block in (opts.transformations or ())
    if is_in_block:
        yield opts
    else:
        with _guard(context, settings, owner) as options:
            yield opts.merge(options)
    if owner.kind == "Estate" or not is_in_block:
        _add_safeguard(owner, context, settings, opts)


def _add_safeguard(
    owner: Owner, context: Context, settings: Settings, opts: pulumi.ResourceOptions
) -> None:
    is_estate = owner.kind == "Estate"
    if identity := get_identities().latest.get((ESTATE if is_estate else CLUSTER, owner.name)):
        is_declined = settings.lab is not None or all(
            "protect" in region.model_fields_set and not region.protect
            for region in settings.regions.values()
        )
        prefix = context.prefix if is_estate else f"{identity.name}-"
        protect = wants_safeguard(opts) and not is_declined
        identity.add_safeguard(f"{prefix}brokers-and-messages", protect=protect)
        get_claims().protects_brokers |= protect


@contextlib.contextmanager
def _guard(
    context: Context,
    settings: Settings,
    owner: Owner | None,
    accepted: Collection[str] = (),
    live_role: tuple[int, str] | None = None,
) -> Generator[pulumi.ResourceOptions]:
    state = read_state_once()
    claims = get_claims()

    def end_program() -> None:
        get_identities().mark_checked()
        if state is not None:
            check_unclaimed(state, claims, describe_acceptance(owner))
            warn_of_left_queues(state)
        # An offline plan has to show the same safeguards as the update.
        safeguard_additions(state or DeployedState({}), claims)

    claims.check_at_end(end_program)
    check_config_roles(settings.dr)
    if state is None:
        yield pulumi.ResourceOptions(transformations=None if owner else [_mark_block])
        return
    claims.accepted.update(accepted, settings.accept_loss)
    claims.live_role = live_role
    peers = owner.member.peers if owner and owner.member else ()
    outage = declare_roles(settings.dr, context.prefix, peers, live_role[0] if live_role else 0)
    if outage.is_failover:
        awaits_owners = must_await_owners(settings.dr.primary, context, settings.dr)
        choose_definitions(outage, state, context, settings.dr, awaits_owners=awaits_owners)
    guard = UpdateCheck(context, settings, state, owner, accepted)
    claims.checks.append(guard.passed)
    try:
        yield pulumi.ResourceOptions(
            transformations=[guard.record_and_delay_resource, transform_object]
        )
        with use_wording(Wording(owner.kind if owner else None)):
            guard.check(live_role)
    except Exception as error:
        guard.passed.set_exception(explain_error(error))
        if isinstance(error, RefusedError):
            claims.refusal = error
        raise
    guard.passed.set_result([])


def _mark_block(_: pulumi.ResourceTransformationArgs) -> None:
    """Tells a component that it is in a block of `guard_update` that has no state to check."""
