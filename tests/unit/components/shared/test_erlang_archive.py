"""Erlang programs are packed, to the same bytes everywhere."""

from tests.support.erlang_programs import read_packed_modules
from warren.components.shared.erlang_archive import pack_modules

MODULES = {"b.erl": "-module(b).\n", "a.erl": "%% Why.\n-module(a).\n"}


def test_archive_has_the_same_bytes_on_every_machine() -> None:
    assert pack_modules("one", MODULES) == {
        "one-fb6945271c.json.bz2.b64": (
            "QlpoOTFBWSZTWTSJ+UoAABobgFBnABAABDYHkgogAFRQNNDIyYglU/VPKDTGkzUdHGGgUp"
            "sF4o6qM7FxWSWSo5ok9M7SQTKC+LuSKcKEgaRPylA="
        ),
        "current_archive": "one-fb6945271c.json.bz2.b64",
    }


def test_changed_code_changes_the_key_and_a_changed_comment_changes_nothing() -> None:
    packed = pack_modules("one", MODULES)
    assert pack_modules("one", MODULES | {"a.erl": "%% Why not.\n-module(a).\n"}) == packed
    assert pack_modules("one", MODULES | {"b.erl": "-module(c).\n"}).keys() != packed.keys()


def test_unpacked_modules_keep_their_line_numbers() -> None:
    modules = read_packed_modules(pack_modules("one", MODULES))
    assert modules == {"a.erl": "\n-module(a).\n", "b.erl": "-module(b).\n"}
