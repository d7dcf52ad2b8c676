"""The temporary vhost and user of a run. No link carries the vhost, and the user has rights in no other."""

from __future__ import annotations

import re
import secrets
import time
from collections.abc import Generator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

from warren.clients.objects import ObjectRef
from warren.clients.stack.region import ACCESS_ERRORS, LiveRegion, api_path
from warren.clients.stack.temporary import create_user
from warren.errors import WarrenError
from warren.observe.load.profiles import Profile
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command, suggest_kubectl

EXCHANGE = "load"
QUEUE_BYTES = 64 * 2**20
"""A queue refuses messages above this size, and a stream drops its oldest."""
SPARE_SECONDS = 900
"""Beyond its duration, after which a run counts as abandoned."""

_NAME = re.compile(r"warren-load-(\d{10})-[0-9a-f]{8}")


@dataclass(frozen=True)
class ScratchVhost:
    """What a run may use.

    Attributes:
        name: the name of its vhost, user and pod. It contains the time at which they expire.
    """

    name: str
    password: str = field(repr=False)


def queue_name(number: int) -> str:
    """Returns the name of a test queue. By its prefix, recovery knows that it is not an application's."""
    return f"warren.load.{number}"


def is_abandoned(name: str) -> bool:
    """Returns whether a vhost or user is of a run that should have ended."""
    found = _NAME.fullmatch(name)
    return found is not None and int(found[1]) < time.time()


@contextmanager
def create_scratch_vhost(
    region: LiveRegion, profile: Profile, progress: Progress
) -> Generator[ScratchVhost]:
    """Creates vhost, user and queues. Deletes them and the run's pod at the end, and first those of killed
    runs.

    Raises:
        WarrenError: the region does not answer, or has a resource alarm.
    """
    with region.management() as api:
        names = {item["name"] for kind in ("vhosts", "users") for item in api.get(api_path(kind))}
    for name in sorted(filter(is_abandoned, names)):
        _delete_objects(region, name, progress)
    with region.management() as api:
        if api.run_health_check("alarms")["status"] != "ok":
            raise WarrenError(
                f"{region.name} has a memory or disk alarm, so no load was started.",
                f"`{suggest_command('warren health')}` shows the broker and the remedy.",
            )
    expires = int(time.time() + profile.seconds + SPARE_SECONDS)
    name = f"warren-load-{expires}-{secrets.token_hex(4)}"
    try:
        progress(f"creating the temporary vhost and user {name}")
        yield _create_objects(region, name, profile)
    finally:
        _delete_objects(region, name, progress)


def _create_objects(region: LiveRegion, name: str, profile: Profile) -> ScratchVhost:
    with region.management() as api:
        # RabbitMQ gives the creator of a vhost all rights in it.
        api.put(api_path("vhosts", name), {"description": "temporary, of warren load"})
        password = create_user(api, name, [name], read=".*", write=".*")
        api.put(api_path("exchanges", name, EXCHANGE), {"type": "topic", "durable": True})
        for number, (kind, key) in enumerate(
            zip(profile.queues, profile.routing_keys, strict=True)
        ):
            queue, arguments = queue_name(number), _queue_arguments(kind, profile)
            api.put(api_path("queues", name, queue), {"durable": True, "arguments": arguments})
            api.post(api_path("bindings", name, "e", EXCHANGE, "q", queue), {"routing_key": key})
    return ScratchVhost(name, password)


def _queue_arguments(kind: str, profile: Profile) -> dict[str, Any]:
    common = {"x-queue-type": kind, "x-max-length-bytes": QUEUE_BYTES}
    if kind == "stream":
        # Retention deletes whole segments only.
        return {**common, "x-stream-max-segment-size-bytes": QUEUE_BYTES // 4}
    return {**common, "x-overflow": "reject-publish", "x-single-active-consumer": profile.ordered}


def _delete_objects(region: LiveRegion, name: str, progress: Progress) -> None:
    """Tries each deletion, and raises nothing: that would hide the run's result or error."""
    progress(f"deleting {name}")
    left: list[str] = []
    try:
        pod = ObjectRef("v1", "Pod", region.namespace, name)
        if region.cluster.get(pod):
            region.cluster.delete(pod)
    except ACCESS_ERRORS:
        left.append(f"delete pod {name}")
    for kind in ("user", "vhost"):
        try:
            with region.management() as api:
                api.delete(api_path(f"{kind}s", name))
        except WarrenError:
            left.append(f"exec {region.pods[0]} -- rabbitmqctl delete_{kind} {name}")
    for command in left:
        kubectl = suggest_kubectl(region.cluster, region.namespace, command)
        progress(f"{region.name} did not confirm a deletion. Run: {kubectl}")
