"""FastStream, which asks for a classic queue."""

import asyncio
import sys

from faststream import FastStream
from faststream.rabbit import RabbitBroker, RabbitQueue
from faststream.security import BaseSecurity
from ledger import URL, record, tls

broker = RabbitBroker(URL, security=BaseSecurity(tls()), logger=None)
queue = RabbitQueue("signups")


@broker.subscriber(queue)
async def work(identity: str):
    record("processed", identity)


async def publish(identities):
    await broker.connect()
    await broker.declare_queue(queue)
    for identity in identities:
        await broker.publish(identity, queue)
        record("confirmed", identity)
    await broker.stop()


asyncio.run(publish(sys.argv[1:]) if sys.argv[1:] else FastStream(broker).run())
