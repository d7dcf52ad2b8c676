"""Logs in with a password and a client's defaults: `log_in.py CLIENT PORT CA_FILE`.

This program runs in the environment of the dependency group `clients`.
"""

import ssl
import sys

import amqp
import proton
import proton.utils
import rabbitmq_amqp_python_client as rabbitmq


def connect_py_amqp(address, ca, **options):
    tls = {"ca_certs": ca, "cert_reqs": ssl.CERT_REQUIRED, "server_hostname": "localhost"}
    connection = amqp.Connection(address, "app", "secret", ssl=tls, **options)
    connection.connect()
    return connection


def connect_by_amqplain(address, ca):
    """Uses the mechanism that is the default of php-amqplib."""
    return connect_py_amqp(address, ca, login_method="AMQPLAIN")


def connect_proton(address, ca):
    tls = proton.SSLDomain(proton.SSLDomain.MODE_CLIENT)
    tls.set_trusted_ca_db(ca)
    return proton.utils.BlockingConnection(f"amqps://app:secret@{address}", ssl_domain=tls)


def connect_rabbitmq_client(address, ca):
    tls = rabbitmq.PosixSslConfigurationContext(ca_cert=ca)
    connection = rabbitmq.Environment(f"amqps://app:secret@{address}", ssl_context=tls).connection()
    connection.dial()
    return connection


CLIENTS = {
    "py-amqp": connect_py_amqp,
    "amqplain": connect_by_amqplain,
    "proton": connect_proton,
    "rabbitmq-amqp-python-client": connect_rabbitmq_client,
}

if __name__ == "__main__":
    client, port, ca_file = sys.argv[1:]
    CLIENTS[client](f"localhost:{port}", ca_file).close()
