"""Maintenance neither closes the primary nor replaces it.

The tests build on one another, in their order, and are the last of the area: they change the stack file.
"""

from __future__ import annotations

import contextlib
from collections.abc import Generator

import pytest
import yaml

from benchmarks.leases import watching_leases
from tests.lab.agents import update_agent_code_and_back
from tests.lab.automatic.estate import WITNESS, Voters
from tests.lab.automatic.ledger import check_ledger, publishing_everywhere
from tests.lab.images import NEW, tag_next_image
from tests.lab.kube import region_cluster

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


@pytest.fixture(scope="module", autouse=True)
def declare_east_primary(regions: Voters) -> None:
    regions.settle()
    regions.up("east", regions.role(WITNESS)["epoch"] + 1)


@contextlib.contextmanager
def keeping_east_open(voters: Voters) -> Generator[None]:
    epoch, api = voters.role(WITNESS)["epoch"], region_cluster(voters, "east")
    with (
        publishing_everywhere(voters) as ledger,
        watching_leases(api, voters.outputs.namespace) as ended,
    ):
        ledger.wait_for_confirms("east")
        yield
        ledger.wait_for_confirms("east")
    assert ended == set()
    assert (voters.role(WITNESS)["epoch"], ledger.count("west")) == (epoch, 0)
    check_ledger(voters, ledger)


def test_new_secrets_leave_the_primary_open(voters):
    refused = voters.attempt("rotate", "certificates", "--yes")
    assert "Cannot rotate the certificates of east" in refused.stderr
    with keeping_east_open(voters):
        voters.run("rotate", "certificates", "--region", "west", "--region", WITNESS, "--yes")
        voters.run("rotate", "cookie", "--yes")
        voters.run("rotate", "passwords", "--user", "monitoring", "--yes")


def test_new_code_for_the_agents_leaves_the_primary_open(voters):
    with keeping_east_open(voters):
        update_agent_code_and_back(voters, ["east", "west", WITNESS])


def test_an_upgrade_of_all_voters_leaves_the_primary_open(voters):
    tag_next_image(voters.lab)
    with keeping_east_open(voters):
        voters.run("upgrade", "--image", NEW, "--yes")


def test_draining_and_restarting_the_primary_leaves_it_open(voters):
    with keeping_east_open(voters):
        voters.run("restart", "--region", "east", "--yes")


@pytest.mark.parametrize("count", ["5", "3"])
def test_scaling_the_primary_leaves_it_open(voters, count):
    with keeping_east_open(voters):
        voters.run("scale", "--region", "east", count, "--yes")


def test_a_primary_needs_no_lease_once_it_is_turned_off(voters):
    file = voters.directory / "Pulumi.roles.yaml"
    content = yaml.safe_load(file.read_text())
    config = content["config"]
    del config["warren:dr"]["automatic"], config["warren:regions"][WITNESS]
    for generations in config.get("warren:tls", {}).values():
        del generations[WITNESS]
    config["warren:accept_loss"] = [f"region/{WITNESS}"]
    voters.run("pause")
    file.write_text(yaml.safe_dump(content))
    with publishing_everywhere(voters) as ledger:
        voters.run("up")
        ledger.wait_for_confirms("east")
    assert [session.region for session in ledger.sessions] == ["east"]
    assert "limited => false" in voters.ctl("east", "eval", "warren_watchdog:describe().")
