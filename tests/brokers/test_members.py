"""The steps by which Jobs and commands change a cluster, through the script that loads them."""

import base64
import contextlib
import json

from tests.brokers.cluster import Cluster, make_bodies
from tests.brokers.waiting import wait_for_value
from warren.components.shared.cluster_program import read_call_script, read_cluster_sources

NAMES = ["east0", "east1", "east2"]


def call(broker, module, function, *arguments):
    request = {
        "sources": read_cluster_sources(),
        "module": module,
        "function": function,
        "arguments": arguments,
    }
    printed = broker.run_commands(read_call_script(), f"{json.dumps(request)}\n")
    return json.loads(base64.b64decode(printed.partition("answer: ")[2]))


def list_members(broker):
    return {
        one["name"]: one["members"] for one in call(broker, "survey", "survey_cluster")["queues"]
    }


def test_messages_outlast_a_new_cookie_and_the_removal_of_their_first_broker(tmp_path):
    with contextlib.closing(Cluster("east", tmp_path, 3, plain=True)) as east:
        first, _, last = east.brokers
        east.start()
        first.wait_until_started()
        east.declare("wörk")
        east.declare("narrow", quorum_initial_group_size=1)
        east.declare("log", queue_type="stream")
        east.declare("local", queue_type="classic")
        for name in ("wörk", "narrow", "log"):
            east.publish(name, bodies := make_bodies("early", 100))
        east.wait_until_started()
        wait_for_value(lambda: call(last, "steps", "grow_members", NAMES, 3), [])
        assert list_members(last) == {
            "wörk": NAMES,
            "log": NAMES,
            "narrow": ["east0"],
            "local": ["east0"],
        }
        for broker in east.brokers:
            call(broker, "secrets", "install_cookie", "new-cookie")
            assert broker.evaluate("erlang:get_cookie()") == "new-cookie"
        for module, function in (
            ("secrets", "reload_certificates"),
            ("steps", "enable_flags"),
            ("steps", "rebalance_leaders"),
        ):
            assert call(last, module, function) == []

        def remove(name, deletes_classic):
            return lambda: call(last, "steps", "remove_broker", name, ["east2"], deletes_classic)

        wait_for_value(
            remove("east0", deletes_classic=False), ["classic queue //local is only on east0"]
        )
        for name, broker in zip(NAMES[:2], east.brokers, strict=False):
            wait_for_value(remove(name, deletes_classic=True), [])
            broker.kill()
        assert call(last, "steps", "assess_cluster", ["east2"])["members"] == ["east2"]
        assert east.consume("wörk") == east.consume("narrow") == east.read_stream("log") == bodies


def test_a_stream_grows_although_the_new_broker_has_started_a_second_coordinator(tmp_path):
    with contextlib.closing(Cluster("east", tmp_path, 2, plain=True)) as east:
        first, new = east.brokers
        east.start()
        first.wait_until_started()
        east.declare("log", queue_type="stream")
        east.publish("log", bodies := make_bodies("early", 100))
        server = "{rabbit_stream_coordinator, node()}"
        # RabbitMQ would start a stopped coordinator again, which might then take the new broker in.
        first.evaluate("ok = sys:suspend(rabbit_stream_coordinator)")
        east.wait_until_started()
        new.evaluate(
            "{ok, _, []} = ra:start_cluster(coordination, rabbit_stream_coordinator, "
            f"{{module, rabbit_stream_coordinator, #{{}}}}, [{server}]), ok"
        )
        first.evaluate("ok = sys:resume(rabbit_stream_coordinator)")
        wait_for_value(
            lambda: call(new, "steps", "grow_members", NAMES[:2], 3),
            ["a second coordinator of streams, which had no stream, was removed"],
        )
        wait_for_value(lambda: call(new, "steps", "grow_members", NAMES[:2], 3), [])
        assert list_members(new) == {"log": NAMES[:2]}
        assert east.read_stream("log") == bodies
