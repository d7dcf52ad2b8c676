"""A `VirtualHost` deploys the shovels and upstreams that a stack file's vhost does, and names itself once."""

import json
import re

import pytest

from tests.unit.components.guards.updates import Update
from warren.components.settings import SettingsError

ORDERS = {"exchanges": {"orders": {}}, "queues": {"work": {}, "failed": {}}}
TO_WORK = {"destination": {"queue": "work"}}
SHOP = ORDERS | {
    "shovels": {
        "retry": {"source": {"queue": "failed"}, **TO_WORK},
        "once": {"source": {"queue": "failed"}, "regions": ["primary"], **TO_WORK},
        "copy": {"source": {"vhost": "other", "exchange": "orders"}, **TO_WORK},
    },
    "upstreams": {"other": {"vhost": "other", "regions": ["primary"]}},
    "policies": {
        "fetch": {
            "pattern": "^orders$",
            "apply_to": "exchanges",
            "definition": {"federation-upstream": "other"},
        }
    },
}
PAIR = """
dr = mq.Failover(primary="east", standby=["west"])
ca = mq.CertificateAuthority("ca")
east, west = clusters = [cluster(name, on(name), failover=dr, authority=ca) for name in ("east", "west")]
"""
REFERRED = """
clusters = [
    mq.ClusterReference(name, one.reference, provider=provider(f"to-{name}"))
    for name, one in dict(east=east, west=west).items()
]
"""
VHOSTS = f"""
mq.VirtualHost("other", clusters=clusters, **{ORDERS})
shop = mq.VirtualHost("shop", clusters=clusters, users=dict(app=dict(role="service")), **{SHOP})
"""
EAST = 'east = cluster("east", on("east"))\n'


def list_objects(document):
    sections = ("parameters", "queues", "bindings", "policies")
    items = (item for section in sections for item in document[section])
    return {
        json.dumps(item, sort_keys=True) for item in items if item["vhost"] in ("shop", "other")
    }


@pytest.fixture(scope="module")
def estate():
    topology = {"vhosts": {"other": ORDERS, "shop": SHOP}, "users": {}}
    return Update().run(f"estate('estate', topology={topology})")


@pytest.mark.parametrize("clusters", ["", REFERRED], ids=["own", "referred"])
def test_shovels_and_upstreams_are_those_of_a_stack_file(estate, clusters):
    update = Update().run(PAIR + clusters + VHOSTS)
    revisions = []
    for region in ("east", "west"):
        shop, other = (update.read_document(f"{name}-{region}") for name in ("shop", "other"))
        expected = list_objects(estate.read_document(f"{region}-definitions"))
        assert list_objects(shop) | list_objects(other) == expected
        assert not list_objects(shop) & list_objects(other)
        shared = {one["name"]: one["value"] for one in shop["owner"]["shared"]["global_parameters"]}
        ((vhost, pattern),) = map(json.loads, shared["warren_linked"])
        assert (vhost, shared["warren_converting"]) == ("other", ["shop"])
        assert re.search(pattern, "warren.tee.vhost_shop.shovel:copy")
        revisions.append(shop["owner"]["revision"])
    assert revisions[0] == revisions[1]


def test_vhost_that_names_another_takes_links_and_monitoring():
    update = Update().run(
        PAIR
        + 'clusters.append(asia := cluster("asia", on("asia"), authority=ca))'
        + VHOSTS
        + """
partner = mq.ExternalBroker("partner", url="amqps://u:p@a.test")
mq.ShovelLink("out", source=dr, target=partner, vhost=shop, mode="move", source_queue="work")
mq.FederationLink("in", source=partner, target=dr, vhost=shop, exchanges="^amq[.]topic$")
mq.ShovelLink(
    "far", source=asia, target=dr, vhost=shop, mode="copy", source_exchange="orders", destination_queue="work"
)
mq.Monitoring("east", cluster=east)
"""
    )
    rights = update.read_document("shop-east")["permissions"]
    assert [one["vhost"] for one in rights if one["user"] == "app"] == ["shop"]


@pytest.mark.parametrize(
    ("arguments", "refusal"),
    [
        (
            {"shovels": {"in": {"source": {"external": "partner", "queue": "q"}, **TO_WORK}}},
            r"shovels\.in\.source\.external: .* ShovelLink with an ExternalBroker",
        ),
        (
            {"upstreams": {"up": {"vhost": "later"}}},
            r"upstreams\.up\.vhost: no VirtualHost 'later'",
        ),
        (
            {"shovels": {"in": {"source": {"queue": "faild"}, **TO_WORK}}},
            r"shovels\.in\.source\.queue: no queue 'faild'",
        ),
        (
            {
                "upstreams": {"up": {"vhost": "other"}},
                "users": {"app": {"role": "consumer", "vhosts": ["other"]}},
            },
            r"users\.app\.vhosts\[0\]: no vhost 'other'",
        ),
        (
            {"users": {"app": {"role": "application", "permissions": {"reed": "^work$"}}}},
            r"users\.app\.permissions\.reed: unknown key; did you mean 'read'",
        ),
        (
            {"users": {"app": {"role": "producer", "topics": {"odrers": {}}}}},
            r"users\.app\.topics\.odrers: no exchange",
        ),
    ],
)
def test_refusal_names_the_argument_as_it_was_written(arguments, refusal):
    other = 'mq.VirtualHost("other", clusters=[east])\n'
    with pytest.raises(SettingsError, match=refusal):
        Update().run(
            f'{EAST}{other}mq.VirtualHost("shop", clusters=[east], **{ORDERS | arguments})'
        )


def test_rights_without_the_vhosts_name_change_no_resource():
    rights = {"permissions": {"write": "^orders$"}, "topics": {"orders": {"write": "^eu[.]"}}}

    def write(given):
        users = {"app": {"role": "application", **given}}
        return f'{EAST}mq.VirtualHost("shop", clusters=[east], users={users}, **{ORDERS})'

    keyed = Update().run(write({key: {"shop": value} for key, value in rights.items()}))
    assert keyed.read_document("shop-east")["topic_permissions"]
    assert not keyed.prepare_next().run(write(rights)).list_changes()
