"""RabbitMQ's tutorials "Work Queues" and "Topics"."""

import sys

import pika
from ledger import HOST, URL, record, tls

parameters = pika.URLParameters(URL)
parameters.ssl_options = pika.SSLOptions(tls(), HOST)
channel = pika.BlockingConnection(parameters).channel()
channel.queue_declare(queue="task_queue", durable=True)
channel.exchange_declare(exchange="topic_logs", exchange_type="topic")
channel.queue_bind(exchange="topic_logs", queue="task_queue", routing_key="kern.*")


def work(channel, method, _properties, body):
    record("processed", body.decode())
    channel.basic_ack(method.delivery_tag)


if identities := sys.argv[1:]:
    channel.confirm_delivery()
    for number, identity in enumerate(identities):
        exchange, key = ("topic_logs", "kern.critical") if number % 2 else ("", "task_queue")
        channel.basic_publish(exchange, key, identity, pika.BasicProperties(delivery_mode=2))
        record("confirmed", identity)
else:
    channel.basic_qos(prefetch_count=1)
    channel.basic_consume(queue="task_queue", on_message_callback=work)
    channel.start_consuming()
