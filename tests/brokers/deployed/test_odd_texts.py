"""No name, key or argument that a client chooses stops anything else. `SEED=...` draws other texts."""

import contextlib
import json
import os
import re
import shlex
from pathlib import Path
from urllib.parse import urlencode

import pytest

from tests.brokers.deployed import odd_clients
from tests.brokers.deployed.voters import find_roles, wait_until_replicated
from tests.brokers.waiting import wait_for_value, wait_until
from warren.cli.terminal import format_for_stream
from warren.clients.stack.region import LiveRegion
from warren.components.shared.cluster_program import read_call_script, read_cluster_sources
from warren.components.shared.utf8 import UTF8_PATTERN
from warren.maintain.backup.definitions import export_definitions
from warren.observe.status.region_query import query_region
from warren.observe.status.status import fetch_status
from warren.observe.status.text import format_status
from warren.recover.promotion.failover import Failover

SEED = int(os.environ.get("SEED", "1"))
TEXTS = odd_clients.draw_texts(SEED)

_SAMPLE = re.compile(r'\w+(\{(\w+="([^"\\]|\\["\\n])*+",?)*\})? \S+')
_LIST_DEFINITIONS = """
Objects = rabbit_definitions:list_queues() ++ rabbit_definitions:list_exchanges()
    ++ rabbit_definitions:list_bindings(),
lists:sort([iolist_to_binary(io_lib:format("~b ~0kP", [erlang:phash2(Object), Object, 20]))
            || #{<<"vhost">> := <<"/">>} = Object <- Objects])
"""
_COUNT_MESSAGES = """
#{Name => element(2, ra:consistent_query(amqqueue:get_pid(Queue), {rabbit_fifo, query_messages_total, []}))
  || Queue <- rabbit_amqqueue:list_by_type(quorum), {_, <<"/">>, _, Name} <- [amqqueue:get_name(Queue)]}
"""
_DECLARE_STREAM = """
spawn(rabbit_amqqueue, declare, [rabbit_misc:r(<<"/">>, queue, Name), true, false,
                                 [{<<"x-queue-type">>, longstr, <<"stream">>}], none, <<"test">>])
"""
# The files stay in /mnt/backup, where restic would take them from.
_BACK_UP = """
ok = filelib:ensure_path("/mnt/backup"),
ok = file:write_file("/mnt/declared.json", "{}"),
warren_backup:run(
  #{config => Config, given => "/mnt", work => "/mnt/backup", restic => fun(_, _) -> {0, <<"[]">>} end,
    http => warren_topology_http:connect(binary_to_list(Url), "admin", <<"admin">>, "/mnt/tls/ca.crt")})
"""


@pytest.fixture(scope="module")
def roles(voters):
    """The primary and its standby, after the clients have used each text."""
    primary, standby = find_roles(voters)
    for number, text in enumerate(TEXTS):
        odd_clients.declare_by_amqp10(primary, text, f"odd{number}")
        odd_clients.use_mqtt(primary, text, b"plain")
        odd_clients.use_mqtt(primary, b"device%d" % number, text)
        odd_clients.publish_by_amqp091(primary, text)
    primary.publish("orders", [b"order"])
    wait_until_replicated(primary, standby)
    return primary, standby


def test_the_standby_gets_all_definitions(roles):
    primary, standby = roles
    declared = set(primary.evaluate(_LIST_DEFINITIONS))
    assert len(declared) > 5 * len(TEXTS)
    wait_for_value(lambda: declared - set(standby.evaluate(_LIST_DEFINITIONS)), set())


def test_each_line_of_the_metrics_stays_one_sample(roles):
    primary, _ = roles
    # RabbitMQ 4.4 refuses the arguments of the last ones.
    last = max(name for name in primary.evaluate(_COUNT_MESSAGES) if name.startswith("odd"))
    wait_until(lambda: f'queue="{last}"' in primary.fetch_page("/metrics"))
    query = urlencode({"family": "queue_coarse_metrics", "queue": UTF8_PATTERN})
    for voter in roles:
        for page in (
            voter.fetch_page("/metrics"),
            voter.fetch_page("/metrics", "prometheus"),
            voter.fetch_page(f"/metrics/detailed?{query}", "prometheus"),
        ):
            samples = [line for line in page.split("\n") if line and not line.startswith("#")]
            assert samples
            assert [line for line in samples if not _SAMPLE.fullmatch(line)] == []


