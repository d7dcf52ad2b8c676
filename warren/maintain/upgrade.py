"""Upgrades RabbitMQ region by region and broker by broker.

A region has `update_strategy: OnDelete` in the stack file until all its brokers run the new image. So
Kubernetes restarts none on its own, and after a failure no `up` continues the rollout. The region's
checkpoint tells that from an OnDelete that its owners have declared.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial

import yaml

from warren.brokers import rolling
from warren.brokers.brokers import Brokers
from warren.brokers.checkpoints import UPGRADE
from warren.brokers.cluster_state import ClusterState
from warren.brokers.refusal import refuse_if_any
from warren.components.settings.rabbitmq.images import (
    newest_upgrade_target,
    parse_image_release,
    parse_image_series,
)
from warren.components.settings.rabbitmq.tested_series import describe_untested, name_acceptance
from warren.components.settings.rules.tested_series import list_untested_regions
from warren.components.shared.update_strategy import read_update_strategy
from warren.errors import WarrenError
from warren.maintain import restart
from warren.maintain.stack import MaintainedStack, broker_key
from warren.project import stack_file
from warren.project.procedure import Procedure
from warren.project.stack_edit import Edits, Key, apply_edits
from warren.project.stopping import INTERRUPTED
from warren.project.suggestions import suggest_command


@dataclass(frozen=True)
class UpgradeTarget:
    """An image, and its release series."""

    image: str
    series: str

    @classmethod
    def from_image(cls, image: str, series: str | None) -> UpgradeTarget:
        """Returns the target for an image. By default its tag gives the series.

        Raises:
            WarrenError: Neither names a series.
        """
        release_series = series or parse_image_series(image)
        if release_series is None:
            raise WarrenError(
                f"--image: '{image}' has no tag with RabbitMQ's version.",
                "Add its series: --series 4.3.",
                2,
            )
        return cls(image, release_series)


def plan_upgrade(
    stack: MaintainedStack,
    regions: Sequence[str],
    target: UpgradeTarget,
    *,
    force: bool = False,
    enable_flags: bool = True,
) -> Procedure:
    """Checks the regions, by default all that are not lost, and plans their upgrade.

    `force` allows the primary before a standby, and an earlier patch release. `enable_flags` enables the
    stable feature flags at the end.

    Raises:
        WarrenError: The preflight fails.
    """
    names, declared, procedure = (
        stack.select_regions(regions),
        stack.read_settings().regions,
        Procedure(),
    )
    flagged: list[Brokers] = []
    region_brokers = {name: stack.connect_brokers(name) for name in names}
    begun = {name for name in names if _is_unfinished(stack, region_brokers[name], target)}
    if begun:
        _refuse_earlier_file(stack, region_brokers.values(), target)
    for name, brokers in region_brokers.items():
        was, unfinished = declared[name].broker, name in begun
        staged = stack.read_settings(_build_staging_edits(stack, name, target))
        if was.version != target.series and name in list_untested_regions(staged):
            _require_acceptance(stack, staged.accept_loss, target)
        old = sorted(_list_running_images(brokers) - {target.image})
        if not (old or unfinished or was.image != target.image):
            flagged += [brokers] if brokers.fetch_cluster_state().disabled_flags else []
            continue
        if name == stack.outputs.primary and not (force or unfinished):
            behind = [
                f"{other} still runs {declared[other].broker.image}"
                for other in stack.select_regions()
                if other not in names and declared[other].broker.image in old
            ]
            refuse_if_any(
                f"upgrade the primary {name}", behind, "Upgrade standbys first, or add --force."
            )
        down = brokers.list_unavailable()
        if unfinished and down and brokers.fetch_replica_count() == 1:
            procedure.add(
                f"{name}: start the only broker with {target.image}",
                partial(_replace_only_brokers_image, brokers, target),
            )
        else:
            state = restart.settle_and_check_restart(
                brokers, "upgrade", down[:1] if unfinished else ()
            )
            refuse_if_any(
                f"upgrade {name}",
                describe_version_obstacles(state, target, allow_older_patch=force or unfinished),
                "",
            )
            procedure.notes += restart.describe_interruptions(name, state)
        before = old[0] if old else was.image
        procedure.add(
            f"{name}: check and deploy {target.image}, without a restart",
            partial(_deploy_without_restart, stack, brokers, target),
        )
        procedure.add(
            f"{name}: drain and restart the brokers one by one",
            partial(
                _restart_outdated_brokers,
                stack,
                brokers,
                target,
                UpgradeTarget(before, parse_image_series(before) or was.version),
            ),
        )
        flagged.append(brokers)
    staged = {
        key: value
        for name in names
        for key, value in _build_image_edits(stack, name, target).items()
    }
    if fence_edits := _build_fence_edits(stack, staged):
        stack.read_settings(fence_edits)
        procedure.notes.append(
            f"Fencing is on by default with RabbitMQ {target.series}. The upgrade keeps it off with "
            f"`dr.fence: false`. Afterwards, remove that key and run `{suggest_command('warren up')}` "
            "(docs/fencing.md)."
        )
    for brokers in flagged if enable_flags else ():
        procedure.add(
            f"{brokers.region}: enable all stable feature flags, which can't be undone",
            partial(brokers.run_command, "rabbitmq-0", "rabbitmqctl", "enable_feature_flag", "all"),
        )
    return procedure


def _require_acceptance(
    stack: MaintainedStack, accepted: Sequence[str], target: UpgradeTarget
) -> None:
    """Refuses an untested series now, since the guard would do so only after the stack file is edited."""
    name = name_acceptance(target.series)
    refuse_if_any(
        f"upgrade to {target.image}",
        [] if name in accepted else [describe_untested(target.series)],
        f'To run it all the same, add "{name}" to warren:accept_loss in {stack.file.name}.',
    )


def _is_unfinished(stack: MaintainedStack, brokers: Brokers, target: UpgradeTarget) -> bool:
    """Whether a run has begun this upgrade, or still holds the region for another one."""
    earlier = brokers.checkpoints.read(UPGRADE)
    if earlier is None:
        return False
    declared = stack.read_settings().regions[brokers.region].broker.update_strategy
    live = read_update_strategy(brokers.fetch_stateful_set())
    return earlier["image"] == target.image or "OnDelete" in (declared, live)


def _refuse_earlier_file(
    stack: MaintainedStack, region_brokers: Iterable[Brokers], target: UpgradeTarget
) -> None:
    """A stack file from before the upgrade, as in another checkout, would take brokers back at once."""
    declared = stack.read_settings().regions
    refuse_if_any(
        "continue the upgrade",
        (
            f"brokers of {brokers.region} run {target.image}, and {stack.file.name} has {was.image}"
            for brokers in region_brokers
            if (was := declared[brokers.region].broker).update_strategy != "OnDelete"
            and target.image in _list_running_images(brokers) - {was.image}
        ),
        "Use the stack file that the interrupted run has edited. Or give these regions the new "
        "broker.image and broker.version, and `update_strategy: OnDelete` where old brokers are left.",
    )


def describe_version_obstacles(
    state: ClusterState, target: UpgradeTarget, *, allow_older_patch: bool
) -> Iterator[str]:
    """Yields why the running versions can't be upgraded to the target."""
    new, release = _parse_version(target.series), parse_image_release(target.image)
    running = sorted({*state.running.values()})
    for text in running:
        now = _parse_version(text)
        major, minor = newest_upgrade_target(now[0], now[1])
        if new < now[:2]:
            yield f"RabbitMQ can't be downgraded from {text} to {target.series}"
        elif new > (major, minor):
            yield f"RabbitMQ can't go from {text} to {target.series}; upgrade to {major}.{minor} first"
        elif release is not None and release < now and not allow_older_patch:
            yield f"{target.image} is older than {text}; add --force to go back to it"
    if state.disabled_flags and all(_parse_version(text)[:2] < new for text in running):
        yield (
            f"feature flags are disabled ({', '.join(state.disabled_flags)}); to enable them, run this "
            "command with the present image"
        )


