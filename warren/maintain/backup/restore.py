"""Restores definitions and messages in a region."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator
from dataclasses import dataclass

from warren.clients.agent import parse_pod_name
from warren.clients.rabbitmq import Management
from warren.clients.stack.owners import read_owners
from warren.clients.stack.region import (
    POLL_SECONDS,
    RESERVED_PREFIXES,
    LiveRegion,
    api_path,
    is_fenced,
    list_queues,
)
from warren.components.settings.models.links.replication import has_replication
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.quantities import format_size
from warren.errors import WarrenError
from warren.maintain.backup import definitions, other_stack
from warren.maintain.backup.contents import BackupContents, QueueCount
from warren.maintain.backup.copies.delivery import deliver_selection
from warren.maintain.backup.replica_delivery import deliver_queue
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.detection.roles import parse_role

_TICK_SECONDS = 6.0
"""A quorum queue reports its length every five seconds."""
_COUNT_SECONDS = 30.0


@dataclass(frozen=True)
class RestoreOptions:
    """The options of a restore.

    Attributes:
        into: a queue to fill instead of the original; created if it is missing.
        replace: purge the queues first, and overwrite definitions that have changed.
        partial: go on although messages may be missing.
        is_from_other_stack: whether another stack has taken the backup.
    """

    into: str | None = None
    replace: bool = False
    partial: bool = False
    is_from_other_stack: bool = False


class Restore:
    """A restore that is prepared, and has changed nothing yet.

    Attributes:
        held: number of messages in each queue to fill, by vhost and name; None if it does not answer.
        reasons: what blocks it, each with its remedy.
        missing: after the run, queues that hold fewer messages than were restored, and have no consumer.

    Raises:
        WarrenError: the region does not answer, or the backup is of a newer RabbitMQ.
    """

    def __init__(
        self, region: LiveRegion, contents: BackupContents, options: RestoreOptions
    ) -> None:
        self.region, self.contents, self.options = region, contents, options
        self._queues = sorted(
            {(vhost, options.into or name) for vhost, names in contents.counts for name in names}
        )
        self._arguments = {
            (queue.vhost, queue.name): queue.arguments
            for queue in contents.queues
            if options.into is None
        }
        self.changes = definitions.DefinitionChanges([], [], [])
        self.missing: list[str] = []
        with region.management() as management:
            declared = region.declared.document
            if options.is_from_other_stack:
                owners = read_owners(region.cluster, region.namespace)
                declared = other_stack.merge_declarations(declared, owners)
                contents.notes += other_stack.list_forwarding_shovels(management, self._queues)
            if contents.definitions is not None:
                live = definitions.export_definitions(management)
                definitions.refuse_newer_series(contents.definitions, live)
                self.changes = definitions.plan_changes(
                    contents.definitions,
                    live,
                    then=contents.declared,
                    now=declared,
                    replace=options.replace,
                )
            there = {(item["vhost"], item["name"]): item for item in list_queues(management)}
            self.reasons = [
                *list_brokers_without_room(management, contents),
                *self._find_overflows(management),
            ]
        self.held: dict[tuple[str, str], int | None] = {
            key: there[key].get("messages") for key in self._queues if key in there
        }
        self.reasons += [*self._list_region_obstacles(), *self._list_queue_obstacles()]
        if not options.partial:
            self.reasons += [f"{gap} --partial restores the rest." for gap in contents.gaps]

    def _list_region_obstacles(self) -> Iterator[str]:
        into, region = self.options.into, self.region
        if self.contents.queues and not has_replication(region.declared.document):
            yield (
                f"These messages are restored by the replication's plugin, which {region.name} does not "
                "run. Give the region a standby, or choose another region with --region."
            )
        if into is None:
            if self.contents.counts and is_fenced(region.declared.document):
                found = parse_role(region.require_agent_state())
                if found is not None and not found.open:
                    yield (
                        f"{region.name} is closed to applications ({found.why}), so nobody would consume "
                        "the messages. Restore them in the primary, with --region."
                    )
        elif not into or into.startswith(RESERVED_PREFIXES):
            yield f"'{into}' is not a name for an application's queue. Choose another for --into."
        elif len(self.contents.counts) != 1:
            yield "--into takes the messages of one queue. Name it with --queue."
        elif any(
            route.ends_at_alternate for item in self.contents.selections for route in item.starts
        ):
            yield "An alternate exchange distributes these messages. Restore them without --into."

    def _list_queue_obstacles(self) -> Iterator[str]:
        for vhost, name in self._queues:
            queue = f"Queue {name} in vhost {vhost}"
            if (vhost, name) not in self.held:
                if self.options.into is None and (vhost, name) not in self._arguments:
                    yield (
                        f"{queue} is missing. Run `{suggest_command('warren up')}`, or restore it with "
                        "--queue and --into."
                    )
            elif (held := self.held[vhost, name]) is None:
                yield (
                    f"{queue} does not answer. Wait until `{suggest_command('warren status')}` shows it "
                    "running."
                )
            elif held and not self.options.replace:
                yield (
                    f"{queue} holds {held:,} messages. Restore beside it with --into, or delete them with "
                    "--replace."
                )

    def _list_targets(self, count: QueueCount) -> list[tuple[str, str]]:
        return sorted({(count.vhost, self.options.into or name) for name in count.queues})

    def _find_overflows(self, management: Management) -> Iterator[str]:
        """Yields the queues whose limits would drop or refuse restored messages."""
        queues = {
            (item["vhost"], item["name"]): item
            for item in management.get("/api/queues?disable_stats=true") or ()
        }
        for count in self.contents.counts.values():
            targets = self._list_targets(count)
            for key, needed in (("max-length", count.selected), ("max-length-bytes", count.bytes)):
                limits = [_read_limit(queues.get(target, {}), key) for target in targets]
                if needed > (limit := sum(limits)):
                    yield (
                        f"{_name_queues(targets)} has a {key} of {limit:,.0f}, and the restore needs "
                        f"{needed:,}. Raise that limit, or restore into a queue without it, with --queue "
                        "and --into."
                    )

    def _wait_for_restored_counts(self, progress: Progress) -> None:
        """Counts in the brokers: a queue also confirms messages that it then drops."""
        counts = [count for count in self.contents.counts.values() if count.restored]
        if not counts:
            return
        progress("counting the messages in the queues")
        if any(self.held.values()):
            time.sleep(_TICK_SECONDS)  # or the figure may be that from before the purge
        short = lacking = counts
        consumed: set[tuple[str, str]] = set()
        for _ in poll(_COUNT_SECONDS, every=POLL_SECONDS):
            with self.region.management() as management:
                held = {(x["vhost"], x["name"]): x.get("messages") for x in list_queues(management)}
                consumers = management.get("/api/consumers") or ()
            consumed |= {(x["queue"]["vhost"], x["queue"]["name"]) for x in consumers}
            for count in counts:
                count.held = sum(held.get(target) or 0 for target in self._list_targets(count))
            short = [count for count in counts if (count.held or 0) < (count.restored or 0)]
            lacking = [count for count in short if consumed.isdisjoint(self._list_targets(count))]
            if not lacking:
                break
        for count in short:
            queues = _name_queues(self._list_targets(count))
            if count in lacking:
                self.missing.append(
                    f"{queues} holds {count.held:,} of {count.restored:,} restored messages, and has no "
                    "consumer."
                )
            else:
                count.held = None
                progress(f"{queues} has consumers, so its messages could not be counted.")

    def _declare_queue(self, management: Management, key: tuple[str, str]) -> None:
        """Declares an application's queue with the arguments that it had, unless the definitions have
        created it."""
        if key in self._arguments:
            if management.get(api_path("queues", *key)) is not None:
                return
            if management.get(api_path("vhosts", key[0])) is None:
                management.put(api_path("vhosts", key[0]), {"default_queue_type": "quorum"})
        arguments = {**self._arguments.get(key, {}), "x-queue-type": "quorum"}
        management.put(api_path("queues", *key), {"durable": True, "arguments": arguments})

    def run(self, progress: Progress) -> None:
        """Restores, and records in the counts what was restored and what the queues hold afterwards.

        Raises:
            WarrenError: it failed, or the messages do not fit the policies that apply by now.
        """
        with self.region.management() as management:
            if self.changes.objects:
                progress(f"importing {len(self.changes.objects):,} definitions")
                definitions.import_objects(management, self.changes.objects)
            for key in self._queues:
                if key not in self.held:
                    self._declare_queue(management, key)
            # A new queue or an imported policy shows its limits only now.
            for reason in self._find_overflows(management):
                raise WarrenError(reason, "No message was deleted or restored.")
            # The purge of an empty queue would still end what a lost primary has yet to bring.
            for key, held in self.held.items():
                if held and self.options.replace:
                    management.delete(api_path("queues", *key, "contents"))
        for selection in self.contents.selections:
            vhost = selection.vhost
            progress(f"restoring messages of exchange {selection.exchange} in vhost {vhost}")
            routed = deliver_selection(
                self.region, vhost, selection, lambda _: self.options.into, progress
            )
            self.contents.record_routes(vhost, routed)
        for queue in self.contents.queues:
            progress(f"restoring messages of queue {queue.name} in vhost {queue.vhost}")
            target = (queue.vhost, self.options.into or queue.name)
            self.contents.record_queue(queue, deliver_queue(self.region, queue, target, progress))
        self._wait_for_restored_counts(progress)


def _name_queues(targets: list[tuple[str, str]]) -> str:
    return f"Queue {', '.join(name for _, name in targets)} in vhost {targets[0][0]}"


def _read_limit(queue: JsonMapping, key: str) -> float:
    """Returns the lower one of a queue's argument and its policy; infinity without both."""
    arguments: JsonMapping = queue.get("arguments") or {}
    policy: JsonMapping = queue.get("effective_policy_definition") or {}
    values = (arguments.get(f"x-{key}"), policy.get(key))
    return min((value for value in values if isinstance(value, int)), default=math.inf)


def list_brokers_without_room(management: Management, contents: BackupContents) -> Iterator[str]:
    """Yields the brokers on which the messages would raise an alarm, which blocks all publishers."""
    size = sum(count.bytes for count in contents.counts.values())
    for node in management.get("/api/nodes") if size else ():
        broker = parse_pod_name(node["name"])
        if node.get("mem_alarm") or node.get("disk_free_alarm"):
            yield (
                f"Broker {broker} has an alarm, and takes no messages. "
                f"`{suggest_command('warren health')}` has the remedy."
            )
        elif (
            isinstance(free := node.get("disk_free"), int) and size > free - node["disk_free_limit"]
        ):
            yield (
                f"Broker {broker} has no room for {format_size(size)} of messages. Raise "
                "broker.storage, or choose fewer queues with --queue."
            )
