"""A link between ends that can't carry it is refused, with the argument and the remedy."""

import re

import pytest

from tests.unit.components.guards.updates import deploy
from warren.components import ArgumentError

CLUSTERS = """
def create_cluster(name, **more):
    return mq.RabbitMQCluster(
        name, authority=ca, allowed_sources=SOURCES, advertise={"host": f"{name}.test"}, opts=on(name), **more
    )

ca = mq.CertificateAuthority("ca")
dr, other = mq.Failover(primary="east", standby=["west"]), mq.Failover(primary="north", standby=["south"])
members = [create_cluster(name, failover=one) for one in (dr, other) for name in get_internals(one).missing]
east, west, north, south = members
asia, spare = create_cluster("asia"), create_cluster("spare")
shop = mq.VirtualHost("shop", clusters=[*members, asia], exchanges={"orders": {"type": "topic"}})
partner = mq.ExternalBroker("partner", uri="amqps://partner.test", user="us", password="secret")

def link(source, target, vhost=shop, name="orders"):
    mq.FederationLink(name, source=source, target=target, vhost=vhost, exchanges="^orders$")
"""


@pytest.mark.parametrize(
    ("call", "text"),
    [
        ('link(east, asia, "shop")', "vhost: should be a VirtualHost"),
        ('link("east", asia)', "source: should be a RabbitMQCluster or a Failover"),
        ("link(partner, partner)", "target: one end has to run the link"),
        ("link(dr, other)", "target: only one end can follow a primary"),
        ("link(asia, spare)", "target: spare lacks the vhost 'shop'"),
        ("link(dr, north)", "target: has a standby of its own"),
        (
            'link(dr, asia); link(other, asia, name="more")',
            "vhost: its links already depend on the roles of east and west",
        ),
        (
            'link(mq.Failover(primary="one", standby=["two"]), asia)',
            "source: the member one is not in this program so far",
        ),
    ],
)
def test_unusable_ends_are_refused(call, text):
    with pytest.raises(ArgumentError, match=re.escape(text)):
        deploy(CLUSTERS + call)
