"""`pulumi up` fails over after switchovers and after a broken update."""

import pytest

from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.interruptions import start_update
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import Site
from tests.pulumi.shop import Shop
from tests.pulumi.small_team import UP, SmallTeam
from tests.pulumi.team import STACK
from warren.lab.api import Lab

# ruff: noqa: F811 - the fixture
pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]


def test_a_program_fails_over_after_two_switchovers_and_a_broken_update_and_back(start_site):
    shop = Shop(*start_site("east", "west", "asia"))
    shop.deploy()
    backlog = shop.publish_backlog()
    shop.stack.await_healthy()
    shop.stack.assert_no_difference()

    shop.switch_over()
    shop.switch_over()
    shop.break_primary()
    assert "write epoch 4" in shop.fail_over()
    shop.consume_backlog(backlog)
    shop.stack.assert_no_difference()

    shop.links.append("billing")
    shop.update()
    shop.bring_back()
    shop.promote_standby()
    shop.assert_primary_open()
    shop.assert_linked("billing")
    shop.stack.await_healthy()


def fail_back_after_a_new_link(shop):
    shop.lab.cut("east")
    shop.links = ["orders"]
    shop.promote_standby("east")
    shop.apply_held_changes()
    shop.lab.heal("east")
    poll_until(lambda: "east lacks changes" in shop.stack.warren("status", fails=None))
    refusal = shop.stack.warren("failback", "--to", "east", "--yes", fails=True)
    assert "take east out of the Failover's lost" in " ".join(refusal.split())
    shop.bring_back()
    shop.fail_back()
    shop.assert_linked("orders")


def test_no_failback_opens_a_region_without_the_federation_that_it_has_missed(start_site):
    shop = Shop(*start_site("east", "west", "asia"))
    shop.links = []
    shop.deploy()
    fail_back_after_a_new_link(shop)


def test_one_update_fails_back_to_a_region_that_has_missed_a_link(start_site):
    shop = Shop(*start_site("east", "west", "asia"))
    shop.deploy()
    shop.fail_over()
    shop.links.append("billing")
    shop.update()
    shop.lab.heal("east")
    shop.promote_standby()
    shop.assert_primary_open()
    shop.assert_linked("billing")
    shop.stack.await_healthy()


def test_a_stack_file_fails_over_after_two_switchovers_and_a_broken_update(
    tmp_path_factory, tmp_path
):
    team = SmallTeam(tmp_path_factory.mktemp("team"), Lab(tmp_path_factory.mktemp("pair")))
    team.file.write_text(team.file.read_text().replace("epoch: 1", "epoch: 3"))
    with team.running({"east": 1, "west": 1}):
        site, warren = Site(tmp_path, team.lab.kubeconfig), f".venv/bin/warren {{}} --stack {STACK}"
        for name in ("west", "east"):
            poll_until(lambda name=name: team.status_now()["failover"].get(name, {}).get("ready"))
            team.run(warren.format(f"switchover --to {name} --yes --keep-file"))
        with (
            team.change_config({"regions.east.broker.resources.cpu_request": "900000m"}),
            start_update(team.directory, team.environment),
        ):
            site.await_unschedulable("east", "warren-walk")
        team.lab.cut("east")
        team.set_config(
            {"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": 4, "dr.lost[0]": "east"}
        )
        assert "to promote west, write epoch 6" in team.run(UP, None)
        assert "needs dr.primary west, dr.epoch 6" in " ".join(
            team.run(warren.format("status"), None).split()
        )
        team.set_config({"dr.epoch": 6})
        team.run(UP)
        assert team.takes("west")
        team.run("pulumi preview --expect-no-changes")

        # East is gone for good.
        team.set_config({"accept_loss[0]": "region/east"})
        team.run(UP)
        team.lab.kill("east")
        team.lab.up(["north"])
        text = team.file.read_text().replace("east", "north").replace("region/north", "region/east")
        team.file.write_text(text)
        team.run(f"pulumi config rm --path warren:dr.lost\n{UP}")
        assert "HEALTHY" in team.run(warren.format("status --wait"))
        assert team.takes("west")
