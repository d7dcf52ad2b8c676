"""Dramatiq with priorities and delays."""

import sys
import threading

import dramatiq
import pika
from dramatiq.brokers.rabbitmq import RabbitmqBroker
from ledger import HOST, PASSWORD, record, tls

broker = RabbitmqBroker(
    host=HOST,
    port=5671,
    virtual_host="shop",
    credentials=pika.PlainCredentials("app", PASSWORD),
    ssl_options=pika.SSLOptions(tls(), HOST),
    confirm_delivery=True,
    max_priority=10,
)
dramatiq.set_broker(broker)


@dramatiq.actor
def work(identity):
    record("processed", identity)


for number, identity in enumerate(sys.argv[1:]):
    work.send_with_options(
        args=(identity,), delay=1000 if number % 2 else None, broker_priority=number % 10
    )
    record("confirmed", identity)
if not sys.argv[1:]:
    dramatiq.Worker(broker, worker_threads=1).start()
    threading.Event().wait()
