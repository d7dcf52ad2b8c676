"""Brokers lose the plugin as docs/stock-rabbitmq.md describes it."""

from __future__ import annotations

import contextlib
import shutil

import pika
import pytest
import yaml

from tests.brokers.oracle.classic_client import Client
from tests.brokers.regions import CONVERTING as VHOST
from tests.brokers.regions import Region, run_regions
from tests.brokers.waiting import wait_for_value
from tests.support.pages import read_blocks

PAGE = "docs/stock-rabbitmq.md"
QUEUES = {
    "untyped": {},
    "typed": {"queue_type": "classic"},
    "urgent": {"max_priority": 5, "queue_mode": "lazy", "expires": 3_600_000},
    "limited": {"queue_type": "classic", "max_length": 9, "overflow": "reject-publish"},
}
_SHOVEL = {"src-uri": "amqp://", "src-queue": "from", "dest-uri": "amqp://", "dest-queue": "to"}

_ADD_TEMPLATE = """
rabbit_db_rtparams:set(<<"shop">>, <<"warren-primary-shovel">>, <<"drain">>, maps:to_list(Value)), ok
"""


def declare_all(region: Region) -> set[int]:
    with contextlib.closing(Client(region, VHOST)) as client:
        return {client.declare(name, **arguments) for name, arguments in QUEUES.items()}


def remove_plugin(region: Region) -> None:
    (snippet,) = read_blocks(PAGE, "yaml")
    additional = yaml.safe_load(snippet)["warren:broker"]["configuration"]["additional"]
    region.kill()
    region.broker.plugins.remove("warren_replication")
    region.broker.settings |= {key: str(value).lower() for key, value in additional.items()}
    region.start()
    region.wait_until_started()


def connect_as_ann(region: Region) -> None:
    parameters = region.broker.describe_client("shop")
    parameters.credentials = pika.PlainCredentials("ann", "ann")
    pika.BlockingConnection(parameters).close()


def test_messages_stay_and_applications_declare_as_before_without_the_plugin(tmp_path):
    with run_regions(tmp_path, east=1, west=1) as regions:
        east, west = regions.all
        east.put("vhosts", VHOST, default_queue_type="quorum")
        east.put("vhosts", "shop")
        east.put("users", "ann", password="ann", tags="")
        east.put("user-limits", "ann", "max-connections", value=100)
        east.put("permissions", "shop", "ann", configure="", write="", read="")
        assert declare_all(east) == {200}
        with contextlib.closing(Client(east, VHOST)) as client:
            for name in QUEUES:
                assert client.read_type(name) == "quorum"
                for priority in (1, 3):
                    client.publish(priority, key=name, priority=priority)
                client.channel.basic_get(name)
        wait_for_value(lambda: (west.get("users", "ann") or {}).get("tags"), ["warren-fenced-100"])

        east.put("vhosts", VHOST, default_queue_type="classic")
        regions.configure(east, converting=[])
        assert declare_all(east) == {200}
        west.catch_up(east)
        west.evaluate(_ADD_TEMPLATE, Value=_SHOVEL)
        for region in regions.all:
            remove_plugin(region)

        assert declare_all(east) == {200}
        connect_as_ann(east)
        with contextlib.closing(Client(east, VHOST)) as client:
            for name in QUEUES:
                client.wait_for_count(2, name)
                sent = [(b"1", 1), (b"3", 3)]
                assert client.drain(name) == (sent[::-1] if name == "urgent" else sent)
            typed = {"queue_type": "quorum"}
            assert client.declare("untyped", **typed) == 406
            assert client.declare("untyped", **typed, delivery_limit=-1) == 200
            client.channel.queue_delete("urgent")
            assert (declare_all(east), client.read_type("urgent")) == ({200}, "classic")
        east.kill()

        with pytest.raises(pika.exceptions.AMQPConnectionError):
            connect_as_ann(west)
        assert west.request("POST", "definitions", body=west.get("definitions"))[0] == 400
        (commands,) = read_blocks(PAGE, "sh")
        west.broker.run_commands(commands)
        connect_as_ann(west)
        assert west.get("users", "ann")["tags"] == []
        assert west.request("POST", "definitions", body=west.get("definitions"))[0] < 300

        west.kill()
        (store,) = west.broker.directory.glob("data/*/warren_replication")
        shutil.rmtree(store)
        west.start()
        west.wait_until_started()
        connect_as_ann(west)
