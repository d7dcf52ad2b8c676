"""The regions' journals of promotions.

Each region has one in a ConfigMap beside its brokers. It is written with the resourceVersion that was read,
so that only one of two simultaneous promotions succeeds. Brokers and agents do not need it: they store the
roles themselves, and a journal of their own, which is read with it.
"""

from __future__ import annotations

import getpass
import os
import socket
import time
import uuid
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.clients.reasons import UnansweredError
from warren.clients.stack.region import LiveRegion
from warren.errors import WarrenError
from warren.recover.journal.entry import (
    TIME_FORMAT,
    Entry,
    PromotionKind,
    merge_journals,
    parse_entries,
    serialize_newest_entries,
)
from warren.recover.journal.records import read_records

CONFIG_MAP_NAME = "warren-journal"
JOURNAL_KEY = "journal.json"
WRITE_ATTEMPTS = 5
"""How often a write is tried that conflicts with others."""


def format_utc_now() -> str:
    return time.strftime(TIME_FORMAT, time.gmtime())


def create_entry(to: str, lost: str, epoch: int, kind: PromotionKind = "failover") -> Entry:
    """Creates the entry for a promotion by this process."""
    return Entry(
        identity=f"{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}-{uuid.uuid4().hex[:4]}",
        kind=kind,
        to=to,
        lost=lost,
        epoch=epoch,
        by=describe_user(),
        process=os.getpid(),
        holder=uuid.uuid4().hex,
        beat=0,
        began=format_utc_now(),
    )


def describe_user() -> str:
    """Returns who runs this process, as user@host."""
    return f"{_user_name()}@{socket.gethostname()}"


def _user_name() -> str:
    try:
        return getpass.getuser()
    except OSError, KeyError:  # the user has no passwd entry
        return str(os.getuid())


class SilentJournalError(WarrenError):
    """A region's journal cannot be read or written."""


class Journal:
    """The journal of one region. `ask_agents` returns the report of its active agent, or None."""

    def __init__(
        self,
        region: str,
        cluster: Cluster,
        namespace: str,
        ask_agents: Callable[[], Mapping[str, Any] | None] = lambda: None,
    ) -> None:
        self.region = region
        self._ask_agents = ask_agents
        self._cluster = cluster
        self._ref = ObjectRef("v1", "ConfigMap", namespace, CONFIG_MAP_NAME)

    def read_entries(self) -> list[Entry]:
        """Reads all entries, oldest first, with those of the agents if they answer.

        Raises:
            SilentJournalError: The journal cannot be read.
        """
        written = parse_entries(self._journal_text(self._fetch_config_map()))
        recorded = read_records(self.region, self._ask_agents())
        return merge_journals([written, recorded]) if recorded else written

    def update_entries(self, update: Callable[[Sequence[Entry]], Sequence[Entry]]) -> None:
        """Updates the entries that commands have written.

        Args:
            update: Returns the new entries from the current ones; called again after a conflict. May raise to
                cancel the update.

        Raises:
            SilentJournalError: The journal cannot be written.
        """
        for _ in range(WRITE_ATTEMPTS):
            config_map = self._fetch_config_map()
            text = serialize_newest_entries(update(parse_entries(self._journal_text(config_map))))
            body = config_map or {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "metadata": {
                    "name": self._ref.name,
                    "namespace": self._ref.namespace,
                    "labels": {"app.kubernetes.io/part-of": "warren"},
                },
            }
            body["data"] = {**(body.get("data") or {}), JOURNAL_KEY: text}
            try:
                if config_map is None:
                    self._cluster.request("POST", self._ref.path(with_name=False), body)
                else:
                    # With the resourceVersion that was read: a conflict if somebody else has written since.
                    self._cluster.request("PUT", self._ref.path(), body)
            except ApiError as error:
                if error.status != 409:
                    raise self._build_access_error(str(error)) from None
            except UnansweredError as error:
                raise self._build_access_error(str(error)) from None
            else:
                return
        raise self._build_access_error(f"{WRITE_ATTEMPTS} write conflicts in a row")

    def _fetch_config_map(self) -> dict[str, Any] | None:
        try:
            return self._cluster.get(self._ref)
        except (ApiError, UnansweredError) as error:
            raise self._build_access_error(str(error)) from None

    @staticmethod
    def _journal_text(config_map: dict[str, Any] | None) -> str | None:
        return ((config_map or {}).get("data") or {}).get(JOURNAL_KEY)

    def _build_access_error(self, reason: str) -> SilentJournalError:
        return SilentJournalError(
            f"Cannot access the journal of {self.region} ({self._ref}): {reason}.",
            "Fix this, and run the command again.",
        )


def open_journals(regions: Mapping[str, LiveRegion], agents_of: str | None = None) -> list[Journal]:
    """Returns the regions' journals, always in the same order.

    With `agents_of`, only its agents are asked.
    """
    return [
        Journal(name, region.cluster, region.namespace, region.fetch_agent_state)
        if agents_of in (None, name)
        else Journal(name, region.cluster, region.namespace)
        for name, region in sorted(regions.items())
    ]


def read_journals(
    journals: Sequence[Journal], to: str
) -> tuple[list[tuple[Journal, list[Entry]]], list[str]]:
    """Returns the readable journals with their entries, and why the others cannot be read.

    Raises:
        SilentJournalError: The journal of `to`, the only one that is required, cannot be read.
    """
    contents: list[tuple[Journal, list[Entry]]] = []
    errors: list[str] = []
    for journal in journals:
        try:
            contents.append((journal, journal.read_entries()))
        except SilentJournalError as error:
            if journal.region == to:
                raise
            errors.append(error.message)
    return contents, errors


def read_merged_entries(journals: Sequence[Journal], to: str) -> tuple[list[Entry], list[str]]:
    """Returns the merged entries of the readable journals, and why the others cannot be read."""
    contents, errors = read_journals(journals, to)
    return merge_journals([entries for _, entries in contents]), errors


def has_unfinished_entry(journals: Sequence[Journal], promotion: Entry) -> bool:
    """Whether an earlier run of a promotion is unfinished."""
    return any(
        not entry.ended and entry.is_same_promotion(promotion)
        for _, entries in read_journals(journals, promotion.to)[0]
        for entry in entries[-1:]
    )
