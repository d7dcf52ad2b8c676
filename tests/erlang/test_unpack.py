"""Pods unpack what Python has packed (`unpack.hrl`), with the Erlang of the brokers' image."""

from __future__ import annotations

import random
import string

import pytest

from tests.erlang.code import APPS, run_script
from tests.erlang.toolchain import Erlang
from warren.components.shared.erlang_archive import CURRENT_ARCHIVE, pack_modules, strip_comments
from warren.components.shared.kubernetes import pack_erlang_program

UNPACK = '#!/usr/bin/env escript\n-include("unpack.hrl").\nmain(_) -> unpack_modules("out").\n'

_DICE = random.Random(1)  # noqa: S311 - test data
TEXTS = {
    "empty": "",
    "runs": "".join("a" * length + "b" for length in [*range(1, 600), 100_000]),
    "beyond ASCII": "Grüße, 世界\n",
    "several blocks": "".join(_DICE.choices(string.ascii_letters + '{}[]\\"\n', k=1_200_000)),
}

SAME_TOKENS = """
Scan = fun(File) ->
    {ok, Text} = file:read_file(File),
    {ok, Tokens, _} = erl_scan:string(unicode:characters_to_list(Text)),
    Tokens
end,
[io:format("~s~n", [Name]) || Name <- filelib:wildcard("*", "source"),
                              Scan("source/" ++ Name) =/= Scan("out/" ++ Name)],
halt().
"""


def list_unpacker_files(archive: dict[str, str]) -> dict[str, str]:
    return {
        "unpack": UNPACK,
        "unpack.hrl": pack_erlang_program("warren_dns")["unpack.hrl"],
    } | archive


@pytest.mark.parametrize("case", TEXTS)
def test_unpacked_text_is_the_packed_one(erlang: Erlang, case: str) -> None:
    with erlang.workspace(
        list_unpacker_files(pack_modules("one", {"a.erl": TEXTS[case]}))
    ) as space:
        done = space.run("escript unpack")
        assert (done.code, done.output) == (0, "")
        assert (space.path / "out/a.erl").read_text("utf-8") == TEXTS[case]


def test_packing_changes_no_token_and_no_line_number_of_any_module(erlang: Erlang) -> None:
    """A line of a string that begins with a percent sign would be taken for a comment."""
    modules = {file.name: file.read_text("utf-8") for file in APPS.glob("*/src/*.erl")}
    modules["wrong.erl"] = 'text() -> "one\n% two\nthree".\n'
    files = list_unpacker_files(pack_modules("all", modules))
    files |= {f"source/{name}": text for name, text in modules.items()}
    done = run_script(erlang, files, f"escript unpack; erl -noshell -eval '{SAME_TOKENS}'")
    assert (done.code, done.output.split()) == (0, ["wrong.erl"])
    assert strip_comments("%% Why.\none.\n") == "\none.\n"


def test_archive_with_another_content_than_its_name_says_is_refused(erlang: Erlang) -> None:
    packed, other = (pack_modules("one", {"a.erl": text}) for text in "ab")
    packed[packed[CURRENT_ARCHIVE]] = other[other[CURRENT_ARCHIVE]]
    done = run_script(erlang, list_unpacker_files(packed), "escript unpack")
    assert done.code != 0
    assert "damaged" in done.output


@pytest.mark.parametrize(("earlier", "current"), ["ab", "ba"])
def test_archive_that_an_update_could_not_remove_is_ignored(
    erlang: Erlang, earlier: str, current: str
) -> None:
    packed = pack_modules("one", {"a.erl": earlier}) | pack_modules("one", {"a.erl": current})
    done = run_script(erlang, list_unpacker_files(packed), "escript unpack && cat out/a.erl")
    assert (done.code, done.output) == (0, current)
