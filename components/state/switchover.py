"""Tells whether this update switches over, and holds back the new roles until the next primary is ready."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence

import pulumi

from warren.components.settings.models.dr import Dr
from warren.components.shared.context import Context
from warren.components.state.claims import get_claims
from warren.components.state.deployed import read_region_documents
from warren.components.state.fence import read_fence


def name_switchover_loss(context: Context, dr: Dr) -> str:
    """Returns the entry of `accept_loss` that skips the check of the next primary."""
    return f"switchover/{context.resource_name(dr.primary)}"


def may_switch_over(context: Context, dr: Dr) -> bool:
    """Returns whether the update may move the primary from a region that is not lost to one of this stack.

    Commands and votes promote without changing the state, so only the regions can tell for certain.
    """
    if dr.shape != "active-passive" or dr.opened_epoch == dr.epoch:
        return False
    roles = {
        name: (int(fence["epoch"]), str(fence["primary"]))
        for name in dr.candidates
        for document in read_region_documents({context.cluster_name(name)})
        if "primary" in (fence := read_fence(document))
    }
    if dr.primary not in roles:
        return False
    live = get_claims().live_role
    epoch, primary = max(*roles.values(), live or roles[dr.primary])
    if epoch >= dr.epoch or primary in dr.lost:
        return False
    # A command may have promoted the region that is lost now, and a failover waits for no check.
    return primary != dr.primary or not (live or set(dr.lost) & set(dr.candidates))


async def wait_for_switchover_checks() -> Sequence[pulumi.Resource]:
    """Returns no dependencies, once the Jobs of the checks so far have succeeded.

    Raises:
        pulumi.RunError: one has failed.
    """
    if not pulumi.runtime.is_dry_run():
        for region, is_ready in get_claims().switchover_checks.items():
            # The outputs of a failed resource are unknown, and the program goes on.
            if not (await is_ready.is_known() and await is_ready.future()):
                raise pulumi.RunError(
                    f"{region} is not ready for a switchover, so no role was changed. The error of the "
                    f"Job {region}-switchover has the reasons, and so has `warren status`."
                )
    return []


def hold_until_checked(opts: pulumi.ResourceOptions | None) -> pulumi.ResourceOptions | None:
    """Returns options by which a resource with the roles is registered only after those checks."""
    if not get_claims().switchover_checks:
        return opts
    return pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(depends_on=_await_checks()))


def delay_until_checked[Value](value: Value) -> Value | pulumi.Output[Value]:
    """Returns a stack's output, such that a refused switchover leaves the outputs with the old roles."""
    if not get_claims().switchover_checks:
        return value
    return _await_checks().apply(lambda _: value)


def _await_checks() -> pulumi.Output[Sequence[pulumi.Resource]]:
    return pulumi.Output.from_input(asyncio.ensure_future(wait_for_switchover_checks()))
