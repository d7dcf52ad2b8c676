"""Asks `pulumi` for a stack's lock and for its last update, with the rights of a reader."""

from __future__ import annotations

import json
import re
import subprocess
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from warren.errors import WarrenError

_ANSWER_SECONDS = 60
_HOLDER = re.compile(r": created by (.*)@(\S*) \(pid (\d+)\) at (\S+)")
_HISTORY_LENGTH = 20
_CHECK_BACKEND = (
    "Check the environment's PULUMI_BACKEND_URL and its role's rights to the state, and start the workflow "
    "again."
)
_RENEWAL = "Renew the certificates of "
"""The beginning of the message of `warren renew`'s updates, which deploy no commit."""


class StateLostError(WarrenError):
    """The state's backend or the key of its secrets is out of reach."""


@dataclass(frozen=True)
class Lock:
    """An update's claim on a stack. Pulumi Cloud reports neither `host` nor `pid`."""

    user: str
    since: datetime
    host: str = ""
    pid: int = 0

    @property
    def name(self) -> str:
        """The time by which an operator names the lock."""
        return f"{self.since.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}"

    def describe(self) -> str:
        place = f" on {self.host} (process {self.pid})" if self.host else ""
        return f"locked by {self.user}{place} since {self.name}"


def read_locks(stack: str) -> list[Lock]:
    """Returns the stack's locks, the newest last.

    Raises:
        WarrenError: the backend does not answer, or does not have the stack.
    """
    if _read_json("whoami", "--json")["url"].startswith(("https://", "http://")):
        update = _read_json("stack", "--stack", stack, "--output", "json").get("currentOperation")
        if not update or update["kind"] == "preview":
            return []
        return [Lock(update["author"], datetime.fromisoformat(update["started"]))]
    # Pulumi has no command that shows a bucket's locks. A rename lists them before it does anything else,
    # and a rename to the present name goes no further: the name is taken, or a reader may not take the lock.
    answer = _run_pulumi("stack", "rename", stack, "--stack", stack).stderr
    locks = [
        Lock(user, datetime.fromisoformat(since), host, int(pid))
        for user, host, pid, since in _HOLDER.findall(answer)
    ]
    if not locks and "already exists" not in answer and not _is_write_refused(answer):
        raise WarrenError(
            f"Cannot read the lock of stack '{stack}': {answer.strip()}", _CHECK_BACKEND
        )
    return sorted(locks, key=lambda lock: lock.since)


def _is_write_refused(answer: str) -> bool:
    """Returns whether access was denied after the listing of the locks. S3's error names no file."""
    is_denied = re.search(r"\b403\b|(?i:permission ?denied)", answer) is not None
    return is_denied and "could not list bucket" not in answer


def remove_locks(stack: str) -> None:
    """Removes all locks of the stack, whoever holds them.

    Raises:
        WarrenError: Pulumi has failed.
    """
    _read_output("cancel", "--stack", stack, "--yes")


def read_deployed_commit(stack: str) -> str | None:
    """Returns the commit of the last update; None if that update has failed, or its commit is unknown.

    Raises:
        WarrenError: the backend does not answer.
    """
    size = str(_HISTORY_LENGTH)
    for update in _read_json("stack", "history", "--stack", stack, "--json", "--page-size", size):
        if update["kind"] == "update" and not update["message"].strip('"').startswith(_RENEWAL):
            is_success = update["result"] == "succeeded"
            return update["environment"].get("git.head") if is_success else None
    return None


def check_state(stack: str) -> None:
    """Reads the state and decrypts it, which the lock, the history and plain outputs do not need.

    Raises:
        StateLostError: that has failed.
    """
    done = _run_pulumi("stack", "export", "--stack", stack, "--show-secrets")
    if done.returncode:
        text = f"Cannot read the state of stack '{stack}': {done.stderr.strip()}"
        raise StateLostError(text, _CHECK_BACKEND)


def _read_json(*arguments: str) -> Any:
    return json.loads(_read_output(*arguments))


def _read_output(*arguments: str) -> str:
    done = _run_pulumi(*arguments)
    if done.returncode:
        raise WarrenError(
            f"`pulumi {' '.join(arguments)}` failed: {done.stderr.strip()}", _CHECK_BACKEND
        )
    return done.stdout


def _run_pulumi(*arguments: str) -> subprocess.CompletedProcess[str]:
    command = ["pulumi", *arguments, "--non-interactive", "--color", "never"]
    try:
        return subprocess.run(
            command, capture_output=True, text=True, timeout=_ANSWER_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        raise StateLostError(
            f"Pulumi's backend gave no answer in {_ANSWER_SECONDS} s.", _CHECK_BACKEND
        ) from None
