"""Updates of a program whose clusters join, leave and fail over in a `Failover`."""

import pytest

from tests.unit.components.guards.updates import Update, deploy
from warren.components.settings import SettingsError

ALONE = 'east = cluster("east", on("east"))\n'
TWO = ALONE + 'west = cluster("west", on("west"), authority=east.authority)\n'
ROLES = 'primary="east", standby=["west"]'
LOST = 'primary="west", standby=["east"], epoch=2, lost=["east"]'
PEER = '{"host": "192.0.2.1", "cluster_name": "warren-east-east", "primary": "east"}'
LINK = """
asia = cluster("asia", on("asia"), authority=east.authority)
shop = mq.VirtualHost("shop", clusters=[east, west, asia], exchanges={{"orders": {{}}}})
mq.FederationLink("orders", source={}, target=asia, vhost=shop, exchanges="^orders$")
"""


def write_members(roles=ROLES, west=""):
    return (
        f"dr = mq.Failover({roles})\n"
        'east = cluster("east", on("east"), failover=dr)\n'
        f'west = cluster("west", on("west"), failover=dr, authority=east.authority, {west})\n'
    )


def select_custom(update):
    return {urn: one for urn, one in update.registered.items() if one.custom}


def test_a_cluster_that_joins_keeps_every_resource():
    gone = (
        select_custom(deploy(ALONE)).keys() - select_custom(deploy(ALONE, write_members())).keys()
    )
    # The image check takes its place.
    assert [urn.rpartition("::")[2] for urn in gone] == ["east-image-pull"]


def test_a_link_that_begins_to_follow_the_primary_keeps_its_resources():
    sources = ("east, follow_primary=False", "dr")
    programs = [write_members() + LINK.format(source) for source in sources]
    before, after = (select_custom(deploy(*programs[:count])) for count in (1, 2))
    assert before.keys() < after.keys()
    assert select_custom(deploy(*programs, programs[1])).keys() == after.keys()


def test_a_lost_members_objects_leave_the_callers_provider_and_new_ones_wait():
    before = write_members() + LINK.format("dr")
    lost = write_members(LOST) + LINK.format("dr") + 'mq.VirtualHost("new", clusters=[east, west])'
    update = deploy(before, lost)
    providers = {(one.provider or "").rpartition("::")[2] for one in select_custom(update).values()}
    assert "east-while-lost" in providers
    assert "east" not in providers
    assert "new-east" not in {*update.read, *(one.name for one in update.registered.values())}
    assert "Secret new-east" in update.read_summary()


def test_the_stand_in_can_delete_in_the_update_that_brings_its_region_back_and_then_stays():
    programs = [write_members(roles) for roles in (ROLES, LOST, LOST.partition(", lost")[0])]
    back = deploy(*programs)
    (stand_in,) = [one for one in back.registered.values() if one.name == "east-while-lost"]
    assert "context" not in stand_in.inputs  # as the test's own provider
    assert "skipUpdateUnreachable" not in stand_in.inputs
    later = deploy(*programs, programs[-1])
    assert select_custom(later).keys() == select_custom(back).keys()


@pytest.mark.parametrize(
    ("before", "after", "message"),
    [
        (TWO, write_members(), r'west is running, and would become a standby[^$]*"standby/west"'),
        (ALONE, write_members('primary="west", standby=["east"]'), "standby/east"),
        (write_members(), TWO, "east would leave its Failover"),
        (write_members(), write_members('primary="west", standby=["east"]'), "write 2"),
        (ALONE, write_members(ROLES + ', lost=["west"]'), "'west' was never deployed"),
        (ALONE, f'cluster("east", on("east"), failover=mq.Failover({ROLES}))', "no such member"),
        (
            "",
            'cluster("west", on("west"), authority=mq.CertificateAuthority("ca"), failover=mq.Failover('
            f'primary="west", standby=["east"], peers={{"east": {PEER}}}))',
            "west is new and empty, and would replace east",
        ),
        (
            "",
            f'cluster("west", on("west"), failover=mq.Failover({ROLES}, peers={{"east": {PEER}}}))',
            "is not the CA of east",
        ),
    ],
    ids=["standby", "demoted", "leaves", "epoch", "lost", "missing", "new primary", "own CA"],
)
def test_a_change_of_the_members_that_does_harm_registers_no_brokers(before, after, message):
    update = Update(deploy(before).outputs)
    with pytest.raises(SettingsError, match=message):
        update.run(after)
    assert [urn for urn in update.registered if "RabbitMQCluster" in urn and "east" in urn] == []


def test_a_running_cluster_becomes_a_standby_if_that_is_accepted():
    update = deploy(TWO, write_members(west='accept_loss=["standby/west"]'))
    assert any("would become a standby" in text for text in update.warnings)
