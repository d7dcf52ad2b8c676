"""The plugin's check of an image, in the lab's image."""

import shutil
import subprocess

from tests.brokers.image import build_command, compile_plugin, unpack_image
from tests.brokers.waiting import SECONDS
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.suites import accept_series

_CHECK = f"""
ERL_LIBS=$(echo /usr/lib/rabbitmq/lib/*/plugins):/mnt/plugins \
erl -noshell -pa /mnt -s warren_replication_image check {DEFAULT_RABBITMQ} -s erlang halt
"""

# All functions are there, but each queue's record has one more field.
_CHANGED = """
-module(rabbit_queue_type).
-compile([export_all, nowarn_export_all]).
init() -> {rabbit_queue_type, #{}}.
module(Name, {rabbit_queue_type, Queues}) -> {ctx, Module, _, _} = maps:get(Name, Queues), {ok, Module}.
"""
_LIST_OTHERS = """
ERL_LIBS=$(echo /usr/lib/rabbitmq/lib/*/plugins) erl -noshell -eval '
[io:format("~w(~s) -> ok.~n", [Name, lists:join(",", lists:duplicate(Arity, "_"))])
 || {Name, Arity} <- rabbit_queue_type:module_info(exports),
    not lists:member(Name, [module_info, behaviour_info]),
    not lists:member({Name, Arity}, [{init, 0}, {module, 2}])], halt().' >> rabbit_queue_type.erl
erlc rabbit_queue_type.erl
"""


def run_in_image(directory, script) -> subprocess.CompletedProcess:
    shutil.copytree(compile_plugin(), directory, dirs_exist_ok=True)
    command = build_command(directory, "sh", "-ec", script)
    return subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False)


def test_the_labs_image_passes(tmp_path):
    done = run_in_image(tmp_path, _CHECK)
    assert (done.returncode, done.stdout) == (0, "")


def test_an_image_whose_publishers_keep_their_queues_otherwise_is_refused(tmp_path):
    (tmp_path / "rabbit_queue_type.erl").write_text(_CHANGED)
    done = run_in_image(tmp_path, _LIST_OTHERS + _CHECK)
    assert done.returncode == 1
    assert "FAILED: this image keeps its publishers' queues in a form" in done.stdout


def test_an_image_of_a_series_that_the_stack_does_not_name_is_refused(tmp_path):
    (tmp_path / "rabbit.app").write_text('{application, rabbit, [{vsn, "4.4.0"}]}.')
    refused = run_in_image(tmp_path, _CHECK)
    assert refused.returncode == 1
    assert "FAILED: this image has RabbitMQ 4.4.0, which the plugin was never" in refused.stdout
    assert run_in_image(tmp_path, _CHECK.replace("4.3", "4.3 4.4")).returncode == 0


def test_a_lab_image_of_the_next_series_passes_by_its_mark(tmp_path):
    (tmp_path / "rabbit.app").write_text('{application, rabbit, [{vsn, "4.4.0"}]}.')
    accept_series(tmp_path / "mark.tar", "4.4")
    shutil.copytree(compile_plugin(), tmp_path, dirs_exist_ok=True)
    # The image is shared, so only this run's mount namespace gets the mark.
    mark = 'cp -a "$0/etc" .; tar xf mark.tar; mount --bind etc "$0/etc"; exec "$@"'
    check = build_command(tmp_path, "sh", "-ec", _CHECK)
    command = ["unshare", "--mount", "sh", "-ec", mark, unpack_image(), *check]
    assert subprocess.check_output(command, cwd=tmp_path, text=True, timeout=SECONDS) == ""


def test_an_image_with_another_layout_of_a_record_is_refused(tmp_path):
    source = "-module(rabbit_fifo_pq).\n-record(pq, {len, buckets, bitmap}).\n"
    (tmp_path / "rabbit_fifo_pq.erl").write_text(source)
    done = run_in_image(tmp_path, "erlc +debug_info rabbit_fifo_pq.erl" + _CHECK)
    assert done.returncode == 1
    assert "other layouts of records that the plugin reads: [pq]" in done.stdout


def test_an_image_without_a_function_that_is_called_by_name_is_refused(tmp_path):
    (tmp_path / "rabbit_federation_status.erl").write_text("-module(rabbit_federation_status).\n")
    done = run_in_image(tmp_path, "erlc rabbit_federation_status.erl" + _CHECK)
    assert done.returncode == 1
    assert "rabbit_federation_status:status/0" in done.stdout
