"""An update writes the roles of a switchover only when the next primary has said that it is ready."""

import pytest

from tests.unit.components.guards.updates import deploy

PROGRAM = """
from warren.components import coredns
dr = mq.Failover({roles})
east = cluster("east", on("east"), failover=dr)
west = cluster("west", on("west"), failover=dr, authority=east.authority)
asia = cluster("asia", on("asia"), authority=west.authority)
shop = mq.VirtualHost("shop", clusters=[east, west, asia], exchanges={{"orders": {{}}}},
                      users={{"app": {{"role": "producer"}}}})
mq.FederationLink("orders", source=dr, target=asia, vhost=shop, exchanges="^orders$")
coredns.Dns("names", failover=dr)
"""
ESTATE = """
mq.Estate("mq", domain="rabbit.test", dr=dict({roles}), naming={{"cloud": "coredns"}},
          broker={{"service": {{"allowed_sources": ["203.0.113.0/24"]}}}},
          regions={{name: {{"cloud": "existing", "context": name, "egress": ["192.0.2.0/24"]}}
                   for name in ("east", "west")}})
"""
EAST = 'primary="east", standby=["west"]'
WEST = 'primary="west", standby=["east"], epoch=2'
FIRST, SWITCHED = PROGRAM.format(roles=EAST), PROGRAM.format(roles=WEST)
LOST = PROGRAM.format(roles=f'{WEST}, lost=["east"]')
CHECK = "Job west-switchover"


def refuse(first, switched):
    update = deploy(first).prepare_next(failing=("west-switchover", "mq-west-switchover"))
    with pytest.raises(Exception, match="west is not ready for a switchover"):
        update.run(switched)
    # The state keeps what a failed update has not reached.
    update.outputs = update.before | update.outputs
    update.registered = update.earlier | update.registered
    return update


@pytest.mark.parametrize("program", [PROGRAM, ESTATE], ids=["components", "estate"])
def test_a_refused_switchover_writes_no_role(program):
    first, switched = program.format(roles=EAST), program.format(roles=WEST)
    changes = {name.replace("mq-", "") for name in deploy(first, switched).list_changes()}
    assert {CHECK, "Job east-topology", "Job west-topology", "Job west-promotion"} <= changes
    assert any("zone" in name for name in changes)
    assert {name.replace("mq-", "") for name in refuse(first, switched).list_changes()} == {
        CHECK,
        "ConfigMap west-switchover",
        "ConfigMap west-promotion",
    }


def test_a_refused_switchover_promotes_nobody_while_a_third_region_is_lost():
    program = ESTATE.replace('("east", "west")', '("east", "west", "asia")')
    refused = refuse(
        program.format(roles='primary="east", standby=["west", "asia"]'),
        program.format(roles='primary="west", standby=["east", "asia"], epoch=2, lost=["asia"]'),
    )
    assert {name for name in refused.list_changes() if "Job" in name} == {"Job mq-west-switchover"}


def test_the_old_roles_a_second_try_and_a_failover_work_after_a_refusal():
    refused = refuse(FIRST, SWITCHED)
    assert refused.prepare_next().run(FIRST).list_differences(deploy(FIRST, FIRST)) == {}
    with pytest.raises(Exception, match="not ready"):
        refused.prepare_next(failing=("west-switchover",)).run(SWITCHED)
    assert "Job west-promotion" in refused.prepare_next().run(SWITCHED).list_changes()
    failover = refused.prepare_next(failing=("west-switchover",)).run(LOST)
    assert "west has opened" in failover.read_summary()


def test_the_update_after_a_switchover_changes_nothing():
    assert deploy(FIRST, SWITCHED, SWITCHED).list_changes() == set()


def test_accept_loss_skips_the_check_and_is_named_once_it_is_unneeded():
    forced = SWITCHED.replace('on("west"),', 'on("west"), accept_loss=["switchover/west"],')
    assert CHECK not in deploy(FIRST, forced).list_changes()
    assert "does not need" not in "".join(deploy(FIRST, forced).warnings)
    assert "does not need 'switchover/west'" in "".join(deploy(FIRST, forced, forced).warnings)


def test_a_failover_and_the_return_of_its_lost_region_are_not_checked():
    assert CHECK not in deploy(FIRST, LOST).list_changes()
    assert CHECK not in deploy(FIRST, LOST, SWITCHED).list_changes()


def test_a_way_back_is_checked_although_a_command_has_made_the_way_there():
    back = f"{EAST}, epoch=3"
    assert "Job east-switchover" in deploy(FIRST, PROGRAM.format(roles=back)).list_changes()
    lost = deploy(FIRST, PROGRAM.format(roles=f'{back}, lost=["west"]'))
    assert "Job east-switchover" not in lost.list_changes()
