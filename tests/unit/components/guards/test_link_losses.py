"""A link that would drop, skip or repeat messages is refused, in a stack file and in components alike."""

import re

import pytest

from tests.support.outside_links import FORMS, fetch, send, write_program
from tests.unit.components.guards.updates import deploy
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.unsafe import find_unsafe

QUEUES = {
    "limited": {"delivery_limit": 3},
    "log": {"type": "stream"},
    "inbox": {},
    "short": {"max_length": 10, "overflow": "reject-publish"},
}
COPY = {"mode": "copy", "source_queue": "log", "destination_queue": "inbox"}
FIRST = COPY | {"source_offset": "first"}
LINKS = [
    (COPY | {"mode": "move", "source_queue": "limited"}, "limit in effect on 'limited' is 3"),
    (FIRST, "write on_restart.*repeat"),
    (FIRST | {"on_restart": "skip"}, "write on_restart.*repeat"),
    (COPY | {"source_offset": "2h"}, "write on_restart.*skip"),
    (FIRST | {"on_restart": "repeat", "destination_queue": "short"}, "full queue 'short' rejects"),
]
_PROGRAM = """
ca = mq.CertificateAuthority("ca")
east = cluster("east", on("east"), authority=ca, configuration=dict(max_message_size={size}))
asia = cluster("asia", on("asia"), authority=ca)
shop = mq.VirtualHost("shop", clusters=[east, asia], queues={queues!r}, users={{}})
mq.ShovelLink("out", source=east, target=asia, vhost=shop, **{link!r})
"""
SAFE = FIRST | {"on_restart": "repeat"}


def write_components(link, size=2**24):
    return _PROGRAM.format(queues=QUEUES, link=link, size=size)


def nest_ends(arguments):
    keys = {"source": {}, "destination": {}}
    for key, value in arguments.items():
        end, _, inner = key.partition("_")
        if end in ("source", "destination"):
            keys[end][inner] = value
        else:
            keys[key] = value
    return keys


def list_refusals(link=None, shovel=None, size=2**24):
    ends = {"kind": "shovel", "name": "out", "from": "east", "to": "asia"}
    vhost = {"queues": QUEUES, "shovels": {"own": shovel} if shovel else {}}
    return list_stack_refusals([ends | nest_ends(link)] if link else [], vhost, size)


def list_stack_refusals(links, vhost, size=2**24):
    regions = {
        name: {"cloud": "existing", "context": name, "egress": [f"192.0.2.{number}/32"]}
        for number, name in enumerate(("east", "asia"), 1)
    }
    regions["east"]["broker"] = {"configuration": {"max_message_size": size}}
    values = {
        "domain": "rabbit.test",
        "regions": regions,
        "broker": {"service": {"allowed_sources": ["203.0.113.0/24"]}},
        "dr": {"primary": "east"},
        "links": links,
        "topology": {"vhosts": {"/": vhost}, "users": {}},
    }
    return [text for _, text in find_unsafe(parse(values))]


def assert_refused(refusals, pattern):
    assert [bool(re.search(pattern, text)) for text in refusals] == [True], refusals


@pytest.mark.parametrize(("link", "pattern"), LINKS)
def test_a_lossy_link_between_regions_is_refused(link, pattern):
    assert_refused(list_refusals(link), pattern)
    with pytest.raises(SettingsError, match=pattern):
        deploy(write_components(link))


@pytest.mark.parametrize(("link", "pattern"), LINKS)
def test_a_lossy_shovel_within_a_cluster_is_refused(link, pattern):
    shovel = nest_ends({key: value for key, value in link.items() if key != "mode"})
    if offset := shovel["source"].pop("offset", None):
        shovel["consumer_arguments"] = {"x-stream-offset": offset}
    assert_refused(list_refusals(shovel=shovel), pattern)


def test_a_shovel_from_a_stream_without_an_offset_is_refused():
    assert_refused(
        list_refusals(shovel={"source": {"queue": "log"}, "destination": {"queue": "inbox"}}),
        "skip",
    )


def test_a_target_that_takes_smaller_messages_is_refused():
    pattern = "write max_message_size.{1,2}134217728 in the configuration of 'asia'"
    assert_refused(list_refusals(SAFE, size=2**27), pattern)
    with pytest.raises(SettingsError, match=pattern):
        deploy(write_components(SAFE, size=2**27))


def test_a_shovel_from_a_stream_passes_once_its_repeats_are_accepted():
    assert list_refusals(SAFE) == []
    assert not [text for text in deploy(write_components(SAFE)).warnings if "on_restart" in text]


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize(
    ("link", "pattern"),
    [
        (send(source_queue="limited", destination_queue="theirs"), "limit in effect on 'limited'"),
        (
            fetch(source_exchange="theirs", destination_queue="inbox", on_restart=None),
            "on_restart.*skip",
        ),
    ],
)
def test_a_lossy_shovel_with_a_broker_outside_is_refused(form, link, pattern):
    with pytest.raises(SettingsError, match=pattern):
        deploy(write_program(form, {"far": link}, vhost={"queues": QUEUES, "bindings": []}))


def declare_siblings(kind, keys, **limited):
    return {
        "exchanges": {"orders": {"type": kind}},
        "queues": {"short": {"max_length": 10, **limited}, "other": {}},
        "bindings": [
            {"exchange": "orders", "queue": queue, **({"routing_key": key} if key else {})}
            for queue, key in zip(("short", "other"), keys, strict=True)
        ],
    }


FLOOD = "'short' is full.* 'other' gets a duplicate.* overflow.{1,2}drop-head"


@pytest.mark.parametrize(
    ("vhost", "is_refused"),
    [
        (declare_siblings("fanout", [None, None]), True),
        (declare_siblings("fanout", [None, None], overflow="drop-head"), False),
        (declare_siblings("direct", "aa"), True),
        (declare_siblings("direct", "ab"), False),
        (declare_siblings("topic", ["eu.#", "*.paid"]), True),
        (declare_siblings("topic", ["eu.#", "us.*"]), False),
    ],
)
@pytest.mark.parametrize("kind", ["federation", "shovel"])
def test_a_link_whose_retries_would_flood_another_queue_is_refused(kind, vhost, is_refused):
    end = {"exchange": "orders"}
    keys = {
        "federation": {"exchanges": "^orders$"},
        "shovel": {"name": "out", "mode": "copy", "source": end, "destination": end},
    }
    link = {"kind": kind, "from": "east", "to": "asia", **keys[kind]}
    refusals = list_stack_refusals([link], vhost)
    assert [bool(re.search(FLOOD, text)) for text in refusals] == [True] * is_refused


def test_a_link_object_whose_retries_would_flood_another_queue_is_refused():
    vhost = declare_siblings("fanout", [None, None])
    program = f"""
ca = mq.CertificateAuthority("ca")
east, asia = (cluster(name, on(name), authority=ca) for name in ("east", "asia"))
shop = mq.VirtualHost("shop", clusters=[east, asia], users={{}}, **{vhost!r})
mq.FederationLink("out", source=east, target=asia, vhost=shop, exchanges="^orders$")
"""
    with pytest.raises(SettingsError, match=FLOOD):
        deploy(program)