def _parse_version(text: str) -> tuple[int, ...]:
    return tuple(int(part) for part in re.findall(r"\d+", text)[:3])


def _list_running_images(brokers: Brokers) -> set[str]:
    return {
        container["image"]
        for pod in brokers.fetch_pods().values()
        for container in pod["spec"]["containers"]
        if container["name"] == "rabbitmq"
    }


def _build_staging_edits(stack: MaintainedStack, region: str, target: UpgradeTarget) -> Edits:
    edits = _build_image_edits(stack, region, target)
    return {**edits, **_build_fence_edits(stack, edits)}


def _build_fence_edits(stack: MaintainedStack, edits: Edits) -> Edits:
    """Returns the edit `dr.fence: false`, if the other edits would turn its default on.

    That would restart the brokers of other regions, and fence a region that still runs the old series.
    """
    turned_on = stack.read_settings(edits).dr.fence and not stack.read_settings().dr.fence
    return {("dr", "fence"): False} if turned_on else {}


def _build_image_edits(stack: MaintainedStack, region: str, target: UpgradeTarget) -> Edits:
    declared = stack.read_settings().regions[region].broker
    values = {"image": target.image, "version": target.series, "update_strategy": "OnDelete"}
    return {
        broker_key(region, key): value
        for key, value in values.items()
        if value != getattr(declared, key)
    }


def _build_final_edits(
    stack: MaintainedStack, region: str, target: UpgradeTarget, strategy: str | None
) -> Edits:
    """Returns the edits that restore a region's update strategy.

    An image that all regions run by now becomes the common setting.
    """
    settings = stack.read_settings()
    edits: dict[Key, str | None] = {broker_key(region, "update_strategy"): strategy}
    if all(item.broker.image == target.image for item in settings.regions.values()):
        for key, value in (("image", target.image), ("version", target.series)):
            if getattr(settings.broker, key) != value:
                edits["broker", key] = value
            edits |= dict.fromkeys(broker_key(name, key) for name in settings.regions)
    return edits


