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
_LINKED_ESTATE = """
names = ("east", "west", "asia")
mq.Estate(
    "estate",
    domain="mq.example.com",
    providers={{name: provider(name) for name in names}},
    regions={{name: dict(cloud="existing", advertise=dict(host=name + ".test")) for name in names}},
    broker=dict(service=dict(allowed_sources=SOURCES)),
    dr=dict(shape="active-passive", replicate="queues", **{roles!r}),
    topology=dict(vhosts={{"/": dict(exchanges=dict(orders={{}}), queues={{"in": {{}}}})}}),
    links={links!r},
)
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
    assert following == fixed


def test_links_from_both_members_are_refused_except_in_a_failover():
    def write_links(more):
        return [write_link(source, more, source + "-orders") for source in ("east", "west")]

    with pytest.raises(SettingsError, match="write follow_primary=False"):
        deploy(write_program(*write_links("")))
    before = deploy(write_program(*write_links(FIXED)))
    after = before.prepare_next().run(write_program(*write_links(""), roles=FAILOVER))
    assert any("write follow_primary=False" in text for text in after.warnings)


def test_a_link_never_implies_the_pair_that_another_link_has_deployed():
    first, second = (write_link(source, FIXED, source + "-orders") for source in ("east", "west"))
    before = deploy(write_program(first, second))
    with pytest.raises(SettingsError, match=r"'east-orders'[\s\S]*write follow_primary=False"):
        before.prepare_next().run(write_program(first.replace(FIXED, ""), second))


@pytest.mark.parametrize("deployed", [FIXED, ""], ids=["fixed", "following"])
def test_a_failover_that_applies_definitions_keeps_the_pairs_of_a_link(deployed):
    before = deploy(write_program(write_link("east", deployed)))
    unheld = FAILOVER | {"hold_changes": False}
    named, explicit = (
        before.prepare_next().run(write_program(link, roles=unheld))
        for link in (
            write_link("east"),
            write_link("east", FIXED) if deployed else write_link("dr"),
        )
    )
    assert named.list_differences(explicit) == {}


@pytest.mark.parametrize("follows", [False, True], ids=["fixed", "following"])
def test_a_failover_that_applies_definitions_keeps_the_pairs_of_an_estates_links(follows):
    def write_estate(roles, **keys):
        ends = {"from": "east", "to": "asia", **keys}
        copy = {"source": {"exchange": "orders"}, "destination": {"queue": "in"}}
        links = [
            {"kind": "federation", "exchanges": "^orders$", **ends},
            {"kind": "shovel", "name": "copy", "mode": "copy", **copy, **ends},
        ]
        return _LINKED_ESTATE.format(roles=roles, links=links)

    keys = {"from": "primary"} if follows else {"follow_primary": False}
    before = deploy(write_estate(BEFORE, **keys))
    unheld = FAILOVER | {"hold_changes": False}
    named, explicit = (
        before.prepare_next().run(write_estate(unheld, **more)) for more in ({}, keys)
    )
    assert named.list_differences(explicit) == {}


def test_the_default_backlog_of_a_following_link_fits_the_smallest_member():
    members = 'failover=dr) for name in ("east", "west"))'
    sized = 'failover=dr, storage=size) for name, size in (("east", "200Gi"), ("west", "50Gi")))'
    update = deploy(write_program(write_link("dr")).replace(members, sized))
    east, west = (
        policy["definition"]["max-length-bytes"]
        for name in ("east", "west")
        for policy in update.read_document(f"orders.{name}-{name}")["policies"]
        if policy["name"] == "warren.backlog.asia"
    )
    assert east == west <= 50 * 2**30 / 8
