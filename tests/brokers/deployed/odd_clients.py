"""Clients that put a text wherever their protocols let them choose one. RabbitMQ refuses some uses."""

import contextlib
import random
import socket
from urllib.parse import quote

import pika

from tests.brokers.broker import HOST
from tests.brokers.oracle.amqp10 import CONNECT
from tests.brokers.waiting import SECONDS

_NOT_UTF8 = [b"\xe9", b"\xff", b"\xc0\x80", b"\xed\xa0\x80", b"\xf4\x90\x80\x80", b"\xe2\x82"]
_CONTROLS = [
    text.encode() for text in ("\0", "\a", "\b", "\t", "\x1b[2J", "\x7f", "\x9b", "\u202e")
]
_SYNTAX = [text.encode() for text in (*"\"'\\$`%/?&{}(<, é🐇", "~ts", "../")]

# The functions of RabbitMQ's client take only names that are UTF-8. "TEXT" in a body stands for the text.
_REQUEST = """
Text = {utf8, binary:decode_hex(Hex)},
Encode = fun Encode(<<"TEXT">>) -> Text;
             Encode(#{} = Map) -> {map, [{Encode(Key), Encode(Value)} || Key := Value <- Map]};
             Encode(Other) -> {utf8, Other}
         end,
{ok, {link_pair, _, Requests, Answers}} =
    rabbitmq_amqp_client:attach_management_link_pair_sync(Session, <<"m">>),
Request = amqp10_msg:set_properties(
    #{subject => Method, to => Path, message_id => <<"1">>, reply_to => <<"$me">>},
    amqp10_msg:new(<<>>, {'v1_0.amqp_value', Encode(Body)}, true)),
ok = amqp10_client:flow_link_credit(Answers, 1, never),
receive {amqp10_event, {link, Requests, credited}} -> ok end,
Ended = monitor(process, Session),
ok = amqp10_client:send_msg(Requests, Request),
receive {amqp10_msg, Answers, _} -> ok; {'DOWN', Ended, _, _, _} -> refused end,
catch amqp10_client:close_connection(Connection)
"""


def draw_texts(seed):
    """Returns texts up to the longest that a quorum queue, AMQP 0-9-1 and MQTT take."""
    dice = random.Random(seed)  # noqa: S311

    def draw(pieces, size):
        return b"".join(dice.sample(pieces, len(pieces))).ljust(size, b"x")

    valid = _CONTROLS + _SYNTAX
    return [
        draw(valid, 0),
        draw([*valid, b"\r", b"\n"], 0),
        draw(valid, 250),
        draw(valid, 65_535),
        dice.choice(_NOT_UTF8),
        draw(valid + _NOT_UTF8, 255),
        draw(valid + _NOT_UTF8, dice.randrange(256, 4096)),
    ]


def declare_by_amqp10(cluster, text, label):
    """Declares objects with the text as their name, and objects named `label` with the text in them."""

    def request(method, path, **body):
        access = {"Host": HOST, "Port": cluster.broker.ports["amqp"], "Vhost": "/"}
        cluster.evaluate(
            CONNECT + _REQUEST, Method=method, Path=path, Body=body, Hex=text.hex(), **access
        )

    name = quote(text, safe="")
    # RabbitMQ does not answer for a stream with a long name.
    for kind in ("classic", "quorum", "stream") if len(text) < 200 else ("classic", "quorum"):
        request("PUT", f"/queues/{kind[0]}{name}", arguments={"x-queue-type": kind})
    request("PUT", f"/exchanges/{name}", type="topic")
    table = {"TEXT": "TEXT"}
    request("PUT", f"/exchanges/{label}", type="topic", arguments=table)
    request("PUT", f"/queues/{label}", arguments=table | {"x-dead-letter-exchange": "TEXT"})
    for queue, source, key, arguments in (
        (label, "amq.topic", "#", {}),
        ("orders", "amq.direct", "TEXT", {}),
        ("orders", "amq.headers", "", table),
    ):
        binding = {"source": source, "destination_queue": queue, "binding_key": key}
        request("POST", "/bindings", arguments=arguments, **binding)


def publish_by_amqp091(cluster, text):
    short = text[:255]
    properties = {"headers": {short: text}, "message_id": short, "content_type": short}
    for exchange, key in (
        ("amq.topic", short),
        ("", b"c" + text),
        ("", b"q" + text),
        ("", b"s" + text),
    ):
        with contextlib.suppress(pika.exceptions.AMQPError):
            cluster.publish(key, [text], exchange, **properties)


@contextlib.contextmanager
def consuming_by_amqp091(cluster, text):
    """Holds a connection and a consumer that have the text as their names."""
    short = text[:255]
    parameters = cluster.broker.describe_client()
    parameters.client_properties = {"connection_name": short, short: short}
    with pika.BlockingConnection(parameters) as connection:
        channel = connection.channel()
        queue = channel.queue_declare("", exclusive=True).method.queue
        tag = short.decode(errors="ignore")  # RabbitMQ refuses any other tag
        channel.basic_consume(queue, print, consumer_tag=tag, arguments={short: 1})
        yield


def use_mqtt(cluster, client_id, topic):
    """Subscribes in a persistent session, and publishes. Paho would refuse such topics itself."""
    login = _pack_text(client_id) + _pack_text(b"guest") * 2
    connect = _pack_packet(0x10, _pack_text(b"MQTT") + b"\x04\xc0\0\0" + login)
    subscribe = _pack_packet(0x82, b"\0\1" + _pack_text(topic) + b"\1")
    publish = _pack_packet(0x32, _pack_text(topic) + b"\0\2body")
    address = (HOST, cluster.broker.ports["mqtt"])
    with (
        socket.create_connection(address, SECONDS) as connection,
        contextlib.suppress(ConnectionError),
    ):
        for packet in (connect, subscribe, publish):
            connection.sendall(packet)
            connection.recv(4096)


def _pack_text(text):
    return len(text).to_bytes(2) + text


def _pack_packet(kind, content):
    head = [kind]
    size = len(content)
    while size > 127:
        head.append(size % 128 + 128)
        size //= 128
    return bytes([*head, size]) + content
