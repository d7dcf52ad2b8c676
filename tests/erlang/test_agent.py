"""The agent's Erlang: its page of metrics, how it is compiled, and that its checks can fail."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.erlang.code import AGENT, DIALYZER, REPLICATION, WATCHDOG, run_script
from tests.erlang.toolchain import Erlang, Finished


def check_metrics_page(erlang: Erlang, change: str = "") -> Finished:
    """What promtool says of a page; it exits with 3 for what it dislikes."""
    page = "warren_agent_metrics:render(warren_agent_report_tests:fenced())"
    script = (
        f"{AGENT.compile_command}; erlc -pa ebin -o ebin test/*_report_tests.erl test/*_fake.erl; "
        f"erl -noshell -pa ebin -eval 'io:put_chars({page}), halt().' > page; "
        f"sed -i '{change}' page; promtool check metrics < page"
    )
    return run_script(erlang, AGENT.files(), script)


def test_metrics_page_passes_promtool(erlang: Erlang) -> None:
    done = check_metrics_page(erlang)
    assert (done.code, done.output) == (0, "")


@pytest.mark.soak
@pytest.mark.parametrize(
    "change",
    ["/# HELP warren_warden_active/d", "s/_sent_total/_sent/", "s/_seconds/_milliseconds/"],
)
def test_promtool_finds_an_injected_defect(erlang: Erlang, change: str) -> None:
    done = check_metrics_page(erlang, change)
    assert done.code == 3, done.output


@pytest.mark.soak
def test_dialyzer_finds_an_injected_defect(erlang: Erlang) -> None:
    wrong = (
        "-module(warren_agent_wrong).\n-export([one/0]).\n-spec one() -> ok.\n"
        "one() -> warren_agent_watermark:age_ms(none, 1).\n"
    )
    done = run_script(erlang, AGENT.files(warren_agent_wrong=wrong), DIALYZER)
    assert done.code != 0
    assert "warren_agent_wrong.erl" in done.output, done.output


def test_the_escript_compiles_the_mounted_modules(erlang: Erlang) -> None:
    script = "escript compile.escript out; cd out; ls *.beam"
    done = run_script(erlang, AGENT.pack(), script)
    assert (done.code, set(done.output.split())) == (
        0,
        {f"{name}.beam" for name in AGENT.modules()},
    )
    broken = AGENT.pack(warren_agent_log="-module(warren_agent_log).\nsay( -> ok.\n")
    done = run_script(erlang, broken, script)
    assert done.code == 1
    assert "warren_agent_log.erl:2" in done.output
    assert "FAILED: the code does not compile" in done.output


CALLS = re.compile(
    r"\b(call|call_within|cast|call_on|call_each|call_each_on|multicall|collect_answers|external_fun)\("
)
OF_RABBITMQ = re.compile(r"(rabbit|ra|khepri|osiris|amqp)[a-z_]*|amqqueue|mc")


def split_arguments(text: str) -> list[str]:
    """Of a call, as they stand in the text from its opening bracket on."""
    depth, found = 0, [""]
    for letter in text:
        if letter in ")]}" and not depth:
            return [item.strip() for item in found if item.strip()]
        depth += (letter in "([{") - (letter in ")]}")
        if letter == "," and not depth:
            found.append("")
        else:
            found[-1] += letter
    raise AssertionError(text)


def rabbitmq_calls(text: str) -> Iterator[tuple[str, str, int]]:
    """RabbitMQ's functions that a module has called in a broker, with their arities."""
    text = re.sub(r"%.*", "", text)
    for call in CALLS.finditer(text):
        given = split_arguments(text[call.end() :])
        for position, item in enumerate(given):
            if item.startswith("{") and call[1] in ("call_each", "call_each_on", "external_fun"):
                module, function, *more = split_arguments(item[1:] + "}")
                if OF_RABBITMQ.fullmatch(module):
                    yield module, function, 1 + len(more)
            elif OF_RABBITMQ.fullmatch(item) and len(given) == position + 3:
                yield item, given[position + 1], len(split_arguments(given[position + 2][1:]))


def test_image_check_lists_every_called_rabbitmq_function() -> None:
    files = AGENT.files()
    named = re.findall(r"\{(\w+), (\w+), (\d+)\}", files["src/warren_agent_rabbitmq.erl"])
    found = {
        item
        for name, text in files.items()
        if name.startswith("src/")
        for item in rabbitmq_calls(text)
    }
    assert {(module, function, int(arity)) for module, function, arity in named} == found
    assert len(found) > 30


def test_no_round_renewal_or_probe_calls_what_waits_for_every_broker() -> None:
    waiting = re.compile(
        r"list_running|(rabbit_amqqueue|rabbit_connection_tracking)(:list\(\)|, list,)"
    )
    files = AGENT.files() | REPLICATION.files() | WATCHDOG.files()
    assert [name for name, text in files.items() if waiting.search(text)] == []