def _replace_only_brokers_image(brokers: Brokers, target: UpgradeTarget) -> None:
    """Changes the image in the pod itself: a deployment needs a running broker for its topology Job."""
    spec = brokers.fetch_pods()["rabbitmq-0"]["spec"]
    (old,) = _list_running_images(brokers)
    changes = [
        {"op": "replace", "path": f"/spec/{kind}/{number}/image", "value": target.image}
        for kind in ("initContainers", "containers")
        for number, container in enumerate(spec[kind])
        if container["image"] == old
    ]
    path = brokers.object_ref("Pod", "rabbitmq-0").path()
    brokers.cluster.request("PATCH", path, changes, "application/json-patch+json")
    brokers.wait_while_pending(lambda: [] if brokers.list_ready() else ["rabbitmq-0 is starting"])


def _deploy_without_restart(
    stack: MaintainedStack, brokers: Brokers, target: UpgradeTarget
) -> None:
    """Deploys the image. Its Jobs show that it can be pulled, and has the functions that agents call."""
    region, before = brokers.region, stack.read_text()
    edits = _build_staging_edits(stack, region, target)
    undo = {key: stack.read_value(key) for key in edits}
    earlier = brokers.checkpoints.read(UPGRADE) if _is_unfinished(stack, brokers, target) else None
    is_untouched = earlier is None
    if earlier is None:
        checkpoint = {
            "image": target.image,
            "update_strategy": stack.read_value(broker_key(region, "update_strategy")),
            "values": list(undo.items()),
        }
        brokers.checkpoints.write(UPGRADE, checkpoint)
    elif earlier["image"] == target.image and target.image not in _list_running_images(brokers):
        # The interrupted run has restarted no broker, so its edits are undone too.
        undo |= {tuple(key): value for key, value in earlier["values"]}
        is_untouched = True
    try:
        stack.edit_and_deploy(edits)
    except WarrenError as error:
        if error.exit_code == INTERRUPTED:
            raise
        stack.check_locks()
        # Only these keys: others may have written to the file meanwhile, such as a failover.
        now = stack.read_text()
        if (restored := apply_edits(now, undo)) != now:
            stack.progress(f"{error.message.strip()} Undoing the edits of the stack file.")
            if now == apply_edits(before, edits) and yaml.safe_load(restored) == yaml.safe_load(
                before
            ):
                restored = before  # with its own quotes
            stack_file.replace_file(stack.file, restored)
            stack.deployment.apply()
        if is_untouched:
            brokers.checkpoints.delete(UPGRADE)
        if restored == now:
            raise
        raise WarrenError(
            f"{target.image} was not deployed to {region}: {error.message}",
            "No broker was restarted there, and its settings are as before.",
        ) from None


def _restart_outdated_brokers(
    stack: MaintainedStack, brokers: Brokers, target: UpgradeTarget, before: UpgradeTarget
) -> None:
    def describe_controller_wait() -> list[str]:
        live = brokers.fetch_stateful_set()
        seen = live["status"].get("observedGeneration") == live["metadata"]["generation"]
        return [] if seen else ["the StatefulSet's controller has not seen the change"]

    brokers.wait_while_pending(describe_controller_wait)
    revision = brokers.fetch_stateful_set()["status"]["updateRevision"]
    ready = brokers.list_ready()
    due = [
        name
        for name, pod in brokers.fetch_pods().items()
        if pod["metadata"]["labels"]["controller-revision-hash"] != revision or name not in ready
    ]
    try:
        rolling.restart_one_by_one(brokers, restart.sort_for_restart(brokers, due))
    except WarrenError as error:
        raise WarrenError(
            f"{error.message} No further broker was restarted.",
            f"{error.remedy} {describe_rollback(brokers.region, target, before)}",
        ) from None
    strategy = (brokers.checkpoints.read(UPGRADE) or {}).get("update_strategy")
    stack.edit_and_deploy(_build_final_edits(stack, brokers.region, target, strategy))
    stack.deployment.wait_until_healthy()
    brokers.checkpoints.delete(UPGRADE)


def describe_rollback(region: str, target: UpgradeTarget, before: UpgradeTarget) -> str:
    """Says how to undo an upgrade that has stopped."""
    series = "" if parse_image_series(before.image) else f" --series {before.series}"
    command = suggest_command(
        f"warren upgrade --region {region} --image {shlex.quote(before.image)}{series}"
    )
    if before.series == target.series:
        return f"To go back: {command}"
    return (
        f"Once a broker runs {target.series}, RabbitMQ can't go back: continue, or switch over to another "
        f"region. Until then: {command}, and "
        f"`{suggest_command(f'warren forget --region {region} BROKER')}` for a broker that can't read "
        "its data."
    )
