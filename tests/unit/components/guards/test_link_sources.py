"""A link object whose source has a standby follows the primary, and that stops no failover."""

import pytest

from tests.unit.components.guards.updates import deploy
from warren.components.settings import SettingsError
from warren.values import reveal_secrets

_CLUSTERS = """
ca, dr = mq.CertificateAuthority("ca"), mq.Failover(**{roles!r})
east, west = (cluster(name, on(name), authority=ca, failover=dr) for name in ("east", "west"))
asia = cluster("asia", on("asia"), authority=ca)
shop = mq.VirtualHost("shop", clusters=[east, west, asia], exchanges=dict(orders={{}}), users={{}})
"""
_ESTATE = """
estate = mq.Estate(
    "estate",
    domain="mq.example.com",
    providers={name: provider(name) for name in ("east", "west")},
    regions={name: dict(cloud="existing", advertise=dict(host=name + ".test")) for name in ("east", "west")},
    broker=dict(service=dict(allowed_sources=SOURCES)),
    dr=dict(primary="east", standby=["west"], shape="active-passive", replicate="queues"),
)
east, west = estate.regions["east"], estate.regions["west"]
asia = cluster("asia", on("asia"), authority=estate.authority)
shop = mq.VirtualHost("own", clusters=[east, west, asia], exchanges=dict(orders={}), users={})
"""
BEFORE = {"primary": "east", "standby": ["west"]}
FAILOVER = {"primary": "west", "standby": ["east"], "lost": ["east"], "epoch": 2}
FIXED = ", follow_primary=False"


def write_link(source, more="", name="orders"):
    ends = f"source={source}, target=asia, vhost=shop"
    return f'mq.FederationLink({name!r}, {ends}, exchanges="^orders$"{more})\n'


def write_program(*links, roles=BEFORE):
    return _CLUSTERS.format(roles=roles) + "".join(links)


def select_children(update):
    """Returns the link's objects in Kubernetes, by URN."""
    outputs = reveal_secrets(update.outputs).items()
    return {urn: one for urn, one in outputs if "FederationLink$" in urn and "$kubernetes:" in urn}


def test_a_member_as_the_source_deploys_what_its_failover_does():
    named, following = (deploy(write_program(write_link(source))) for source in ("east", "dr"))
    assert any("west" in urn for urn in select_children(following))
    assert select_children(named).keys() == select_children(following).keys()


def test_an_estates_region_as_the_source_follows_the_primary():
    assert any("west" in urn for urn in select_children(deploy(_ESTATE + write_link("east"))))


def test_a_link_that_is_told_not_to_follow_stays_with_its_source():
    children = select_children(deploy(write_program(write_link("east", FIXED))))
    assert children
    assert not any("west" in urn for urn in children)


def test_a_failover_holds_a_deployed_link_that_would_now_follow():
    before = deploy(write_program(write_link("east", FIXED)))
    following, fixed = (
        select_children(
            before.prepare_next().run(write_program(write_link("east", more), roles=FAILOVER))
        )
        for more in ("", FIXED)
    )
    assert following == {urn: fixed[urn] for urn in select_children(before)}


def test_links_from_both_members_are_refused_except_in_a_failover():
    def write_links(more):
        return [write_link(source, more, source + "-orders") for source in ("east", "west")]

    with pytest.raises(SettingsError, match="write follow_primary=False"):
        deploy(write_program(*write_links("")))
    before = deploy(write_program(*write_links(FIXED)))
    after = before.prepare_next().run(write_program(*write_links(""), roles=FAILOVER))
    assert any("write follow_primary=False" in text for text in after.warnings)
