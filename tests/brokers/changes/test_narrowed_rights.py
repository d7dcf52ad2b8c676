"""The topology job disconnects a user that loses a right or its password, and nobody else."""

import contextlib
import json
from dataclasses import replace

import pika
import pytest

from tests.brokers.changes.deployment import configure_job, run_job
from tests.brokers.changes.stacks import Stack
from tests.brokers.cluster import Cluster
from tests.brokers.links.certificates import Authority
from tests.brokers.links.linked import CONTEXT
from tests.brokers.preloading import add_preload
from warren.components.link_definitions import build_link_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.settings.models.topology.topology import Topology
from warren.components.topology import LinkDefinitions, build_definitions
from warren.components.topology.passwords import hash_password
from warren.components.topology.users import add_builtin_users

RIGHTS = {"read": "^prices$", "write": "^amq[.]default$"}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with contextlib.closing(
        Cluster("asia", tmp_path_factory.mktemp("rights"), plain=True)
    ) as cluster:
        configure_job(cluster, Authority())
        add_preload(cluster.broker)
        cluster.start()
        cluster.wait_until_started()
        cluster.put("users", "admin", password="admin", tags="administrator")
        yield cluster


def grant_rights(cluster, **in_shop):
    """Gives each user these rights in the vhost shop, or none, and always the same in the vhost news."""
    users = {
        name: {
            "role": "application",
            "permissions": {"news": RIGHTS, **({"shop": rights} if rights else {})},
        }
        for name, rights in in_shop.items()
    }
    vhost = {"queues": {"prices": {}}}
    apply_topology(cluster, {"shop": vhost, "news": vhost}, users)


def apply_topology(cluster, vhosts, users, **rotated):
    """A user's password is its name, unless `rotated` has another."""
    topology = Topology.model_validate({"vhosts": vhosts, "users": users})
    everybody = add_builtin_users(topology.users)
    passwords = {name: name for name in everybody} | rotated
    run_job(cluster, build_definitions(topology, everybody, passwords, LinkDefinitions()))


def connect(cluster, user, vhost):
    parameters = cluster.broker.describe_client()
    parameters.credentials = pika.PlainCredentials(user, user)
    parameters.virtual_host = vhost
    parameters.heartbeat = 0
    return pika.BlockingConnection(parameters)


@pytest.mark.parametrize(
    "narrowed",
    [RIGHTS | {"read": "^$"}, RIGHTS | {"write": "^$"}, None],
    ids=["read", "write", "vhost"],
)
def test_only_the_connection_with_a_revoked_right_is_closed(cluster, narrowed):
    grant_rights(cluster, leaver=RIGHTS, stayer=RIGHTS)
    with (
        connect(cluster, "leaver", "shop") as revoked,
        connect(cluster, "leaver", "news") as elsewhere,
        connect(cluster, "stayer", "shop") as widened,
    ):
        revoked.channel().basic_consume("prices", print)
        grant_rights(cluster, leaver=narrowed, stayer=RIGHTS | {"read": "^(prices|orders)$"})
        assert widened.channel().queue_declare("prices", passive=True).method.consumer_count == 0
        assert elsewhere.channel().is_open
        with pytest.raises(pika.exceptions.AMQPConnectionError):
            revoked.channel()
    assert "warren_narrowed" not in json.dumps(cluster.get("global-parameters"))


def test_a_queue_or_an_exchange_that_a_permission_has_to_list_closes_no_connection(cluster):
    everything = dict.fromkeys(("configure", "write", "read"), ".*")
    users = {
        "reader": {"role": "consumer"},
        "writer": {"role": "producer"},
        "app": {"role": "application", "permissions": {"shop": everything}},
    }
    apply_topology(cluster, {"shop": {"queues": {"prices": {}}, "exchanges": {"in": {}}}}, users)
    before = cluster.get("permissions")
    with connect(cluster, "reader", "shop") as reader, connect(cluster, "writer", "shop") as writer:
        added = {"queues": {"prices": {}, "later": {}}, "exchanges": {"in": {}, "more": {}}}
        apply_topology(cluster, {"shop": added}, users)
        assert cluster.get("permissions") != before
        assert reader.channel().basic_get("later") == (None, None, None)
        channel = writer.channel()
        channel.confirm_delivery()
        channel.basic_publish("more", "", b"")


