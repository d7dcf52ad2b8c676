"""Upgrades RabbitMQ by one edit and update for each region, whose Jobs restart the brokers."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial

from warren.brokers import members, rolling
from warren.brokers.brokers import Brokers
from warren.brokers.checkpoints import UPGRADE
from warren.brokers.cluster_state import ClusterState
from warren.brokers.refusal import refuse_if_any
from warren.components.settings import Settings
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.rabbitmq.images import (
    newest_upgrade_target,
    parse_image_release,
    parse_image_series,
)
from warren.components.settings.rabbitmq.tested_series import describe_untested, name_acceptance
from warren.components.settings.rules.tested_series import list_untested_regions
from warren.components.settings.series import names_series
from warren.components.shared.names.cluster import SERIES_ANNOTATION
from warren.errors import WarrenError
from warren.maintain import restart
from warren.maintain.stack import MaintainedStack, broker_key
from warren.project import stack_file
from warren.project.procedure import Procedure
from warren.project.stack_edit import Edits, Key, apply_edits
from warren.project.stopping import INTERRUPTED
from warren.project.suggestions import suggest_command
from warren.project.yaml_values import parse_yaml
from warren.values import value_at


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
                "Add its series: --series 4.4.",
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
        _read_declared(stack).regions,
        Procedure(),
    )
    flagged: list[Brokers] = []
    region_brokers = {name: stack.connect_brokers(name) for name in names}
    begun = {name for name in names if _is_unfinished(region_brokers[name], target)}
    if begun:
        _refuse_earlier_file(stack, region_brokers.values(), target)
    for name, brokers in region_brokers.items():
        was, unfinished = declared[name].broker, name in begun
        staged = _read_declared(stack, _build_image_edits(stack, name, target))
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
        if not (unfinished and down and brokers.fetch_replica_count() == 1):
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
            f"{name}: check and deploy {target.image}, which restarts the brokers one by one",
            partial(
                _upgrade_region,
                stack,
                brokers,
                target,
                UpgradeTarget(before, parse_image_series(before) or was.version),
            ),
        )
        flagged.append(brokers)
    for brokers in flagged if enable_flags else ():
        procedure.add(
            f"{brokers.region}: enable all stable feature flags, which can't be undone",
            partial(brokers.repeat_step, "rabbitmq-0", "enable_flags"),
        )
    return procedure


def _read_declared(stack: MaintainedStack, edits: Edits | None = None) -> Settings:
    """Reads the settings as the program does, which keeps a region's series unless the file names one."""

    def fetch_series(region: str) -> str | None:
        if region not in stack.select_regions():
            return None
        metadata = stack.connect_brokers(region).fetch_stateful_set()["metadata"]
        return value_at(metadata, "annotations", SERIES_ANNOTATION)

    return stack.read_settings(edits, fetch_series)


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


def _is_unfinished(brokers: Brokers, target: UpgradeTarget) -> bool:
    """Returns whether a run has begun this upgrade, or has stopped in the middle of another one."""
    earlier = brokers.checkpoints.read(UPGRADE)
    if earlier is None:
        return False
    is_stopped = len(_list_running_images(brokers)) > 1 or bool(brokers.list_unavailable())
    return earlier["image"] == target.image or is_stopped


