"""What a step asks of GitHub, and how it writes to the run's page."""

from __future__ import annotations

import base64
import json
import os
from contextlib import suppress
from datetime import datetime
from http import HTTPStatus
from pathlib import Path, PurePosixPath
from typing import Any, Literal

import urllib3

from warren.clients.pools import create_pools, find_proxy
from warren.clients.reasons import explain_error, explain_status
from warren.errors import WarrenError

_ANSWER_SECONDS = 15
_CHECK_GITHUB = (
    "Check that GitHub is up and that the runner reaches it, and start the workflow again."
)
_REFUSALS = (401, 403, 404)
"""GitHub answers 404 for a private repository that a token may not read."""
_READING_WORKFLOWS = ("preview", "comment", "drift")
"""They take no lock. Any other workflow might, also one that the team has added."""


def annotate(level: Literal["notice", "warning", "error"], text: str) -> None:
    """Prints a line that GitHub also shows on the run's page."""
    escaped = text.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A")
    print(f"::{level}::{escaped}", flush=True)


def write_output(name: str, value: str) -> None:
    """Gives later steps an output of this step."""
    with Path(os.environ["GITHUB_OUTPUT"]).open("a", encoding="utf-8") as file:
        file.write(f"{name}={value}\n")


def list_possible_holders(locked: datetime) -> list[int]:
    """Returns the other runs that are in progress, and began before a lock was taken.

    Raises:
        WarrenError: GitHub does not answer, or refuses.
    """
    repository = f"{os.environ['GITHUB_API_URL']}/repos/{os.environ['GITHUB_REPOSITORY']}"
    runs = _fetch_field(
        f"{repository}/actions/runs?status=in_progress&per_page=100",
        "workflow_runs",
        os.environ["GH_TOKEN"],
        "actions: read",
    )
    return [
        run["id"]
        for run in runs
        if str(run["id"]) != os.environ["GITHUB_RUN_ID"]
        and PurePosixPath(run["path"]).stem not in _READING_WORKFLOWS
        and datetime.fromisoformat(run["run_started_at"]) <= locked
    ]


def fetch_subject() -> str:
    """Returns the subject of this job's OIDC token, which a cloud's role has to trust.

    Raises:
        WarrenError: GitHub does not answer, or refuses.
    """
    token = _fetch_field(
        os.environ["ACTIONS_ID_TOKEN_REQUEST_URL"],
        "value",
        os.environ.get("ACTIONS_ID_TOKEN_REQUEST_TOKEN", ""),
        "id-token: write",
    )
    claims = token.split(".")[1]
    return json.loads(base64.urlsafe_b64decode(f"{claims}=="))["sub"]


def _fetch_field(url: str, field: str, token: str, permission: str) -> Any:
    try:
        with create_pools(find_proxy(url)).request(
            "GET",
            url,
            headers={"Authorization": f"Bearer {token}"},
            timeout=_ANSWER_SECONDS,
            retries=urllib3.Retry(None, connect=0, read=0, other=0, redirect=5),
            preload_content=False,
        ) as answer:
            _check_status(answer, permission)
            return answer.json()[field]
    except urllib3.exceptions.HTTPError as error:
        reason = explain_error(error, _ANSWER_SECONDS, _ANSWER_SECONDS)
        raise WarrenError(f"GitHub {reason.text}.", _CHECK_GITHUB) from None
    except ValueError:
        raise WarrenError("GitHub's answer is no JSON.", _CHECK_GITHUB) from None
    except KeyError, TypeError:
        raise WarrenError(f"GitHub's answer lacks `{field}`.", _CHECK_GITHUB) from None


def _check_status(answer: urllib3.BaseHTTPResponse, permission: str) -> None:
    is_limited = answer.status == HTTPStatus.TOO_MANY_REQUESTS
    if answer.status == HTTPStatus.FORBIDDEN:
        # Only the message tells a secondary rate limit from a missing permission.
        with suppress(urllib3.exceptions.HTTPError):
            is_limited = b"rate limit" in answer.read(1024)
    if is_limited:
        raise WarrenError(
            "The repository's workflows have reached GitHub's rate limit.",
            "Start the workflow again later: the limit lasts from a minute to an hour.",
        )
    if answer.status in _REFUSALS:
        raise WarrenError(
            f"GitHub refuses the request: {answer.status} {answer.reason}.",
            f"Check that the job has the permission `{permission}`, and start the workflow again.",
        )
    if answer.status >= HTTPStatus.BAD_REQUEST:
        raise WarrenError(f"GitHub {explain_status(answer.status)}.", _CHECK_GITHUB)
