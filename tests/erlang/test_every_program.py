"""Every Erlang application compiles without warnings, passes Dialyzer, and has tests that find defects."""

from __future__ import annotations

import re

import pytest

from tests.erlang.code import (
    AGENT,
    BACKUP,
    CLUSTER,
    DIALYZER,
    DNS,
    MAINTENANCE,
    QUEUES,
    REPLICATION,
    ROLLOUT,
    TOPOLOGY,
    WATCHDOG,
    Application,
    run_script,
)
from tests.erlang.programs import PROGRAMS, every_program
from tests.erlang.toolchain import Erlang

DEFECTS = {
    "backup": [
        ("warren_backup_retention", "lists:min([Since", "lists:max([Since"),
    ],
    "dns": [
        ("warren_dns_choice", "{-Epoch,", "{Epoch,"),
        ("warren_dns_choice", "Region =/= Current", "Region =:= Current"),
        ("warren_dns_question", "{verify, verify_peer}", "{verify, verify_none}"),
        ("warren_dns_zone", "is_map_key(Region, Regions)", "is_map(Regions)"),
        ("warren_dns", "map_size(Latest) =:= map_size", "map_size(Latest) =< map_size"),
    ],
    "replication": [
        ("warren_replication_cursor", "when Last < Head", "when Last =< Head"),
        ("warren_replication_progress", "GrewAt < ReadyAt", "GrewAt > ReadyAt"),
        (
            "warren_replication_wire",
            "is_binary(Id) andalso IsValid(Value)",
            "is_binary(Id) orelse IsValid(Value)",
        ),
        ("warren_replication_machine", "Number =:= Last + 1", "Number > Last"),
        ("warren_replication_replica", "(QueueCluster =:= Source", "(QueueCluster =/= Source"),
        ("warren_replication_members", "[false] andalso", "[false] orelse"),
    ],
    "rollout": [
        ("warren_rollout_choice", "Count > Known]", "Count > Known + 2]"),
        ("warren_rollout_choice", "Outdated andalso Process", "Outdated orelse Process"),
        ("warren_rollout", "not IsOwn andalso", "is_boolean(IsOwn) andalso"),
    ],
    "topology": [
        ("warren_topology_http", "{404, _} -> Missing;", "{404, _} -> [Missing];"),
    ],
    "agent": [
        # An empty queue's watermark must not be the present: a message on its way is older.
        (
            "warren_agent_watermark",
            "Newest - ?STAMP_DELAY;",
            "maps:get(asked, Before, Newest) * 2;",
        ),
        ("warren_agent_watermark", "Last =< Applied]", "Last =< Applied + 3]"),
        ("warren_agent_lag", "Now - Time - ?INTERVAL", "Now - Time - 30 * ?INTERVAL"),
        ("warren_agent_clock_skew", "lists:max(All)", "lists:min(All)"),
        ("warren_agent_watermark_poller", "#{state := leader} = Log}", "Log}"),
        ("warren_agent_watermark_poller", "Oldest - There + Here", "Oldest + There - Here"),
        ("warren_agent_certificates", "lists:min([parse_expiry", "lists:max([parse_expiry"),
        ("warren_agent_link_bindings", "andalso is_bound(", "orelse is_bound("),
        ("warren_agent_heartbeat_consumer", "when Time < Before ->", "when Time > Before ->"),
        ("warren_agent_lease", "Length - max(?MIN_MARGIN, Length div 10)", "Length"),
        (
            "warren_agent_lease",
            "orelse Waited >= Length orelse",
            "orelse Waited >= 0 * Length orelse",
        ),
        ("warren_agent_election", "Lag =< MaxLag]", "Lag =< 9 * MaxLag]"),
        ("warren_agent_election", "At > Voted, lag_ms", "At >= Voted, lag_ms"),
        ("warren_agent_role", "> length(Members)", ">= length(Members)"),
        ("warren_agent_role", "Epoch > StoredEpoch", "Epoch >= StoredEpoch"),
        ("warren_agent_role_sync", "=:= Boot", "=< Boot"),
        ("warren_agent_broker_store", "memory(Life, {Life, Memory})", "memory(_, {_, Memory})"),
    ],
}
"""By program: a module, a piece of its code, and a defect in its place that its tests must find."""

