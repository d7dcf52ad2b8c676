"""Holds a program's resources back until it is known that they cause no loss that was not accepted."""

from __future__ import annotations

import asyncio
import contextlib
import json
import traceback
from collections.abc import Collection, Generator, Iterator, Sequence

import pulumi

from warren.components.context import Context
from warren.components.guards import definitions
from warren.components.guards.access_entries import ACCESS_TYPES, correct_aliases
from warren.components.guards.lease import find_lease_losses, list_rekeyed_regions
from warren.components.guards.losses import Loss, find_losses
from warren.components.guards.lost_regions import LostRegions, is_postponed
from warren.components.guards.resources import (
    PROVIDER,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    read_property,
)
from warren.components.guards.rollout import Rollout, order_restarts
from warren.components.guards.state import DeployedState, read_deployed_definitions, read_state
from warren.components.kubernetes.workload import INSTANCE
from warren.components.settings import Settings, SettingsError
from warren.components.settings.models.fence import fenced_regions


class RefusedError(SettingsError, pulumi.RunError):
    """An update was refused before anything was changed. Pulumi prints the text without a traceback."""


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
    state = read_state()
    if state is None:
        yield pulumi.ResourceOptions()
        return
    guard = _Guard(context, settings, state)
    try:
        yield pulumi.ResourceOptions(transformations=[guard.record_and_hold_resource])
        guard.check(accepted, live_role)
    except Exception as error:
        # The SDK reports the error of the waiting resources, without the place where it was raised.
        is_explained = isinstance(error, SettingsError | pulumi.RunError)
        guard.passed.set_exception(
            error if is_explained else pulumi.RunError(traceback.format_exc())
        )
        raise
    guard.passed.set_result([])


class _Guard:
    """Collects the planned resources. The SDK registers them only once `passed` has a result."""

    def __init__(self, context: Context, settings: Settings, state: DeployedState) -> None:
        self._context, self._settings, self._state = context, settings, state
        self._lost = LostRegions(() if state.skips_lost else settings.dr.lost)
        self._keys: dict[int, ResourceKey] = {}
        self._planned: dict[ResourceKey, PlannedResource] = {}
        self._roots: set[str] = set()
        self._deployed: DeployedResources = {}
        self.passed: asyncio.Future[Sequence[pulumi.Resource]] = asyncio.Future()
        self._rollout = Rollout(settings, self.passed)

    def record_and_hold_resource(
        self, args: pulumi.ResourceTransformationArgs
    ) -> pulumi.ResourceTransformationResult | None:
        """Records a planned resource, and makes the outermost ones wait for the check."""
        if id(args.resource) in self._keys:
            return None  # a component has passed its own options on
        parent = self._keys.get(id(args.opts.parent))
        key = ResourceKey((*(parent.types if parent else ()), args.type_), args.name)
        self._keys[id(args.resource)] = key
        self._planned[key] = PlannedResource(
            args.resource, args.props, args.opts.ignore_changes or ()
        )
        if args.type_ in ACCESS_TYPES:
            return correct_aliases(args, key, self._deployed)
        if parent is not None:
            skipped = self._lost.transform(args, exists=key in self._deployed)
            return skipped or self._rollout.hold_resource(args, key, parent)
        self._roots.add(args.type_)
        below = self._state.select_below(self._roots).items()
        self._deployed = {one: outputs for one, outputs in below if not is_postponed(outputs)}
        waiting = pulumi.ResourceOptions(depends_on=pulumi.Output.from_input(self.passed))
        return pulumi.ResourceTransformationResult(
            args.props, pulumi.ResourceOptions.merge(args.opts, waiting)
        )

    def check(self, accepted: Collection[str], live_role: tuple[int, str] | None) -> None:
        """Refuses the update, or warns of what it does and orders its restarts."""
        settings = self._settings
        documents = list(read_deployed_definitions(self._deployed))
        has_primary = fenced_regions(settings.dr) and settings.dr.shape != "active-active"
        role = definitions.read_deployed_role(documents) if has_primary else None
        errors = [
            *self._validate_lost(),
            *(definitions.validate_epoch(role, settings.dr) if role else ()),
        ]
        if errors:
            raise RefusedError("\n".join([*errors, "Nothing was changed."]))
        reachable = self._select_reachable()
        rekeyed = list_rekeyed_regions(self._deployed, settings)
        primary = self._choose_primary(live_role or role)
        losses = [
            *find_lease_losses(
                settings.dr, rekeyed, primary if live_role else None, self._context.stack
            ),
            *find_losses(reachable, self._planned, self._context.stack),
            *definitions.find_removed_vhosts(list(read_deployed_definitions(reachable)), settings),
        ]
        self._refuse_unaccepted(losses, {*accepted, *settings.accept_loss})
        needed = {loss.name for loss in losses}
        for text in (
            *(loss.text for loss in losses),
            *(definitions.describe_promotion(role, settings.dr, reachable) if role else ()),
            *(
                f"warren:accept_loss: this update does not need '{name}'; remove it, or it accepts a "
                "later loss unseen"
                for name in settings.accept_loss
                if name not in needed
            ),
        ):
            pulumi.log.warn(text)
        instances = {region: self._context.cluster_name(region) for region in settings.dr.lost}
        self._lost.keep_removed(self._deployed, self._planned, instances)
        epoch = live_role[0] if live_role else definitions.read_deployed_epoch(documents)
        promotes = epoch is not None and settings.dr.epoch > epoch
        self._rollout.schedule(
            order_restarts(
                settings.dr, settings.regions, primary, promotes=promotes, rekeyed=rekeyed
            ),
            self._deployed,
            self._planned,
            self._state.select_unchanged().select_below(self._roots),
        )

    def _choose_primary(self, role: tuple[int, str] | None) -> str:
        """Returns the primary after this update: the declared one only if its epoch is the highest."""
        dr = self._settings.dr
        return role[1] if role and role[0] >= dr.epoch else dr.primary

    def _validate_lost(self) -> Iterator[str]:
        """Yields an error for a lost region that was never deployed: other regions need its addresses,
        which only the state has.
        """
        created = {key.name for key in self._deployed if key.type == PROVIDER}
        for region in sorted(self._lost.providers.keys() - created):
            yield (
                f"warren:dr.lost: '{region}' was never deployed; remove it from this list, or from the "
                "whole stack file"
            )

    def _select_reachable(self) -> DeployedResources:
        """Returns the deployed resources outside lost regions. The others are checked when their region
        is back.
        """
        lost = {self._context.cluster_name(region) for region in self._settings.dr.lost}
        return {
            key: outputs
            for key, outputs in self._deployed.items()
            if read_property(outputs, "metadata", "labels", INSTANCE) not in lost
        }

    def _refuse_unaccepted(self, losses: Sequence[Loss], accepted: Collection[str]) -> None:
        refused = [loss for loss in losses if loss.name is not None and loss.name not in accepted]
        if not refused:
            return
        names = dict.fromkeys([*self._settings.accept_loss, *(loss.name for loss in refused)])
        lines = [
            "This update would lose data or stop brokers. Nothing was changed.",
            *(f"  - {loss.text}." for loss in refused),
            f"Undo the change. If you mean it, add this to Pulumi.{self._context.stack}.yaml for one update:",
            f"  warren:accept_loss: {json.dumps(list(names), ensure_ascii=False)}",
        ]
        raise RefusedError("\n".join(lines))
