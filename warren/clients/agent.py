"""Reads the state of a region's agents (`/state`), by a port-forward through its Kubernetes API.

The state is optional for callers: all errors count as no answer.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, cast

lazy import urllib3

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import UnansweredError
from warren.clients.streams import connect_https

if TYPE_CHECKING:
    from warren.clients.rabbitmq import Login

PORT = 15681
SECONDS = 3.0
"""Timeout of each step. An agent answers from memory."""
MAX_BYTES = 8 * 1024 * 1024
"""Bytes of an answer that are read."""
MAX_ASKED = 3
"""Agents that are asked at most: a lost one, one that names the active one, and that one."""

AgentState = Mapping[str, Any]


def fetch_state(
    cluster: Cluster,
    namespace: str,
    pods: Sequence[str],
    login: Login,
    seconds: float = SECONDS,
) -> AgentState | None:
    """Returns the state that a region's active agent reports; None if none answers.

    The agent of a broker that is cut off takes itself for the active one. Its state is returned only if no
    agent reaches a majority of the brokers.

    Args:
        pods: ready brokers. An agent that is not active names the one that is.
        login: the CA and the name in the certificate; there is no authentication.
        seconds: timeout of each step.
    """
    waiting, of_minority = list(pods), None
    for _ in range(min(len(waiting), MAX_ASKED)):
        answer = _fetch_pod_state(cluster, namespace, waiting.pop(0), login, seconds)
        if answer is None:
            continue
        absent = list_brokers(answer, "absent")
        if answer.get("active") is not True:
            waiting.sort(key=parse_pod_name(str(answer.get("measuring", ""))).__ne__)
        elif not absent or len(list_brokers(answer, "running")) > len(absent):
            return answer
        else:
            of_minority = of_minority or answer
    return of_minority


def list_brokers(state: AgentState | None, which: Literal["running", "absent"]) -> list[str]:
    """Returns the pods of the brokers that an agent finds running, or absent."""
    brokers = cast("Mapping[str, list[str]]", (state or {}).get("brokers") or {})
    return [parse_pod_name(node) for node in brokers.get(which, [])]


def parse_pod_name(node: str) -> str:
    """Returns the pod of a broker's or an agent's Erlang node."""
    return node.partition("@")[2].partition(".")[0]


def _fetch_pod_state(
    cluster: Cluster, namespace: str, pod: str, login: Login, seconds: float
) -> AgentState | None:
    status, body = fetch_page(cluster, namespace, pod, login, "/state", seconds)
    if status != 200:
        return None
    try:
        answer: object = json.loads(body)
    except ValueError:
        return None
    return cast("AgentState", answer) if isinstance(answer, dict) else None


def fetch_page(
    cluster: Cluster,
    namespace: str,
    pod: str,
    login: Login,
    path: str,
    seconds: float = SECONDS,
) -> tuple[int, bytes]:
    """Returns a page of the agent in one pod: HTTP status and body; status 0 if it does not answer."""
    try:
        with (
            connect_https(
                cluster, namespace, pod, PORT, seconds, ca=login.ca, server_name=login.server_name
            ) as pool,
            pool.request("GET", path, preload_content=False) as answer,
        ):
            return answer.status, answer.read(MAX_BYTES)
    except ApiError, UnansweredError, OSError, urllib3.exceptions.HTTPError:
        return 0, b""
