"""Publishes and consumes with RabbitMQ's own AMQP 1.0 client, which runs inside the broker."""

from __future__ import annotations

from typing import Any
from urllib.parse import quote

from rstream import AMQPMessage
from rstream._pyamqp.message import Header, Properties

from tests.brokers.broker import HOST
from tests.brokers.cluster import Cluster
from tests.brokers.oracle.messages import Message

CONNECT = """
{ok, _} = application:ensure_all_started(amqp10_client),
{ok, Connection} = amqp10_client:open_connection(
    #{address => binary_to_list(Host), port => Port, hostname => <<"vhost:", Vhost/binary>>,
      container_id => <<"oracle">>, sasl => {plain, <<"guest">>, <<"guest">>}}),
receive {amqp10_event, {connection, Connection, opened}} -> ok end,
{ok, Session} = amqp10_client:begin_session(Connection),
receive {amqp10_event, {session, Session, begun}} -> ok end,
"""
_CLOSE = """,
ok = amqp10_client:detach_link(Link),
receive {amqp10_event, {link, Link, {detached, _}}} -> ok end,
ok = amqp10_client:close_connection(Connection),
Result
"""
_PUBLISH = """
{ok, Link} = amqp10_client:attach_sender_link(Session, <<"link">>, Address),
receive {amqp10_event, {link, Link, credited}} -> ok end,
Sections = amqp10_framing:decode_bin(binary:decode_hex(Encoded)),
ok = amqp10_client:send_msg(Link, amqp10_msg:new(<<"tag">>, Sections, false)),
Result = receive
             {amqp10_disposition, {{Outcome, _}, _}} -> Outcome;
             {amqp10_disposition, {Outcome, _}} -> Outcome
         end
"""
_PUBLISH_SETTLED = """
{ok, Link} = amqp10_client:attach_sender_link(Session, <<"link">>, Address, settled),
receive {amqp10_event, {link, Link, credited}} -> ok end,
Result = [ok = amqp10_client:send_msg(Link, amqp10_msg:new(<<Tag>>, <<"settled">>, true))
          || Tag <- lists:seq(1, Count)]
"""
_CONSUME = """
{ok, Link} = amqp10_client:attach_receiver_link(Session, <<"link">>, Address, unsettled),
receive {amqp10_event, {link, Link, attached}} -> ok end,
ok = amqp10_client:flow_link_credit(Link, Count, never),
Unpack = fun(<<"x-opt-deaths">>, {array, map, Deaths}) ->
                 [#{Key => Value || {{_, Key}, Typed} <- Death, Value <- [element(size(Typed), Typed)]}
                  || {map, Death} <- Deaths];
            (_, Value) -> Value
         end,
Result = [receive {amqp10_msg, Link, Message} ->
              ok = amqp10_client:accept_msg(Link, Message),
              #{header => #{Key => Value || Key := Value <- amqp10_msg:headers(Message), Value =/= undefined},
                annotations => maps:map(Unpack, amqp10_msg:message_annotations(Message)),
                sections => #{Name => Section || Section <- amqp10_msg:to_amqp_records(Message),
                              Name <- ['v1_0.properties', 'v1_0.application_properties', 'v1_0.footer'],
                              element(1, Section) =:= Name},
                body => erlang:crc32(term_to_binary(amqp10_msg:body(Message)))}
          end || _ <- lists:seq(1, Count)]
"""


def encode_message(message: Message) -> bytes:
    sections = dict(message.fields)
    body = {"body" if sections.pop("body") == "data" else "value": message.body}
    sections["header"] = Header(**sections["header"])
    sections["properties"] = Properties(**sections["properties"])
    # The encoder leaves an empty body out, but a message needs one.
    empty_data = b"\x00\x53\x75\xa0\x00"
    if not message.size:
        return bytes(AMQPMessage(**sections | {"footer": None})) + empty_data
    return bytes(AMQPMessage(**sections, **body))


def publish_amqp10(cluster: Cluster, vhost: str, key: str, message: Message) -> str:
    address, encoded = f"/exchanges/amq.topic/{key}", encode_message(message).hex()
    return _run_client(cluster, _PUBLISH, Vhost=vhost, Address=address, Encoded=encoded)


def publish_settled(cluster: Cluster, key: str, count: int) -> None:
    """Sends messages that ask for no answer, and leaves at once."""
    address = f"/exchanges/amq.topic/{key}"
    _run_client(cluster, _PUBLISH_SETTLED, Vhost="/", Address=address, Count=count)


def consume_amqp10(cluster: Cluster, vhost: str, queue: str, count: int) -> list[dict[str, Any]]:
    address = "/queues/" + quote(queue, safe="")
    return _run_client(cluster, _CONSUME, Vhost=vhost, Address=address, Count=count)


def _run_client(cluster: Cluster, work: str, **variables: Any) -> Any:
    port = cluster.broker.ports["amqp"]
    return cluster.evaluate(CONNECT + work + _CLOSE, Host=HOST, Port=port, **variables)