def _refuse_earlier_file(
    stack: MaintainedStack, region_brokers: Iterable[Brokers], target: UpgradeTarget
) -> None:
    """A stack file from before the upgrade, as in another checkout, would take brokers back at once."""
    declared = _read_declared(stack).regions
    refuse_if_any(
        "continue the upgrade",
        (
            f"brokers of {brokers.region} run {target.image}, and {stack.file.name} has {was.image}"
            for brokers in region_brokers
            if (was := declared[brokers.region].broker).image != target.image
            and _read_template_image(brokers) == target.image
        ),
        "Use the stack file that the interrupted run has edited. Or give these regions the new "
        "broker.image and broker.version.",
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


def _parse_version(text: str) -> tuple[int, ...]:
    return tuple(int(part) for part in re.findall(r"\d+", text)[:3])


def _list_running_images(brokers: Brokers) -> set[str]:
    return {
        container["image"]
        for pod in brokers.fetch_pods().values()
        for container in pod["spec"]["containers"]
        if container["name"] == "rabbitmq"
    }


def _read_template_image(brokers: Brokers) -> str:
    return brokers.fetch_stateful_set()["spec"]["template"]["spec"]["containers"][0]["image"]


def _build_image_edits(stack: MaintainedStack, region: str, target: UpgradeTarget) -> Edits:
    missing = _select_unwritten(stack.read_settings().regions[region].broker, target)
    return {broker_key(region, key): value for key, value in missing.items()}


def _select_unwritten(broker: Broker, target: UpgradeTarget) -> dict[str, str]:
    """Returns the target's settings that the file lacks. A default would not move a deployed region."""
    written = {"version": parse_image_series(target.image), **_dump_written(broker)}
    values = {"image": target.image, "version": target.series}
    return {key: value for key, value in values.items() if value != written.get(key)}


def _dump_written(broker: Broker) -> dict[str, str]:
    return broker.model_dump(include={"image", "version"}, exclude_unset=True)


def _build_common_edits(stack: MaintainedStack, target: UpgradeTarget) -> Edits:
    """Returns the edits by which an image that all regions run by now becomes the common setting."""
    settings, edits = stack.read_settings(), dict[Key, str | None]()
    brokers = [region.broker for region in settings.regions.values()]
    if not any("image" in _select_unwritten(broker, target) for broker in brokers):
        for key, value in _select_unwritten(settings.broker, target).items():
            edits["broker", key] = value
        for key in ("image", "version"):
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


def _upgrade_region(
    stack: MaintainedStack, brokers: Brokers, target: UpgradeTarget, before: UpgradeTarget
) -> None:
    region, text = brokers.region, stack.read_text()
    edits = dict(_build_image_edits(stack, region, target))
    earlier = (_is_unfinished(brokers, target) and brokers.checkpoints.read(UPGRADE)) or {}
    undo = {key: stack.read_value(key) for key in edits}
    written = _dump_written(stack.read_settings().regions[region].broker)
    if not names_series(written) and before.series != target.series:
        # Otherwise the region would keep the series that the failed update has given its StatefulSet.
        undo[broker_key(region, "version")] = before.series
    if not earlier:
        brokers.checkpoints.write(UPGRADE, {"image": target.image, "values": list(undo.items())})
    elif earlier["image"] == target.image:
        undo |= {tuple(key): value for key, value in earlier["values"]}
    has_no_rollout = stack.read_settings(edits).regions[region].broker.update_strategy == "OnDelete"
    try:
        if has_no_rollout and brokers.fetch_replica_count() == 1 and brokers.list_unavailable():
            _replace_only_brokers_image(brokers, target)
        # The plan has refused a series below that of any running broker.
        is_lower = _parse_version(target.series) < _parse_version(before.series)
        stack.edit_and_deploy(edits, [f"series/{region}"] if is_lower or earlier else [])
        if has_no_rollout:
            _restart_outdated_brokers(brokers)
    except WarrenError as error:
        if error.exit_code == INTERRUPTED:
            raise
        if target.image in _list_running_images(brokers):
            remedy = f"{error.remedy} {describe_rollback(region, target, before)}"
            raise WarrenError(f"{error.message} No further broker was restarted.", remedy) from None
        stack.progress(f"{error.message.strip()} Undoing the edits of the stack file.")
        _undo_edits(stack, text, edits, undo)
        stack.deployment.apply([f"series/{region}"])
        if earlier.get("image") in (None, target.image):
            brokers.checkpoints.delete(UPGRADE)
        raise WarrenError(
            f"{target.image} was not deployed to {region}: {error.message}",
            "No broker was restarted there, and its settings are as before.",
        ) from None
    if common := _build_common_edits(stack, target):
        stack.edit_and_deploy(common)
    stack.deployment.wait_until_healthy()
    members.rebalance_leaders(brokers)
    brokers.checkpoints.delete(UPGRADE)


def _undo_edits(stack: MaintainedStack, before: str, edits: Edits, undo: Edits) -> None:
    """Restores only these keys: others may have written to the file meanwhile, such as a failover."""
    stack.check_locks()
    now = stack.read_text()
    restored = apply_edits(now, undo)
    if now == apply_edits(before, edits) and parse_yaml(restored) == parse_yaml(before):
        restored = before  # with its own quotes
    stack_file.replace_file(stack.file, restored)


def _restart_outdated_brokers(brokers: Brokers) -> None:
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
    rolling.restart_one_by_one(brokers, restart.sort_for_restart(brokers, due))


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
