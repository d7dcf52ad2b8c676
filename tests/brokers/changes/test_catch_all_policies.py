"""A policy for all queues, with a key of one queue type, leaves the other queues their own settings."""

import pytest

from tests.brokers.changes.lone_broker import apply_document, render_document
from tests.brokers.waiting import wait_for_value
from tests.support.vhost_programs import FORMS, add_catch_all

_READ_RETENTION = """
{ok, Stream} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"shop">>, queue, <<"log">>)),
maps:from_list(maps:get(retention, amqqueue:get_type_state(Stream)))
"""


@pytest.mark.parametrize("form", FORMS)
def test_rejected_messages_are_dead_lettered_beside_a_policy_for_streams(broker, form):
    apply_document(broker, render_document(form, add_catch_all({"max-age": "7D"})))
    with broker.channel("shop") as channel:
        channel.confirm_delivery()
        for _ in range(20):
            channel.basic_publish("", "work", b"")
            channel.basic_reject(channel.basic_get("work")[0].delivery_tag, requeue=False)
    wait_for_value(lambda: broker.count("parked", "shop"), 20)
    assert broker.evaluate(_READ_RETENTION) == {"max_bytes": 10**6, "max_age": 7 * 86_400_000}


@pytest.mark.parametrize("form", FORMS)
def test_a_stream_keeps_its_size_limit_beside_a_policy_for_quorum_queues(broker, form):
    apply_document(broker, render_document(form, add_catch_all({"delivery-limit": 5})))
    assert broker.evaluate(_READ_RETENTION) == {"max_bytes": 10**6}
