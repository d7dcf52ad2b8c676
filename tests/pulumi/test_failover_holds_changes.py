"""A failover opens the standby whatever the program or a newer warren holds, and whatever else is lost."""

import contextlib

import pytest

from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import Site, open_channel
from tests.pulumi.shop import LEFT, Shop
from tests.pulumi.small_team import UP, SmallTeam
from tests.releases import BASELINE, COMMITS
from warren.lab.api import Lab

# ruff: noqa: F811 - the fixture
pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

LARGER_DISK = {"storage": "4000Gi", "configuration": {"disk_free_limit": "1000G"}}
"""The limit alone would raise an alarm on the present disk."""
TOO_MUCH_MEMORY = {"resources": {"cpu_request": "50m", "memory": "400Gi"}}


@contextlib.contextmanager
def keep_broker_running(site, region, namespace="rabbitmq"):
    def identify_containers():
        path = "jsonpath={.status.containerStatuses[*].containerID}"
        return site.kubectl(region, "get", "pod", "rabbitmq-0", "-o", path, namespace=namespace)

    before = identify_containers()
    yield
    assert identify_containers() == before


def fail_over_by_plain_up(shop, *lost):
    """Returns the update's last lines, once the new primary has confirmed a message at the first try."""
    for name in lost:
        shop.lab.cut(name)
    shop.swap_roles(*lost)
    with keep_broker_running(shop.site, shop.primary):
        said = shop.stack.pulumi("up", "--yes")
    with open_channel(shop.users[shop.primary], shop.primary) as channel:
        channel.confirm_delivery()
        channel.basic_publish("billing", "", b"first", mandatory=True)
    last_lines = "\n".join(said.splitlines()[-25:])
    assert f"{shop.primary} has opened to applications" in last_lines
    return last_lines


def test_a_failover_holds_a_larger_disk_and_too_much_memory_while_a_linked_cluster_is_lost(
    start_site,
):
    shop = Shop(*start_site("east", "west", "asia"))
    shop.has_application = False  # its Secret is in asia, and not warren's to skip
    shop.deploy()
    backlog = shop.publish_backlog()
    with shop.keep_ledger():
        shop.clusters["west"] = LARGER_DISK | TOO_MUCH_MEMORY
        assert "StatefulSet west" in fail_over_by_plain_up(shop, "east", "asia")
        shop.consume_backlog(backlog)
        shop.clusters["west"] = {}
        shop.lab.heal("asia")
        shop.bring_back()
        shop.stack.await_healthy()

    assert LEFT not in fail_over_by_plain_up(shop, "west")
    shop.stack.assert_no_difference()


def test_a_program_of_the_last_release_fails_over_by_its_first_update_and_is_then_upgraded(
    start_site,
):
    lab, site = start_site("east", "west", "asia")
    shop = Shop(lab, site, site.export_release(COMMITS[BASELINE]))
    shop.deploy()
    backlog = shop.publish_backlog()
    with shop.keep_ledger():
        shop.release = None
        assert LEFT in fail_over_by_plain_up(shop, "east")
        shop.update()
        shop.bring_back()
        shop.stack.await_healthy()
    shop.consume_backlog(backlog)
    shop.stack.assert_no_difference()


def test_a_stack_files_failover_holds_a_larger_disk(tmp_path_factory, tmp_path):
    team = SmallTeam(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("pair")))
    with team.running({"east": 1, "west": 1}):
        team.lab.cut("east")
        team.set_config(
            {
                "broker.storage": LARGER_DISK["storage"],
                "broker.configuration.disk_free_limit": "1000G",
                "dr.primary": "west",
                "dr.standby[0]": "east",
                "dr.epoch": 2,
                "dr.lost[0]": "east",
            }
        )
        with keep_broker_running(Site(tmp_path, team.lab.kubeconfig), "west", "warren-walk"):
            assert LEFT in team.run(UP)
        assert team.takes("west")
        assert "west-prepare" in team.run("pulumi preview")
