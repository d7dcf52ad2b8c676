"""The agent on real brokers: a link that carries nothing is seen, another agent takes over, and other code
reaches it without a restart of a broker.
"""

from __future__ import annotations

import contextlib
import json
import time

import pytest

from tests.erlang.toolchain import toolchain
from tests.lab.agents import (
    fetch_agent_page,
    find_active_pod,
    read_agent_state,
    update_agent_code_and_back,
)
from tests.lab.conftest import warren
from tests.lab.dev_stack import find_federation_link
from tests.lab.kube import kill_agent_in_pod, region_cluster, run_in_broker
from tests.lab.messaging import Estate
from tests.lab.waiting import poll_until
from warren.clients.objects import ObjectRef

pytestmark = pytest.mark.lab


def _lag(estate: Estate) -> float:
    links = (read_agent_state(estate, "west") or {}).get("links", [])
    return max((item["lag_seconds"] for item in links if item["by"] == "heartbeat"), default=-1)


HEARTBEATS = "warren.heartbeat"
UNBIND = """
X = {resource, <<"shop">>, exchange, <<"warren.heartbeat">>},
[rabbit_binding:remove(B, <<"test">>) || B <- rabbit_binding:list_for_source(X)], done.
"""


def test_lag_grows_on_a_running_link_that_carries_nothing(drained_stack: Estate) -> None:
    poll_until(lambda: 0 <= _lag(drained_stack) < 2)
    assert "done" in run_in_broker(drained_stack, "east", "rabbitmqctl", "eval", UNBIND)
    try:
        poll_until(lambda: _lag(drained_stack) > 5)
        first = _lag(drained_stack)
        time.sleep(5)
        assert _lag(drained_stack) > first + 3
        status = json.loads(warren("status", "--json", "--engine", "embedded").stdout)
        assert find_federation_link(status)["lag_seconds"] > 5
    finally:
        done = warren("up", "--stack", "dev", "--engine", "embedded")
    assert done.returncode == 0, done.stderr[-2000:]
    poll_until(lambda: 0 <= _lag(drained_stack) < 2)


def _started(estate: Estate, region: str) -> dict[str, tuple[str, int]]:
    """Of each container of the region's brokers, who and how often it was restarted."""
    api = region_cluster(estate, region)
    found: dict[str, tuple[str, int]] = {}
    for number in range(3):
        pod = api.get(ObjectRef("v1", "Pod", estate.outputs.namespace, f"rabbitmq-{number}"))
        assert pod is not None
        for item in pod["status"]["containerStatuses"]:
            found[f"{number} {item['name']}"] = (item["containerID"], item["restartCount"])
    return found


def test_agent_reloads_changed_code_without_a_restart(drained_stack: Estate) -> None:
    before = _started(drained_stack, "west")
    update_agent_code_and_back(drained_stack, ["west"])
    assert _started(drained_stack, "west") == before


def test_agent_metrics_pass_promtool(drained_stack: Estate) -> None:
    page = fetch_agent_page(
        drained_stack, "east", find_active_pod(drained_stack, "east"), "/metrics"
    )
    for name in ("warren_warden_active", "warren_queue_oldest_message_age_seconds"):
        assert f"# HELP {name} " in page
    with toolchain().workspace({"page": page}) as space:
        done = space.run("promtool check metrics < page")
    assert (done.code, done.output) == (0, "")


def test_another_agent_becomes_active_when_the_active_one_is_gone(drained_stack: Estate) -> None:
    first = find_active_pod(drained_stack, "west")
    kill_agent_in_pod(drained_stack, "west", first)
    poll_until(lambda: find_active_pod(drained_stack, "west") != first)

    def is_back_and_waiting() -> bool:
        with contextlib.suppress(OSError):
            state = json.loads(fetch_agent_page(drained_stack, "west", first, "/state") or "{}")
            return state.get("active") is False and state["measuring"] != "none"
        return False

    poll_until(is_back_and_waiting)
