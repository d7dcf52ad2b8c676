"""Dead messages that would keep a broker in a memory alarm for good."""

from __future__ import annotations

import shutil
import subprocess

from tests.brokers.broker import find_free_port
from tests.brokers.image import build_command
from tests.brokers.preloading import add_preload
from tests.brokers.waiting import SECONDS, wait_for_value
from warren.components.rabbitmq.broker.configuration import render_inter_node_tls
from warren.components.rabbitmq.broker.names import DIST_DIRECTORY
from warren.lab.pki import CertificateAuthority

# Prints the most MiB that a process of either end refers to, after a burst and many small messages.
_BURST = """
-module(burst).
-export([send/0, measure/0]).
send() ->
    {ok, [Port]} = init:get_argument(erl_epmd_port),
    Flags = ["-proto_dist", "inet_tls", "-ssl_dist_optfile", "/mnt/tls.config", "-setcookie", "test",
             "-kernel", "inet_dist_use_interface", "{127,0,0,1}", "-start_epmd", "false", "-erl_epmd_port"],
    {ok, _, Other} = peer:start(#{name => other, host => "localhost", connection => standard_io,
                                  wait_boot => infinity, args => Flags ++ Port}),
    Sink = spawn(Other, timer, sleep, [0]),
    Held = [begin
                [Sink ! Body || Body <- [binary:copy(<<N>>, 4 bsl 20) || N <- lists:seq(1, 50)]],
                [Other = erpc:call(Other, erlang, node, []) || _ <- lists:seq(1, 3000)],
                max(measure(), erpc:call(Other, ?MODULE, measure, []))
            end || _ <- [1, 2]],
    io:format("~b", [lists:max(Held) bsr 20]),
    halt().
measure() ->
    lists:max([lists:sum([Size || {_, Size, _} <- lists:ukeysort(1, Binaries)])
               || Process <- processes(), {Module, _, _} <- [proc_lib:initial_call(Process)],
                  lists:member(Module, [tls_sender, ssl_gen_statem]),
                  {_, Binaries} <- [process_info(Process, binary)]]).
"""

# Like a connection that has passed on 300 MiB and then idles: the bodies have reached its old heap.
_HOLD_DEAD_MESSAGES = """
Limit = vm_memory_monitor:get_process_memory() + (150 bsl 20),
vm_memory_monitor:set_vm_memory_high_watermark({absolute, Limit}),
spawn(fun() ->
          put(bodies, [binary:copy(<<N>>, 4 bsl 20) || N <- lists:seq(1, 75)]),
          [garbage_collect(self(), [{type, minor}]) || _ <- [1, 2]],
          erase(bodies),
          timer:sleep(infinity)
      end),
ok
"""


def test_tls_between_nodes_keeps_no_dead_messages_after_a_burst(tmp_path):
    authority = CertificateAuthority(tmp_path / "ca", "nodes")
    certificate, key = authority.issue("node", "localhost", names=["localhost"])
    files = {"ca.crt": authority.certificate_file, "tls.crt": certificate, "tls.key": key}
    for name, file in files.items():
        shutil.copy(file, tmp_path / name)
    (tmp_path / "tls.config").write_text(render_inter_node_tls().replace(DIST_DIRECTORY, "/mnt"))
    (tmp_path / "burst.erl").write_text(_BURST)
    script = (
        "erlc burst.erl; erl +zdbbl 128000 -noshell -sname sender@localhost -dist_listen false "
        "-setcookie test -proto_dist inet_tls -ssl_dist_optfile /mnt/tls.config -kernel net_setuptime 120 "
        f"-start_epmd false -erl_epmd_port {find_free_port()} -s burst send"
    )
    command = build_command(tmp_path, "sh", "-ec", script)
    done = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert int(done.stdout) == 0


def test_a_memory_alarm_ends_when_only_dead_messages_cause_it(plain):
    def count_in_log(text: str) -> int:
        return plain.broker.read_log().count(text)

    add_preload(plain.broker)
    try:
        plain.evaluate(_HOLD_DEAD_MESSAGES)
        wait_for_value(lambda: count_in_log("memory resource limit alarm set"), 1)
        plain.evaluate('file:eval("/mnt/preload.eval")')
        wait_for_value(lambda: plain.evaluate("length(rabbit_alarm:get_alarms())"), 0)
    finally:
        plain.evaluate("vm_memory_monitor:set_vm_memory_high_watermark(0.6)")