IN_A_BROKER = {
    *(f"warren_cluster_{name}" for name in ("secrets", "steps", "survey")),
    *(f"warren_queues_{name}" for name in ("amqp", "login", "reader", "redrive")),
    *(f"warren_queues_{name}" for name in ("room", "stored")),
    "warren_watchdog",
    "warren_replication",
    *(f"warren_replication_{name}" for name in ("alarms", "amqp", "catalog", "objects", "queues")),
    *(f"warren_replication_{name}" for name in ("receiver", "release", "sender", "store")),
    *(f"warren_replication_{name}" for name in ("history", "http", "osiris", "records")),
    *(f"warren_replication_{name}" for name in ("feed", "fifo", "logs", "metadata", "watcher")),
    *(f"warren_replication_{name}" for name in ("intake", "messages", "orphans", "session")),
    *(f"warren_replication_{name}" for name in ("claims", "dead_letters", "enqueue", "restore")),
    *(f"warren_replication_{name}" for name in ("discards", "inheritance", "rings", "tracer")),
    *(f"warren_replication_{name}" for name in ("rekeying", "stomp_queues", "stuck_members")),
    *(f"warren_replication_{name}" for name in ("methods", "priorities", "routes", "usage")),
    *(f"warren_replication_{name}" for name in ("permissions", "renewals", "timeouts")),
    *(f"warren_replication_{name}" for name in ("barriers", "confirms", "publishers", "trial")),
    *(f"warren_replication_{name}" for name in ("superseded", "sync_config", "synchronizer")),
    *(f"warren_replication_{name}" for name in ("commands", "declared", "owners", "raft")),
    *(f"warren_replication_{name}" for name in ("dead_end", "express", "refusal")),
    *(f"warren_replication_{name}" for name in ("logins", "mirror", "mismatches", "offsets")),
    *(f"warren_replication_{name}" for name in ("opening", "retention", "stomp", "writer")),
    *(
        f"warren_replication_{name}"
        for name in ("expiry", "order", "parameters", "parking", "role")
    ),
}
"""Modules that consist of calls to RabbitMQ and Ra; `tests/brokers` and the lab run them."""


@pytest.mark.parametrize(
    ("program", "tests"),
    [
        (BACKUP, 20),
        (CLUSTER, 7),
        (MAINTENANCE, 12),
        (DNS, 13),
        (QUEUES, 11),
        (REPLICATION, 40),
        (ROLLOUT, 28),
        (TOPOLOGY, 50),
        (AGENT, 245),
        (WATCHDOG, 7),
    ],
    ids=PROGRAMS,
)
def test_eunit_tests_pass(erlang: Erlang, program: Application, tests: int) -> None:
    done = run_script(erlang, program.files(), program.eunit_command())
    assert done.code == 0, done.output
    passed = re.search(r"All (\d+) tests passed", done.output)
    assert passed, done.output
    assert int(passed[1]) >= tests


@pytest.mark.soak
@pytest.mark.parametrize(
    ("program", "module", "right", "wrong"),
    [(PROGRAMS[name], *mistake) for name, mistakes in DEFECTS.items() for mistake in mistakes],
    ids=[mistake[0] for mistakes in DEFECTS.values() for mistake in mistakes],
)
def test_eunit_finds_an_injected_defect(
    erlang: Erlang, program: Application, module: str, right: str, wrong: str
) -> None:
    text = program.files()[f"src/{module}.erl"]
    assert right in text
    files = program.files(**{module: text.replace(right, wrong)})
    done = run_script(erlang, files, program.eunit_command(module))
    assert done.code == 1, done.output
    assert re.search(r"Failed: [1-9]", done.output), done.output


@every_program
def test_every_module_has_tests(program: Application) -> None:
    # The tests of their callers go through these.
    assert program.modules() - program.tested_modules() <= {
        "warden",
        "warren_agent_log",
        "warren_agent_enforcement",
        "warren_agent_role_lost",
        "warren_agent_role_observer",
        *(f"warren_maintenance_{name}" for name in ("members", "region", "template", "volumes")),
        "warren_replication_chunks",
        "warren_replication_clock",
        "warren_rollout_api",  # needs Kubernetes: `tests/pulumi/test_missing_broker.py`
        "warren_topology_log",
        "warren_topology_pass",
        *IN_A_BROKER,
    }


@every_program
def test_dialyzer_passes(erlang: Erlang, program: Application) -> None:
    # The toolchain has no RabbitMQ. test_broker_calls.py checks the calls to it.
    done = run_script(
        erlang,
        program.files(),
        DIALYZER + " -Wno_unknown" * (program in (CLUSTER, QUEUES, REPLICATION, WATCHDOG)),
    )
    assert done.code == 0, done.output


@pytest.mark.parametrize("program", sorted(PROGRAMS.keys() - {"maintenance", "rollout"}))
def test_only_the_jobs_that_delete_pods_mention_kubernetes(program: str) -> None:
    for name, text in PROGRAMS[program].files().items():
        assert not re.search(r"kube|pod\b|configmap|serviceaccount", text, re.IGNORECASE), name


def test_the_plugin_is_the_application_that_its_app_src_describes(erlang: Erlang) -> None:
    source = (REPLICATION.folder / "src" / "warren_replication.app.src").read_text()
    compare = (
        "Read = fun(File) -> {ok, [{application, Name, Keys}]} = file:consult(File), "
        "{Name, lists:sort(lists:keydelete(modules, 1, Keys))} end, "
        'Expected = Read("app.src"), '
        'Expected = Read("out/warren_replication-1/ebin/warren_replication.app"), halt().'
    )
    script = f"escript compile_plugin.escript out; erl -noshell -eval '{compare}'"
    done = run_script(erlang, REPLICATION.pack() | {"app.src": source}, script)
    assert (done.code, done.output) == (0, "")
