"""The Erlang by which Jobs and commands survey and change a cluster from inside one of its brokers."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from warren.components.shared.erlang_archive import strip_comments

_APPLICATIONS = Path(__file__).parents[1] / "erlang/apps"
_CLUSTER = "warren_cluster"


def read_cluster_sources(application: str = _CLUSTER) -> dict[str, str]:
    """Returns the modules by file name."""
    files = sorted((_APPLICATIONS / application).glob("src/*.erl"))
    return {file.name: strip_comments(file.read_text("utf-8")) for file in files}


def read_call_script() -> str:
    """Returns the shell script that loads and calls them, without its comments: it is part of a URL."""
    script = _APPLICATIONS / _CLUSTER / "priv/call.sh"
    return re.sub(r"(?m)^#.*\n", "", script.read_text("utf-8"))


def encode_call(
    module: str, function: str, arguments: Sequence[object], application: str = _CLUSTER
) -> str:
    """Returns the script's input that calls a function of `<application>_<module>.erl`."""
    call = {
        "application": application,
        "sources": read_cluster_sources(application),
        "module": module,
        "function": function,
        "arguments": arguments,
    }
    return f"{json.dumps(call)}\n"


def decode_answer(printed: str) -> Any:
    """Returns the function's value in the script's output."""
    return json.loads(base64.b64decode(printed.partition("answer: ")[2].split()[0]))
