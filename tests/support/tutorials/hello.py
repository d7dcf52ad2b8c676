"""Declares a queue, sends a message and prints what it receives: `hello.py CLIENT URI CA_FILE QUEUE`.

This program runs in the environment of the dependency group `clients`.
"""

import contextlib
import ssl
import sys
from functools import partial
from urllib.parse import quote, unquote, urlsplit

import amqp
import proton
import proton.utils
import rabbitmq_amqp_python_client as rabbitmq

GREETING = "Hello World!"


class ReceivedError(Exception):
    """Ends the loop of a consumer, as Ctrl-C does in the tutorial."""


class FirstMessage(rabbitmq.AMQPMessagingHandler):
    def on_amqp_message(self, event):
        self.body = bytes(event.message.body).decode()
        self.delivery_context.accept(event)
        raise ReceivedError


def connect_py_amqp(uri, ca, **options):
    parts = urlsplit(uri)
    return amqp.Connection(
        f"{parts.hostname}:{parts.port}",
        unquote(parts.username),
        unquote(parts.password),
        virtual_host=unquote(parts.path[1:]),
        ssl={"ca_certs": ca, "cert_reqs": ssl.CERT_REQUIRED, "server_hostname": parts.hostname},
        **options,
    )


def greet_by_py_amqp(uri, ca, name, **options):
    messages = []
    with connect_py_amqp(uri, ca, **options) as connection:
        channel = connection.channel()
        channel.queue_declare(name, durable=True, auto_delete=False)
        channel.basic_publish(amqp.Message(GREETING), routing_key=name)
        channel.basic_consume(name, callback=messages.append, no_ack=True)
        while not messages:
            connection.drain_events()
    return messages[0].body


def greet_by_proton(uri, ca, name):
    # Proton declares no queue, and reads no vhost from a URI.
    with connect_py_amqp(uri, ca) as connection:
        connection.channel().queue_declare(name, durable=True, auto_delete=False)
    parts = urlsplit(uri)
    tls = proton.SSLDomain(proton.SSLDomain.MODE_CLIENT)
    tls.set_trusted_ca_db(ca)
    tls.set_peer_authentication(proton.SSLDomain.VERIFY_PEER_NAME)
    connection = proton.utils.BlockingConnection(
        uri, ssl_domain=tls, virtual_host=f"vhost:{unquote(parts.path[1:])}", sni=parts.hostname
    )
    connection.create_sender(f"/queues/{name}").send(proton.Message(GREETING))
    receiver = connection.create_receiver(f"/queues/{name}", name="receiver")
    message = receiver.receive()
    receiver.accept()
    connection.close()
    return message.body


def connect_rabbitmq_client(uri, ca):
    tls = rabbitmq.PosixSslConfigurationContext(ca_cert=ca)
    connection = rabbitmq.Environment(uri, ssl_context=tls).connection()
    connection.dial()
    return connection


def declare_classic_queue(uri, ca, name):
    """Only declares, with the name in Latin-1. The client can't decode the broker's answer."""
    management = connect_rabbitmq_client(uri, ca).management()
    with contextlib.suppress(UnicodeDecodeError):
        body = {"durable": True, "arguments": {"x-queue-type": "classic"}}
        management.request(body, f"/queues/{quote(name, encoding='latin-1')}", "PUT", [201])


def greet_by_rabbitmq_client(uri, ca, name):
    connection = connect_rabbitmq_client(uri, ca)
    connection.management().declare_queue(rabbitmq.QuorumQueueSpecification(name=name))
    handler = FirstMessage()
    address = rabbitmq.AddressHelper.queue_address(name)
    connection.publisher(address).publish(rabbitmq.Message(body=GREETING.encode()))
    with contextlib.suppress(ReceivedError):
        connection.consumer(address, message_handler=handler).run()
    return handler.body


CLIENTS = {
    "py-amqp": greet_by_py_amqp,
    "py-amqp-by-amqplain": partial(greet_by_py_amqp, login_method="AMQPLAIN"),
    "proton": greet_by_proton,
    "rabbitmq-amqp-python-client": greet_by_rabbitmq_client,
    "latin-1": declare_classic_queue,
}

if __name__ == "__main__":
    print(CLIENTS[sys.argv[1]](*sys.argv[2:]))
