"""A shovel from an exchange and a federation within one cluster keep what waits for them."""

import pytest

from tests.brokers.changes.lone_broker import apply_document, forget_deployment, run_lone_broker
from tests.brokers.cluster import make_bodies
from tests.brokers.links.linked import CONTEXT
from tests.brokers.waiting import wait_for_value, wait_until
from warren.components.link_definitions import build_link_definitions
from warren.components.link_definitions.external import add_external_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.settings import parse
from warren.components.topology import build_definitions
from warren.components.topology.users import add_builtin_users

UPSTREAM_QUEUE = f"federation: orders -> {CONTEXT.cluster_name('asia')}:branch:orders"
OUTBOUND_QUEUE = "warren.tee.vhost_branch.shovel:copy"
TARGETS = ("copied", "federated")


@pytest.fixture(scope="module")
def shared_broker(tmp_path_factory):
    with run_lone_broker(tmp_path_factory.mktemp("within")) as cluster:
        yield cluster


@pytest.fixture
def broker(shared_broker):
    # A running link would declare its queue again in a vhost that is being deleted.
    shared_broker.request("DELETE", "vhosts", "branch")
    forget_deployment(shared_broker)
    return shared_broker


def generate_definitions() -> dict:
    """The vhost `branch` gets the orders of `/` by a shovel and by federation."""
    exchanges = {"orders": {"type": "fanout"}}
    source = {"vhost": "/", "exchange": "orders"}
    federation = {"federation-upstream": "main"}
    branch = {
        "exchanges": exchanges,
        "queues": {name: {} for name in TARGETS},
        "bindings": [{"exchange": "orders", "queue": "federated"}],
        "shovels": {"copy": {"source": source, "destination": {"queue": "copied"}}},
        "upstreams": {"main": {"vhost": "/"}},
        "policies": {
            "p": {"pattern": "^orders$", "apply_to": "exchanges", "definition": federation}
        },
    }
    settings = parse(
        {
            "domain": CONTEXT.domain,
            "regions": {"asia": {"cloud": "existing", "context": "asia"}},
            "dr": {"primary": "asia"},
            "broker": {"replicas": 1, "service": {"type": "ClusterIP"}},
            "topology": {"vhosts": {"/": {"exchanges": exchanges}, "branch": branch}},
        }
    )
    links = build_link_definitions("asia", [], build_link_context(CONTEXT, settings))
    users = add_builtin_users(settings.topology.users)
    passwords = {name: name for name in users}
    links = add_external_definitions(links, "asia", settings, {})
    return build_definitions(settings.topology, users, passwords, links)


def generate_earlier_definitions() -> dict:
    """The shovel has a temporary queue, and the upstream a classic one."""
    earlier = generate_definitions()
    values = {item["name"]: item["value"] for item in earlier["parameters"]}
    shovel, upstream = values["copy"], values["main"]
    del shovel["src-queue"]
    shovel |= {"src-exchange": "orders", "src-exchange-key": "#"}
    del upstream["queue-type"]
    for section, key in (("queues", "name"), ("bindings", "destination")):
        earlier[section] = [item for item in earlier[section] if item[key] != OUTBOUND_QUEUE]
    return earlier


def stop_links(broker) -> None:
    """Deletes both parameters, which the next run of the Job restores."""
    wait_until(lambda: len(broker.get("exchanges", "/", "orders", "bindings", "source")) == 2)
    for component, name in (("shovel", "copy"), ("federation-upstream", "main")):
        assert broker.request("DELETE", "parameters", component, "branch", name)[0] == 204
    wait_for_value(lambda: broker.get("consumers", "/"), [])


def wait_for_orders(broker, count: int) -> None:
    wait_for_value(lambda: [broker.count(name, "branch") for name in TARGETS], [count, count])


def wait_for_upstream_queue(broker, kind: str) -> None:
    """Waits until the queue's statistics show this type, and the policy that limits it."""

    def describe_queue() -> tuple:
        queue = broker.get("queues", "/", UPSTREAM_QUEUE)
        return queue["type"], queue.get("policy")

    wait_for_value(describe_queue, (kind, f"warren.backlog.{kind}:branch:main"))


def test_what_is_published_while_the_links_are_down_arrives(broker):
    apply_document(broker, generate_definitions())
    stop_links(broker)
    broker.publish("", make_bodies("order", 20), "orders")
    wait_for_upstream_queue(broker, "quorum")
    apply_document(broker, generate_definitions())
    wait_for_orders(broker, 20)


def test_links_with_a_temporary_and_a_classic_queue_go_on_after_the_upgrade(broker):
    earlier = generate_earlier_definitions()
    apply_document(broker, earlier)
    wait_until(lambda: len(broker.get("exchanges", "/", "orders", "bindings", "source")) == 2)
    broker.publish("", make_bodies("early", 20), "orders")

    apply_document(broker, generate_definitions())
    wait_until(lambda: broker.get("queues", "/", OUTBOUND_QUEUE).get("consumers"))
    broker.publish("", make_bodies("late", 20), "orders")
    wait_for_orders(broker, 40)
    wait_for_upstream_queue(broker, "classic")


def test_an_update_in_an_outage_keeps_what_waits_in_a_temporary_queue(broker):
    apply_document(broker, generate_earlier_definitions())
    wait_until(lambda: len(broker.get("exchanges", "/", "orders", "bindings", "source")) == 2)
    full = {"max-length": 1, "overflow": "reject-publish"}
    broker.put("policies", "branch", "full", pattern="^copied$", priority=10_000, definition=full)
    wait_until(lambda: broker.get("queues", "branch", "copied").get("policy") == "full")
    bodies = make_bodies("order", 40)
    for body in bodies:
        broker.publish("", [body], "orders")
    [temporary] = (
        one["name"] for one in broker.get("queues", "/") if one["name"].startswith("amq.gen-")
    )
    wait_until(lambda: broker.get("queues", "/", temporary).get("messages"))
    broker.put("global-parameters", "warren_fence", value={"lost": ["east"]})
    for _ in range(2):
        apply_document(broker, generate_definitions())
    assert broker.get("queues", "/", OUTBOUND_QUEUE) is None

    for path in (("policies", "branch", "full"), ("global-parameters", "warren_fence")):
        assert broker.request("DELETE", *path)[0] == 204
    wait_for_value(lambda: broker.count("copied", "branch"), len(bodies))
    with broker.channel() as channel:
        unread = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(unread, "orders", "#")
        broker.publish("", make_bodies("unread", 1), "orders")
        apply_document(broker, generate_definitions())
    wait_until(lambda: broker.get("queues", "/", OUTBOUND_QUEUE).get("consumers"))
