"""The topology job's Erlang: how the job compiles it, and that its checks can fail."""

from __future__ import annotations

import pytest

from tests.erlang.code import DIALYZER, TOPOLOGY, run_script
from tests.erlang.toolchain import Erlang

JOB = "HOME=$PWD escript reconcile.escript"

code = TOPOLOGY.files
COMPILE = TOPOLOGY.compile_command


@pytest.mark.soak
@pytest.mark.parametrize(
    ("body", "said"),
    [
        (
            "-spec one() -> binary().\none() -> warren_topology_document:api_path(atom).",
            "will never return",
        ),
        ("-spec one() -> binary().\none() -> 1.", "Invalid type specification"),
        ('-spec one() -> ok.\none() -> file:delete("x"), ok.', "unmatched"),
        ("-spec one() -> ok.\none() -> mnesia:start(), ok.", "Unknown function"),
    ],
)
def test_dialyzer_finds_an_injected_defect(erlang: Erlang, body: str, said: str) -> None:
    wrong = f"-module(warren_wrong).\n-export([one/0]).\n{body}\n"
    done = run_script(erlang, code(warren_wrong=wrong), DIALYZER)
    assert done.code != 0
    assert said in done.output, done.output


def test_a_function_without_a_spec_is_refused(erlang: Erlang) -> None:
    done = run_script(
        erlang, code(warren_wrong="-module(warren_wrong).\n-export([a/0]).\na() -> ok.\n"), COMPILE
    )
    assert done.code == 1
    assert "missing specification for function a/0" in done.output


def test_the_job_compiles_the_mounted_modules(erlang: Erlang) -> None:
    """Without arguments it goes no further than to say how it is used."""
    done = run_script(erlang, TOPOLOGY.pack(), JOB)
    assert (done.code, done.output.splitlines()) == (
        1,
        ["FAILED: usage: reconcile.escript BASE_URL DOCUMENT PASSWORD_FILE CA_FILE USER"],
    )


def test_job_reports_its_own_compile_error(erlang: Erlang) -> None:
    done = run_script(
        erlang,
        TOPOLOGY.pack(warren_topology_log="-module(warren_topology_log).\nsay( -> ok.\n"),
        JOB,
    )
    assert done.code == 1
    assert "FAILED: the topology job's own code does not compile" in done.output
    assert "warren_topology_log.erl" in done.output


def test_the_config_map_has_all_modules() -> None:
    from warren.components.topology.topology import read_topology_program

    assert read_topology_program() == TOPOLOGY.pack()
