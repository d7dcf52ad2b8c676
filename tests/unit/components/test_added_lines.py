"""What a running cluster gains by added lines: backups, external brokers, conversion, and shared users."""

import json
import re

import pytest

from tests.unit.components.guards.updates import Update, deploy
from warren.components import ArgumentError

PAIR = """
dr, ca = mq.Failover(primary="east", standby=["west"]), mq.CertificateAuthority("ca")
names = get_internals(dr).missing
east, west = clusters = [cluster(name, on(name), authority=ca, failover=dr{more}) for name in names]
shop = mq.VirtualHost(
    "shop", clusters=clusters, exchanges=dict(orders=dict(type="topic")),
    queues=dict(outbox=dict(delivery_limit=-1)), users=dict(app=dict(role="producer")),
)
partner = mq.ExternalBroker("partner", uri=west.uri, ca=west.ca, user="us", password="p@ss", vhost="theirs")
"""
RUNNING = PAIR.format(more="")
GROWN = (
    PAIR.format(more=', backup={"to": {"volume": {"claim": name}}}, backup_password="a secret"')
    + """
mq.ShovelLink("out", source=dr, target=partner, vhost=shop, mode="move", source_queue="outbox")
mq.FederationLink("in", source=partner, target=dr, vhost=shop, exchanges="^orders$")
jobs = mq.VirtualHost(
    "jobs", clusters=clusters, convert_classic_queues=True, queues={"work": {}},
    users={"app": {"role": "consumer"}}, users_from={"app": shop},
)
kubernetes.core.v1.Secret("mine", string_data=jobs.credentials("app", east), opts=on("mine"))
"""
)


def test_no_broker_restarts_and_nothing_is_deleted():
    before, after = deploy(RUNNING), deploy(RUNNING, GROWN)
    assert before.registered.keys() < after.registered.keys()
    assert after.find_inputs("StatefulSet", "east") == before.find_inputs("StatefulSet", "east")


def test_each_member_backs_up_the_other_and_knows_its_repository():
    files = deploy(RUNNING, GROWN).find_inputs("ConfigMap", "east-backup")["data"]
    assert json.loads(files["backup.json"])["replicas"] == ["west"]
    assert {name: one["sources"] for name, one in json.loads(files["storage.json"]).items()} == {
        "east": ["west"],
        "west": ["east"],
    }


@pytest.mark.parametrize("region", ["east", "west"])
def test_external_links_run_only_in_the_primary(region):
    update = deploy(RUNNING, GROWN)
    (shovel,) = update.read_document(f"out-{region}")["parameters"]
    upstream, members = update.read_document(f"in-{region}")["parameters"]
    assert (shovel["component"], upstream["component"]) == (
        "warren-primary-shovel",
        "warren-primary-federation-upstream",
    )
    assert members["value"] == [{"upstream": upstream["name"]}]
    assert shovel["value"]["dest-uri"].startswith("amqps://us:p%40ss@192.0.2.2:5671/theirs?")
    (file,) = update.find_inputs("SecretPatch", f"out-{region}-key")["data"]
    assert f"/{file}&verify=verify_peer" in shovel["value"]["dest-uri"]
    (rule,) = update.find_inputs("NetworkPolicy", f"out-{region}")["spec"]["egress"]
    assert rule["to"] == [{"ipBlock": {"cidr": "192.0.2.2/32"}}]


def test_a_second_vhost_adds_rights_and_no_user():
    update = deploy(RUNNING, GROWN)
    document = update.read_document("jobs-east")
    assert document["users"] == []
    assert "app" in [one["user"] for one in document["permissions"]]
    assert update.find_inputs("Secret", "mine")["stringData"]["password"] == "password-of-shop-app"


SHOVEL = 'mq.ShovelLink("out", vhost=shop, source_queue="outbox", target=partner, '
LENT = 'mq.VirtualHost("b", clusters=clusters, users=dict(app=dict({user})), users_from=dict(app={lender}))'
BACKUP = 'backup={"to": {"volume": {"claim": "a"}}}'


@pytest.mark.parametrize(
    ("program", "text"),
    [
        (
            f'{RUNNING}{SHOVEL}source=east, mode="move")',
            "source: east would run the link as a standby too",
        ),
        (f'{RUNNING}{SHOVEL}source=dr, mode="copy")', 'write mode="move"'),
        (
            f'{RUNNING}{SHOVEL}source=dr, mode="move", max_backlog="1Gi")',
            "max_backlog: has no effect",
        ),
        (
            RUNNING
            + 'mq.FederationLink("a", source=dr, target=partner, vhost=shop, exchanges="a")',
            "use a ShovelLink",
        ),
        (
            RUNNING + 'mq.VirtualHost("b", clusters=clusters, users_from={"app": shop})',
            "users_from.app: is not in users",
        ),
        (
            RUNNING.replace(
                'role="producer"', 'role="application", permissions={"shop": {"read": ".*"}}'
            )
            + 'mq.FederationLink("a", source=partner, target=dr, vhost=shop, exchanges="orders")',
            "the VirtualHost's users.app.permissions.shop.read: '.*' also matches",
        ),
        ('mq.ExternalBroker("a", uri="amqps://a.test", user="u")', "password: missing"),
        (
            'mq.ExternalBroker("a", uri="amqps://a.test/v")',
            "uri: write scheme, host and port alone",
        ),
        (f'cluster("east", on("east"), {BACKUP})', "backup_password: missing"),
        (
            PAIR.format(
                more=f', **dict({BACKUP}, backup_password="a") if name == "east" else {{}}'
            ),
            "to all members",
        ),
        (
            'mq.VirtualHost("a", clusters=[cluster("east", on("east"))], convert_classic_queues=True)',
            "a standby by `failover`",
        ),
        (
            RUNNING + LENT.format(user='role="consumer"', lender='"shop"'),
            "should be the VirtualHost that has declared app",
        ),
        (
            RUNNING + LENT.format(user='role="administrator"', lender="shop"),
            "users.app.role: is for the whole cluster",
        ),
        (
            RUNNING + LENT.format(user='role="consumer", tags=["a"]', lender="shop"),
            "write only its rights",
        ),
        (
            RUNNING
            + 'clusters = [cluster("asia", on("asia"))]\n'
            + LENT.format(user='role="consumer"', lender="shop"),
            "shop is not in asia, so neither is the user",
        ),
        (
            RUNNING.replace("delivery_limit=-1", 'type="stream"')
            + f'{SHOVEL}source=dr, mode="move")',
            "source_queue: is a stream",
        ),
        (
            RUNNING
            + SHOVEL.replace('queue="outbox"', 'exchange="orders"')
            + 'source=dr, mode="move", destination_queue="a")',
            'write mode="copy"',
        ),
        ("mq.Failover.from_config()", "Pulumi.dev.yaml lacks the roles"),
    ],
    ids=lambda text: text[-30:],
)
def test_bad_arguments_are_refused_in_the_preview(program, text):
    with pytest.raises(ArgumentError, match=re.escape(text)):
        Update().run(program, dry_run=True)
