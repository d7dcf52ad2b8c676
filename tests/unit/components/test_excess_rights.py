"""What would give a user more than was named is refused, in an estate and in components alike."""

import hashlib

import pytest

from tests.unit.components.guards.updates import deploy
from warren.components.settings import SettingsError

CONSUMER = {"role": "consumer"}
MANY = {hashlib.sha256(bytes([number])).hexdigest()[:16]: {} for number in range(80)}
FRAMEWORK = {"role": "application", "permissions": {"shop": {"configure": ".*"}}}
OUTSIDE = {"authentication": {"backends": ["oauth2"], "servers": ["192.0.2.0/24"], "ports": [443]}}


def write_estate(users, vhosts, links=()):
    topology = {"vhosts": vhosts} | ({} if users is None else {"users": users})
    regions = {
        name: {"cloud": "existing", "advertise": {"host": f"192.0.2.{number}"}}
        for number, name in enumerate(("east", "west"), 1)
    }
    return f"""mq.Estate(
        "mq", domain="mq.example.com", regions={regions}, dr=dict(primary="east"),
        providers=dict(east=provider("east"), west=provider("west")),
        broker=dict(service=dict(allowed_sources=SOURCES)), topology={topology}, links={list(links)},
    )"""


def write_components(users, vhosts, links=(), west=None):
    lines = [
        'ca = mq.CertificateAuthority("ca")',
        'east = cluster("east", on("east"), authority=ca)',
        f'west = cluster("west", on("west"), authority=ca, **{west or {}})',
        f'shop = mq.VirtualHost("shop", clusters=[east, west], users={users}, **{vhosts["shop"]})',
    ]
    lines += [
        f'mq.FederationLink("all", source=east, target=west, vhost=shop, exchanges="{link["exchanges"]}")'
        for link in links
    ]
    return "\n".join(lines)


in_both_forms = pytest.mark.parametrize("write", [write_estate, write_components])


@pytest.mark.parametrize(
    ("users", "line"),
    [
        (None, r'users: missing.*producer: \{role: producer, vhosts: \["shop", "hr"\]\}'),
        ({"worker": CONSUMER}, r'worker.vhosts: missing.*write vhosts: \["shop", "hr"\]'),
    ],
    ids=["default", "declared"],
)
def test_a_second_vhost_is_not_given_to_users_that_name_none(users, line):
    with pytest.raises(SettingsError, match=line):
        deploy(write_estate(users, {"shop": {}, "hr": {}}))


def test_an_administrator_of_some_vhosts_is_refused():
    users = {"boss": {"role": "administrator", "vhosts": ["shop"]}}
    with pytest.raises(SettingsError, match=r"boss\.vhosts: does not restrict"):
        deploy(write_estate(users, {"shop": {}}))


@in_both_forms
def test_a_consumer_is_not_widened_to_the_queues_of_a_framework(write):
    with pytest.raises(SettingsError, match=r"worker\.role: only a list .* role: application"):
        deploy(write({"worker": CONSUMER, "app": FRAMEWORK}, {"shop": {"queues": MANY}}))


def test_logins_from_outside_in_one_cluster_narrow_the_roles_in_all():
    program = write_components({"worker": CONSUMER}, {"shop": {"queues": {"a": {}}}}, west=OUTSIDE)
    rights = deploy(program).read_document("shop-east")["permissions"]
    assert [one["read"] for one in rights if one["user"] == "worker"] == ["^(a)$"]
    with pytest.raises(SettingsError, match=r"worker\.role: only a list"):
        deploy(write_components({"worker": CONSUMER}, {"shop": {"queues": MANY}}, west=OUTSIDE))


@in_both_forms
def test_a_queue_named_like_a_federated_exchange_needs_a_word(write):
    links = [{"from": "east", "to": "west", "vhost": "shop", "exchanges": "^orders$"}]

    def write_queue(**queue):
        return write(
            {}, {"shop": {"exchanges": {"orders": {}}, "queues": {"orders": queue}}}, links
        )

    with pytest.raises(SettingsError, match=r"queues\.orders: .*exposed_to_links: true"):
        deploy(write_queue())
    assert deploy(write_queue(exposed_to_links=True)).registered
