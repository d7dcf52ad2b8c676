"""The script of the image check's Job, in the lab's image."""

import shutil
import subprocess

import pytest

from tests.brokers.broker import find_free_port
from tests.brokers.image import build_command, compile_plugin, unpack_image
from tests.brokers.waiting import SECONDS
from tests.erlang.code import REPLICATION
from warren.components.roles.agent import image_check
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.suites import accept_series

_PLUGIN = REPLICATION.folder.name
_EBIN = f"plugins/{_PLUGIN}-1/ebin"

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
"""


def build_check(directory, before="", series=DEFAULT_RABBITMQ, plugin=_PLUGIN) -> list[str]:
    """The modules in the directory come before the image's and the plugin's own."""
    shutil.copytree(compile_plugin(), directory, dirs_exist_ok=True)
    (directory / "source").mkdir()
    for name, text in image_check.read_sources().items():
        (directory / "source" / name).write_text(text)
    # The plugin is compiled already, and the image's /tmp is shared.
    script = image_check.build_script(plugin, series).replace("/etc/warren-check", "source")
    script = script.replace("escript source/compile_plugin.escript /tmp && ", "")
    variables = image_check.ENVIRONMENT | {
        "ERL_EPMD_PORT": find_free_port(),
        "RABBITMQ_DIST_PORT": find_free_port(),
    }
    modules = _EBIN if plugin else "plugins"
    steps = f"""{before}
for file in *.erl; do [ ! -e "$file" ] || erlc -W0 -o {modules} "$file"; done
{script}"""
    words = [*(f"{name}={value}" for name, value in variables.items()), "sh", "-ec", steps]
    return build_command(directory, *(word.replace("/tmp", "/mnt/plugins") for word in words))  # noqa: S108


def run_check(directory, **options) -> subprocess.CompletedProcess:
    command = build_check(directory, **options)
    return subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False)


def read_refusal(directory, **options) -> str:
    done = run_check(directory, **options)
    assert done.returncode == 1, done.stdout + done.stderr
    return done.stdout.splitlines()[-1]


@pytest.mark.parametrize("plugin", [_PLUGIN, None])
def test_the_labs_image_passes(tmp_path, plugin):
    done = run_check(tmp_path, plugin=plugin)
    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.endswith("behaves as warren expects\n")
    assert "not checked" not in done.stdout


def test_an_image_that_keys_its_parameters_otherwise_is_refused(tmp_path):
    """On 4.4, the plugin then knows only the keys of 4.3. On 4.3, it knows only those of 4.4."""
    source = (REPLICATION.folder / "src/warren_replication_series.erl").read_text()
    for known, other in (
        ("value_global(atom_to_binary(Name))", "value_global(Name)"),
        ("?= rabbit_runtime_parameters:value_global(Name)", "?= not_found"),
    ):
        assert known in source
        source = source.replace(known, other)
    (tmp_path / "warren_replication_series.erl").write_text(source)
    assert "does not give the plugin a global parameter that was written" in read_refusal(tmp_path)


def test_an_image_whose_publishers_keep_their_queues_otherwise_is_refused(tmp_path):
    (tmp_path / "rabbit_queue_type.erl").write_text(_CHANGED)
    refusal = read_refusal(tmp_path, before=_LIST_OTHERS)
    assert "FAILED: this image keeps its publishers' queues in a form" in refusal


def test_an_image_of_another_series_than_the_stacks_is_refused(tmp_path):
    refusal = read_refusal(tmp_path, series="4.9")
    assert f"FAILED: this image has RabbitMQ {DEFAULT_RABBITMQ}." in refusal
    assert "broker.version is 4.9" in refusal


def test_a_lab_image_of_another_series_passes_by_its_mark(tmp_path):
    accept_series(tmp_path / "mark.tar", DEFAULT_RABBITMQ)
    # The image is shared, so only this run's mount namespace gets the mark.
    mark = 'cp -a "$0/etc" .; tar xf mark.tar; mount --bind etc "$0/etc"; exec "$@"'
    check = build_check(tmp_path, series="4.2")
    command = ["unshare", "--mount", "sh", "-ec", mark, unpack_image(), *check]
    said = subprocess.check_output(command, cwd=tmp_path, text=True, timeout=SECONDS)
    assert said.endswith("behaves as warren expects\n")


def test_an_image_with_another_layout_of_a_record_is_refused(tmp_path):
    source = (
        "-module(rabbit_fifo_pq).\n-compile(debug_info).\n-record(pq, {len, buckets, bitmap}).\n"
    )
    (tmp_path / "rabbit_fifo_pq.erl").write_text(source)
    assert "other layouts of records that the plugin reads: [pq]" in read_refusal(tmp_path)


def test_an_image_without_a_function_that_is_called_by_name_is_refused(tmp_path):
    (tmp_path / "rabbit_federation_status.erl").write_text("-module(rabbit_federation_status).\n")
    assert "rabbit_federation_status:status/0" in read_refusal(tmp_path)
