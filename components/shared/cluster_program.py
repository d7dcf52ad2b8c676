"""The Erlang by which Jobs and commands survey and change a cluster from inside one of its brokers."""

from __future__ import annotations

import re
from pathlib import Path

from warren.components.shared.erlang_archive import strip_comments

_APPLICATION = Path(__file__).parents[1] / "erlang/apps/warren_cluster"


def read_cluster_sources() -> dict[str, str]:
    """Returns the modules by file name."""
    files = sorted(_APPLICATION.glob("src/*.erl"))
    return {file.name: strip_comments(file.read_text("utf-8")) for file in files}


def read_call_script() -> str:
    """Returns the shell script that loads and calls them, without its comments: it is part of a URL."""
    return re.sub(r"(?m)^#.*\n", "", (_APPLICATION / "priv/call.sh").read_text("utf-8"))