def test_a_further_link_from_a_region_closes_no_connection(cluster):
    def apply_stack(stack):
        settings = stack.build_settings()
        links = build_link_definitions(
            "asia", settings.links, build_link_context(CONTEXT, settings)
        )
        users = add_builtin_users(settings.topology.users)
        document = build_definitions(
            settings.topology, users, {name: name for name in users}, links
        )
        (link,) = (user for user in document["users"] if user["name"].startswith("link:"))
        # In place of its certificate.
        link["password_hash"] = hash_password(link["name"], link["name"])
        run_job(cluster, document)
        return link["name"]

    unlinked = dict.fromkeys(("orders_from", "audit_from", "queues_from", "billing_name"))
    first = Stack(standby=False, queues_to_primary=False, auditor="consumer", **unlinked)
    link_user = apply_stack(first)
    before = cluster.get("permissions", "/", link_user)
    with connect(cluster, link_user, "/") as link, connect(cluster, "auditor", "/") as auditor:
        apply_stack(replace(first, billing_name="billing", queues_to_primary=True))
        assert cluster.get("permissions", "/", link_user) != before
        assert link.channel().is_open
        assert auditor.channel().is_open


def test_only_an_administrator_changes_permissions_by_the_jobs_path(cluster):
    grant_rights(cluster, stayer=RIGHTS)
    cluster.put("users", "policymaker", password="policymaker", tags="policymaker")
    wider = [{"user": "stayer", "vhost": "shop", "configure": ".*", "write": ".*", "read": ".*"}]
    assert cluster.request("PUT", "warren", "permissions", body=wider, user="policymaker")[0] == 401
    assert cluster.get("permissions", "shop", "stayer")["read"] == RIGHTS["read"]


def test_only_the_connection_with_a_rotated_password_is_closed(cluster):
    vhosts = {"shop": {"queues": {"prices": {}}}}
    users = {name: {"role": "consumer"} for name in ("leaver", "stayer")}
    apply_topology(cluster, vhosts, users)
    with connect(cluster, "leaver", "shop") as rotated, connect(cluster, "stayer", "shop") as other:
        apply_topology(cluster, vhosts, users, leaver="another")
        assert other.channel().is_open
        with pytest.raises(pika.exceptions.AMQPConnectionError):
            rotated.channel()


def test_roles_reach_what_is_added_and_nothing_of_an_application(cluster):
    own = dict.fromkeys(("configure", "write", "read"), "^mine[.]|[.]temporary$")
    users = {
        "reader": {"role": "consumer"},
        "writer": {"role": "producer"},
        "app": {"role": "application", "permissions": {"shop": own}},
    }
    apply_topology(cluster, {"shop": {"queues": {"prices": {}}}}, users)
    before = cluster.get("permissions")
    added = {
        "queues": {"prices": {}, "later": {}},
        "exchanges": {"in": {}, "inner": {"internal": True}},
    }
    apply_topology(cluster, {"shop": added}, users)
    assert cluster.get("permissions") == before
    with (
        connect(cluster, "app", "shop") as app,
        connect(cluster, "reader", "shop") as reader,
        connect(cluster, "writer", "shop") as writer,
    ):

        def publish(exchange):
            channel = writer.channel()
            channel.confirm_delivery()
            channel.basic_publish(exchange, "later", b"")

        app.channel().queue_declare("its.temporary", durable=True)
        app.channel().exchange_declare("mine.in")
        assert reader.channel().basic_get("later") == (None, None, None)
        publish("in")
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="ACCESS_REFUSED"):
            reader.channel().basic_get("its.temporary")
        for exchange in ("mine.in", "inner", "", "amq.topic"):
            with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="ACCESS_REFUSED"):
                publish(exchange)
