"""What `docs/security.md#leaked-secrets` says of passwords: old ones are refused, and who was in is put out.

Links' certificates are tried in `test_link_rights.py`.
"""

from __future__ import annotations

import contextlib
import json
from pathlib import Path
from typing import Any

import pika
import pytest
from pika.exceptions import AMQPError

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from tests.lab.waiting import poll_until
from warren.clients.rabbitmq import Login, ManagementError, open_management
from warren.components.shared.stack_outputs import StackOutputs, parse_stack_outputs

pytestmark = pytest.mark.lab
REGIONS = ("east", "west")
LEAKED = {"consumer": 2, "monitoring": 2}


def outputs() -> StackOutputs[str]:
    """The stack's, as they are now."""
    return parse_stack_outputs(
        json.loads(warren("outputs", "--json", "--show-secrets", *EMBEDDED).stdout)
    )


def manages(estate: Estate, region: str, password: str) -> bool:
    """Whether the management API lets `monitoring` in."""
    login = Login(
        "monitoring", password, estate.outputs.ca, estate.outputs.regions[region].server_name
    )
    api = region_cluster(estate, region)
    try:
        with open_management(api, estate.outputs.namespace, "rabbitmq-0", login) as management:
            management.get("/api/whoami")
    except ManagementError as error:
        assert error.status == 401, error
        return False
    return True


def test_a_raised_generation_makes_other_passwords_and_the_old_ones_are_refused(
    drained_stack: Estate, tmp_path: Path
) -> None:
    def leaked(config: dict[str, Any]) -> None:
        config.setdefault("warren:topology", {})["password_generations"] = LEAKED

    old = drained_stack.outputs
    parameters = drained_stack.parameters("east", "consumer")
    parameters.heartbeat = 0  # nobody answers to any during `up`
    inside = pika.BlockingConnection(parameters)
    try:
        done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path, leaked))
        assert done.returncode == 0, done.stderr[-2000:]
        drained_stack.outputs = new = outputs()
        assert new.users["producer"] == old.users["producer"], "nobody said that it leaked"
        for region in REGIONS:
            drained_stack.connect(region, "consumer").close()
            with pytest.raises(AMQPError):
                drained_stack.connect(region, "consumer", old.users["consumer"])
            assert manages(drained_stack, region, new.operators[region]["monitoring"])
            assert not manages(drained_stack, region, old.operators[region]["monitoring"])
        with pytest.raises(AMQPError):
            inside.channel()
        again = drained_stack.connect("east", "consumer")
        disconnect = ("disconnect", "--user", "consumer", *EMBEDDED)
        # The management API lists a connection with its next statistics.
        poll_until(lambda: "east: 1 open" in warren(*disconnect, "--dry-run").stdout)
        done = warren(*disconnect)
        assert (done.returncode, done.stdout) == (0, "east: 1 closed\nwest: 0 closed\n"), (
            done.stderr
        )
        with pytest.raises(AMQPError):
            again.process_data_events(5)
            again.channel()
    finally:
        with contextlib.suppress(AMQPError):
            inside.close()
        done = warren("up", *EMBEDDED)
        drained_stack.outputs = outputs()
        assert done.returncode == 0, done.stderr[-2000:]
