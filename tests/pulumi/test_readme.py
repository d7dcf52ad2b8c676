"""The README's program and three jobs run as written. `test_journey.py` has the README's stack file."""

from __future__ import annotations

import json
import re
import sys

import pytest

from tests.pulumi import checkpoints
from tests.pulumi.conftest import REGIONS, ROOT, needs_pulumi, needs_root
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack, consume, name_messages, publish
from tests.pulumi.readme_stack import DEPLOY, FAIL_OVER, PREVIEW
from tests.support.pages import read_blocks
from tests.support.patience import PATIENCE
from warren.lab.monitoring import MONITORING

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]


def test_the_readmes_commands_fail_its_program_over_and_no_confirmed_message_is_missing(start_site):  # noqa: F811
    lab, site = start_site(*REGIONS)
    (program,) = read_blocks("README.md", "python")
    stack = OwnStack(site, "shop", has_stack=False)
    site.environment |= {"PULUMI_SKIP_CONFIRMATIONS": "true", **checkpoints.AFTER_EACH_STEP}

    def run(script):
        return site.run("bash", "-e", "-c", script, cwd=stack.directory)

    def run_client(action, user, *arguments):
        """The client asks the program's name servers, since nobody has delegated the domain."""
        file = stack.directory / f"{user}.json"
        file.write_text(outputs["credentials"]["east"][user]["client.json"])
        assert json.loads(file.read_text())["host"] == "amqp.rabbit.example.com"
        servers = [f"--dns={address}" for address in outputs["name_servers"]]
        command = [
            sys.executable,
            "-m",
            "examples.client",
            action,
            f"--settings={file}",
            *servers,
            *arguments,
        ]
        return site.run("bash", "-c", 'timeout "$@" 2>&1', "-", str(PATIENCE), *command, cwd=ROOT)

    stack.write_text(program)
    run(DEPLOY)
    outputs = stack.read_outputs()
    assert "100 confirmed" in run_client("publish", "shop", "--count", "100")
    stack.await_replica(100)

    stack.write_text(program.replace("queues={", 'queues={"invoices": {}, '))
    assert "queues.invoices" in run(PREVIEW)

    lab.cut("east")
    assert "west has opened to applications" in run(FAIL_OVER)
    assert "10 confirmed" in run_client("publish", "shop", "--count", "10")
    consumed = run_client("consume", "worker", "--count", "110")
    assert len(set(re.findall(r"^(\S+) message \d+$", consumed, re.M))) == 110


def test_the_readmes_program_fails_over_with_monitoring_and_config_maps_that_change_in_place(
    start_site,  # noqa: F811
):
    """A cloud's `Cluster` makes such a provider. The README's own replaces each ConfigMap."""
    lab, site = start_site(*REGIONS, images=[MONITORING])
    (program,) = read_blocks("README.md", "python")
    mutable = program.replace("context=name", "context=name, enable_config_map_mutable=True")
    assert mutable != program
    stack = OwnStack(site, "shop", has_stack=False)
    stack.write_text(
        f'{mutable}\nmq.Monitoring("east", cluster=east)\nmq.Monitoring("west", cluster=west)\n'
    )
    site.environment |= {"PULUMI_SKIP_CONFIRMATIONS": "true", **checkpoints.AFTER_EACH_STEP}
    site.run("bash", "-e", "-c", DEPLOY, cwd=stack.directory)
    users, orders = stack.read_outputs()["credentials"], name_messages("order")
    publish(users["east"]["shop"], "east", "orders", "new", orders)
    stack.await_replica(len(orders))

    lab.cut("east")
    said = site.run("bash", "-e", "-c", FAIL_OVER, cwd=stack.directory)
    assert "west has opened to applications" in said
    assert re.search(r"ConfigMap \S*west-names-zone updated", said)
    assert re.search(r"ConfigMap \S*west\S*-prometheus-\d updated", said)
    consume(users["west"]["worker"], "west", "orders.work", orders)
