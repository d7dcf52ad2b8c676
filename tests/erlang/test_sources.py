"""All Erlang applications keep the same rules for names, conditions and dependencies."""

from __future__ import annotations

from pathlib import Path

from tests.erlang.code import APPS, run_script
from tests.erlang.toolchain import Erlang

SOURCES = sorted(APPS.glob("*/src/*.erl"))
CONDITIONS = Path(__file__).with_name("conditions.escript")


def test_a_module_has_the_prefix_of_its_application() -> None:
    others = {file.stem for file in SOURCES if not file.stem.startswith(file.parents[1].name)}
    # Running pods have these names: in the agent's command, and in the broker's advanced.config.
    assert others == {"warden", "warren_client_ca"}


def test_no_comprehension_stands_for_a_condition(erlang: Erlang) -> None:
    files = {file.name: file.read_text() for file in [*SOURCES, CONDITIONS]}
    files["wrong.erl"] = "a(X) -> [a || X].\nb(X) -> _ = [a(Y) || {ok, Y} <- [X]].\n"
    done = run_script(erlang, files, f"escript {CONDITIONS.name} *.erl")
    assert (done.code, done.output.split()) == (0, ["wrong.erl:1", "wrong.erl:2"])
