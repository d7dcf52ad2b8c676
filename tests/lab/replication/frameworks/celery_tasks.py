"""Celery with `priorities` or with `quorum` queues, as the first argument says.

Each task fails once. Its retry waits in the worker, or with quorum queues in Celery's delay queues.
"""

import ssl
import sys

from celery import Celery
from ledger import CA, URL, record

kind, *identities = sys.argv[1:]
app = Celery("celery_tasks", broker=URL)
app.conf.update(
    broker_use_ssl={"ca_certs": CA, "cert_reqs": ssl.CERT_REQUIRED},
    broker_transport_options={"confirm_publish": True},
    task_acks_late=True,
)
if kind == "priorities":
    app.conf.update(task_default_queue="ranked", task_queue_max_priority=10)
else:
    app.conf.update(task_default_queue_type="quorum", task_default_exchange_type="topic")


@app.task(bind=True, name="work")
def work(self, identity):
    if not self.request.retries:
        record("failed", identity)
        raise self.retry(countdown=15)
    record("processed", identity)


if __name__ == "__main__":
    for number, identity in enumerate(identities):
        work.apply_async([identity], priority=number % 10)
        record("confirmed", identity)
    if not identities:
        app.worker_main(
            ["worker", "--pool", "solo", "-n", kind, "--without-mingle", "--without-gossip"]
        )
