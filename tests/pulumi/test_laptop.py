"""The steps of examples/laptop, on two regions of the lab in place of kind's clusters."""

import sys

import pytest

from tests.pulumi.conftest import ROOT, needs_pulumi, needs_root
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

_ADDRESS = "jsonpath={.items[0].status.addresses[0].address}"
_ROLES = 'primary="east", standby=["west"], epoch=1'
_AFTER_LOSS = 'primary="west", standby=["east"], epoch=2, lost=["east"]'


def run_client(stack, action, user, region):
    """The client ends after ten confirmed or consumed messages."""
    file = stack.directory / f"{user}.json"
    file.write_text(
        stack.warren("client", "--user", user, "--region", region, "--json", "--show-secrets")
    )
    stack.site.run(sys.executable, "-m", "examples.client", action, "--settings", file, cwd=ROOT)


def test_messages_sent_to_a_node_port_survive_a_failover(start_site):  # noqa: F811
    lab, site = start_site("east", "west")
    stack = OwnStack(site, "laptop")
    for name in ("east", "west"):
        stack.pulumi("config", "set", name, site.kubectl(name, "get", "nodes", "-o", _ADDRESS))
    program = (ROOT / "examples/laptop/__main__.py").read_text().replace("kind-", "")
    stack.write_text(program)
    stack.up()
    run_client(stack, "publish", "shop", "east")
    stack.await_replica(10)
    lab.cut("east")
    stack.write_text(program.replace(_ROLES, _AFTER_LOSS))
    stack.up()
    run_client(stack, "consume", "worker", "west")
