"""Clients for Python. Each prints its name and what it gets."""

import asyncio
import os
import threading

import aio_pika
from celery import Celery
from kombu import Connection, Queue
from kombu.mixins import ConsumerMixin
from paho.mqtt import client as mqtt

URI = f"amqp://app:app@127.0.0.1:{os.environ['AMQP']}/"
app = Celery(broker=URI)
app.conf.task_queues = [Queue("celery", queue_arguments={"x-queue-type": "quorum"})]


def report(client, body):
    os.write(1, f"{client} {body}\n".encode())


@app.task(name="report")
def report_task(body):
    report("celery", body)


class KombuReader(ConsumerMixin):
    connection = Connection(URI)

    def get_consumers(self, consumer, _):
        queue = Queue("kombu", no_declare=True)
        return [consumer([queue], on_message=self.print_message, no_ack=True)]

    def print_message(self, message):
        report("kombu", message.body if isinstance(message.body, str) else message.body.decode())


async def run_aio_pika():
    channel = await (await aio_pika.connect_robust(URI)).channel()
    queue = await channel.declare_queue(
        "aio-pika", durable=True, arguments={"x-queue-type": "quorum"}
    )

    async def print_message(message):
        report("aio-pika", message.body.decode())

    await queue.consume(print_message, no_ack=True)
    await asyncio.Future()


def run_paho():
    client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2)
    client.username_pw_set("app", "app")
    client.on_connect = lambda *_: client.subscribe("paho")
    client.on_message = lambda _client, _data, message: report("paho", message.payload.decode())
    client.connect("127.0.0.1", int(os.environ["MQTT"]))
    client.loop_forever()


if __name__ == "__main__":
    for run in (KombuReader().run, run_paho, lambda: asyncio.run(run_aio_pika())):
        threading.Thread(target=run, daemon=True).start()
    app.worker_main(["--quiet", "worker", "--pool", "solo"])