def test_a_backup_has_every_message_and_no_gap(roles):
    primary, standby = roles
    config = {"region": standby.name, "keep_ms": 1, "replicas": [primary.name]}
    standby.evaluate(_BACK_UP, Config=config, Url=standby.management_url)
    folder = standby.broker.directory / "backup"
    parts = json.loads((folder / "manifest.json").read_text())["replicas"]
    counts = primary.evaluate(_COUNT_MESSAGES)
    assert sum(part["messages"] for part in parts if part["kind"] == "base") == sum(counts.values())
    log = standby.broker.read_log()
    assert "gets a gap" not in log[log.index("odd0") :]
    queues = json.loads((folder / "definitions.json").read_text())["queues"]
    assert counts.keys() <= {queue["name"] for queue in queues}


def test_the_survey_before_an_update_answers(roles):
    call = {"module": "survey", "function": "survey_cluster", "arguments": []}
    request = json.dumps(call | {"sources": read_cluster_sources()})
    assert "answer: " in roles[0].broker.run_commands(read_call_script(), f"{request}\n")


def test_the_topology_job_removes_a_queue(roles):
    primary, _ = roles
    queue = {"vhost": "/", "name": "passing", "durable": True, "auto_delete": False}
    primary.run_job(more_queues=[queue | {"arguments": {"x-queue-type": "classic"}}])
    wait_until(lambda: "messages" in primary.get("queues", "/", "passing"))
    primary.run_job()
    assert primary.get("queues", "/", "passing") is None


def test_the_commands_read_every_list_and_print_no_control_character(roles, outputs):
    primary, _ = roles
    with contextlib.ExitStack() as stack:
        for text in TEXTS:
            stack.enter_context(odd_clients.consuming_by_amqp091(primary, text))
        with LiveRegion(outputs, primary.name, Path()).management() as management:
            wait_for_value(lambda: len(management.get("/api/consumers/%2F")), len(TEXTS))
            for kind in ("connections", "channels", "queues", "exchanges", "bindings"):
                wait_until(lambda kind=kind: len(management.get(f"/api/{kind}")) >= len(TEXTS))
            assert export_definitions(management)["queues"]
        status = fetch_status("dev", outputs, Path(), None)
    for voter in roles:
        assert status.regions[voter.name].compared
        assert status.regions[voter.name].drift == []
    printed = format_for_stream(format_status(status))
    assert r"\x1B[2J" in printed
    assert printed.replace("\n", "").isprintable()


def test_a_failover_restores_every_message(roles, outputs):
    primary, standby = roles
    counts = primary.evaluate(_COUNT_MESSAGES)
    assert primary.fetch_page("/primary")
    failover = Failover(outputs, standby.name, primary.name, Path(), ())
    failover.plan(failover.run_preflight(None), order=False).run(print)
    wait_for_value(lambda: standby.evaluate(_COUNT_MESSAGES), counts)
    assert standby.consume("orders") == [b"order"]


@pytest.mark.usefixtures("roles")
def test_the_remedies_of_status_mend_rabbitmqs_own_export(voters, outputs):
    def follow_remedies(voter):
        problems = query_region(voter.name, outputs, Path()).region.problems
        remedies = [text.partition("rabbitmqctl eval ")[2] for text in problems if "UTF-8" in text]
        for remedy in remedies:
            voter.evaluate("catch " + shlex.split(remedy)[0].removesuffix("."))
        return remedies

    for voter in find_roles(voters):
        wait_for_value(lambda voter=voter: follow_remedies(voter), [])
        assert "orders" in {queue["name"] for queue in voter.get("definitions")["queues"]}


def test_a_stream_that_rabbitmq_cannot_start_leaves_the_replica_complete(voters):
    primary, standby = find_roles(voters)
    name = "s" * 255
    exists = 'rabbit_amqqueue:exists(rabbit_misc:r(<<"/">>, queue, Name))'
    primary.evaluate(_DECLARE_STREAM, Name=name)
    wait_until(lambda: primary.evaluate(exists, Name=name))
    primary.declare("later")
    wait_until(lambda: standby.evaluate(exists, Name="later"))
    wait_until_replicated(primary, standby)
    wait_for_value(
        lambda: standby.fetch_state()["replication"]["replicas"][primary.name]["unreadable"], []
    )
    assert not standby.evaluate(exists, Name=name)
