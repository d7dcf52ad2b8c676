"""The regions' own Prometheus shows how long confirms wait, and alerts when they have no standby."""

from __future__ import annotations

import time

import pytest

from tests.lab.fenced import running_stack
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import EVERYTHING, USER, Replicated
from tests.lab.waiting import poll_until
from tests.lab.watching import Hook, monitoring_settings, query_series
from warren.components.prometheus.dashboards import list_dashboards
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.monitoring import MONITORING

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

SETTING = {"queues": [{"vhost": VHOST, "queues": "^payments"}], "without_standby": "continue"}


class Watched(Replicated):
    def __init__(self, directory):
        super().__init__(directory)
        self.lab.up(["east", "west"], [DEFAULT_RABBITMQ, MONITORING])
        self.hook = Hook(self.lab)

    def adapt(self, config):
        application = {"role": "application", "permissions": {VHOST: EVERYTHING}}
        config["warren:topology"]["users"] = {USER: application}
        config["warren:lab"]["monitoring"] = True
        config["warren:monitoring"] = monitoring_settings(self.hook)


@pytest.fixture(scope="module")
def stack(tmp_path_factory):
    with running_stack(tmp_path_factory.mktemp("alerts"), Watched, synchronous=SETTING) as found:
        state = 'warren:synchronous_state{state="synchronous"} == 1'
        poll_until(lambda: query_series(found, "east", state))
        yield found
        found.hook.server.shutdown()


def test_the_dashboard_shows_how_long_confirms_wait(stack):
    panels = {panel.title: panel for board in list_dashboards() for panel in board.panels()}
    (query,) = panels["Wait of synchronous confirms"].queries

    def publish_and_query():
        with stack.channel("east") as channel:
            channel.queue_declare("payments", durable=True)
            channel.confirm_delivery()
            channel.basic_publish("", "payments", b"")
        return query_series(stack, "east", f"{query.expr} >= 0.2")

    stack.lab.delay("east", "west", 200)
    poll_until(publish_and_query)


def test_a_selected_stream_raises_an_alert(stack):
    alert = 'ALERTS{alertname="QueuesNotSynchronous"}'
    poll_until(lambda: not query_series(stack, "east", alert))
    with stack.channel("east") as channel:
        channel.queue_declare("payments.log", durable=True, arguments={"x-queue-type": "stream"})
    poll_until(lambda: query_series(stack, "east", alert))


def test_a_primary_that_goes_on_alone_pages_until_its_standby_is_back(stack):
    alert, began = "SynchronousStandbyMissing", time.monotonic()
    stack.lab.cut("west")
    (_, page), *_ = poll_until(lambda: stack.hook.about(alert, "firing", "east", began))
    assert page["labels"]["severity"] == "critical"
    stack.lab.heal("west")
    poll_until(lambda: not query_series(stack, "east", f'ALERTS{{alertname="{alert}"}}'))
    poll_until(lambda: stack.hook.find_first_notice(alert, "resolved", "east", began))
