"""Compares the brokers' Erlang cookies with that of their Secret."""

from __future__ import annotations

import hashlib

from warren.clients.kubernetes import Cluster
from warren.clients.stack.region import ACCESS_ERRORS, explain_failure, read_secret
from warren.clients.streams import exec_in_pod
from warren.observe.health.findings import Check, Finding
from warren.project.suggestions import suggest_command

OLD_COOKIE = Check(
    "cookie",
    "warning",
    lambda _: f"Run `{suggest_command('warren up')}` before a broker restarts.",
    "maintenance#rotate",
)
_FILE = ".erlang.cookie"


def compare_cookie(cluster: Cluster, namespace: str, pod: str) -> Finding | str | None:
    """Returns a finding if a broker has another cookie, or why it could not be compared."""
    try:
        wanted = read_secret(cluster, namespace, "rabbitmq-cookie", _FILE)
        command = ["sh", "-c", f'sha256sum "$HOME/{_FILE}"']
        done = exec_in_pod(cluster, namespace, pod, command, container="rabbitmq")
    except ACCESS_ERRORS as error:
        return explain_failure(error)
    if done.code:
        return " ".join(done.stderr.split())
    if done.stdout.startswith(hashlib.sha256(wanted.encode()).hexdigest()):
        return None
    text = "its Erlang cookie is not that of the Secret, so a broker that restarts can't join it"
    return Finding(OLD_COOKIE, pod, text)
