"""Holds a program's resources back until it is known that they cause no loss that was not accepted."""

from __future__ import annotations

import asyncio
import contextlib
import json
import traceback
from collections.abc import Callable, Collection, Generator, Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

import pulumi

from warren.components.context import Context
from warren.components.guards import definitions
from warren.components.guards.access_entries import ACCESS_TYPES, correct_aliases
from warren.components.guards.lease import find_lease_losses, list_rekeyed_regions
from warren.components.guards.losses import Loss, find_losses
from warren.components.guards.lost_regions import LostRegions, is_postponed
from warren.components.guards.protection import allow_renewals
from warren.components.guards.rollout import Rollout, order_restarts
from warren.components.guards.untested_series import find_untested_series
from warren.components.kubernetes.workload import INSTANCE
from warren.components.settings import Settings, SettingsError
from warren.components.settings.load import complete_settings
from warren.components.settings.models.fence import fenced_regions
from warren.components.state.deployed import (
    DeployedState,
    read_deployed_definitions,
    read_state_once,
)
from warren.components.state.resources import (
    CLUSTER,
    ESTATE,
    NAMESPACE,
    PROVIDER,
    DeployedResources,
    PlannedResource,
    ResourceKey,
    read_property,
)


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
    settings = complete_settings(settings, context.stack, context.project)
    with _guard(context, settings, None, accepted, live_role) as options:
        yield options


@contextlib.contextmanager
def guard_component(
    owner: Owner, context: Context, settings: Settings, opts: pulumi.ResourceOptions | None
) -> Generator[pulumi.ResourceOptions]:
    """Guards a component as `guard_update` does, unless the component is in such a block already.

    Yields:
        The component's options: the caller's, with the guard.
    """
    opts = allow_renewals(opts)
    guards = (getattr(item, "__self__", None) for item in opts.transformations or ())
    if any(isinstance(guard, _Guard) for guard in guards):
        yield opts
        return
    with _guard(context, settings, owner) as options:
        yield opts.merge(options)


@dataclass(frozen=True)
class Owner:
    """A component that guards itself.

    Attributes:
        kind: its class, as programs name it.
        name: its name.
    """

    kind: Literal["Estate", "RabbitMQCluster"]
    name: str


@contextlib.contextmanager
def _guard(
    context: Context,
    settings: Settings,
    owner: Owner | None,
    accepted: Collection[str] = (),
    live_role: tuple[int, str] | None = None,
) -> Generator[pulumi.ResourceOptions]:
    state = read_state_once()
    if state is None:
        yield pulumi.ResourceOptions()
        return
    guard = _Guard(context, settings, state, owner)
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

    def __init__(
        self, context: Context, settings: Settings, state: DeployedState, owner: Owner | None
    ) -> None:
        self._context, self._settings, self._state, self._owner = context, settings, state, owner
        lost = [context.resource_name(region) for region in settings.dr.lost]
        self._lost = LostRegions(() if state.skips_lost else lost)
        self._keys: dict[int, ResourceKey] = {}
        self._planned: dict[ResourceKey, PlannedResource] = {}
        self._roots: set[str] = set()
        self._deployed: DeployedResources = {}
        self.passed: asyncio.Future[Sequence[pulumi.Resource]] = asyncio.Future()
        self._rollout = Rollout(settings, self.passed, context.prefix)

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
        is_own = self._build_ownership_test(args)
        self._deployed = {
            one: outputs for one, outputs in below if is_own(one.name) and not is_postponed(outputs)
        }
        waiting = pulumi.ResourceOptions(depends_on=pulumi.Output.from_input(self.passed))
        return pulumi.ResourceTransformationResult(
            args.props, pulumi.ResourceOptions.merge(args.opts, waiting)
        )

    def _build_ownership_test(
        self, root: pulumi.ResourceTransformationArgs
    ) -> Callable[[str], bool]:
        """Returns which names in the state belong to this component, and not to another of its class.

        A URN has no parent's name, but each child's name begins with that of its component.
        """
        if root.type_ not in (ESTATE, CLUSTER):
            return lambda _: True
        is_estate = root.type_ == ESTATE
        own = self._context.prefix if is_estate else root.name
        others = [name for name in self._state.list_names(root.type_) if name != root.name]
        prefixes = (f"{name}-" if is_estate else name for name in others)
        longer = tuple(prefix for prefix in prefixes if len(prefix) > len(own))
        return lambda name: name.startswith(own) and not name.startswith(longer)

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
            *find_untested_series(self._deployed, settings, self._context),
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
        instances = {
            self._context.resource_name(region): self._context.cluster_name(region)
            for region in settings.dr.lost
        }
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
        created = {key.name for key in self._deployed if key.type in (PROVIDER, NAMESPACE)}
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
        accepted_names = json.dumps(list(names), ensure_ascii=False)
        place, line = f"Pulumi.{self._context.stack}.yaml", f"warren:accept_loss: {accepted_names}"
        if self._owner is not None:
            place, line = (
                f"{self._owner.kind}({self._owner.name!r})",
                f"accept_loss={accepted_names}",
            )
        lines = [
            "This update would lose data or stop brokers. Nothing was changed.",
            *(f"  - {loss.text}." for loss in refused),
            f"Undo the change. If you mean it, add this to {place} for one update:",
            f"  {line}",
        ]
        raise RefusedError("\n".join(lines))
