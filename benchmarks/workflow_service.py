"""GitHub's side of a workflow run: expressions, conditions, and the API that lists runs."""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any, Literal

Context = Mapping[str, Any]
Status = Literal["success", "failure", "cancelled"]


def evaluate(expression: str, context: Context) -> Any:
    """Evaluates an expression of GitHub's that has no parentheses but those of functions."""
    if whole := re.fullmatch(r" *fromJSON\((.*)\) *", expression):
        return json.loads(evaluate(whole[1], context))
    for operator, wanted in (("||", True), ("&&", False)):
        left, found, right = expression.partition(operator)
        if found:
            value = evaluate(left, context)
            return value if bool(value) is wanted else evaluate(right, context)
    for operator, wanted in (("==", True), ("!=", False)):
        left, found, right = expression.partition(operator)
        if found:
            return (evaluate(left, context) == evaluate(right, context)) is wanted
    term = expression.strip()
    if call := re.fullmatch(r"format\('(.*)', (.*)\)", term):
        return call[1].format(evaluate(call[2], context))
    if term.startswith("'"):
        return term.strip("'")
    first, *keys = term.split(".")
    value: Any = context[first]
    for key in keys:
        value = value.get(key, "") if value else ""
    return value


def expand(values: Mapping[str, Any] | None, context: Context) -> dict[str, str]:
    """Replaces the expressions in a mapping's values."""
    return {
        key: re.sub(r"\$\{\{(.*?)}}", lambda found: str(evaluate(found[1], context)), str(value))
        for key, value in (values or {}).items()
    }


def list_stacks(job: Mapping[str, Any], context: Context) -> list[str]:
    """Returns the stacks of a job's matrix; one empty name without a matrix."""
    stacks = job.get("strategy", {}).get("matrix", {}).get("stack", [""])
    return evaluate(stacks[3:-2], context) if isinstance(stacks, str) else stacks


def is_due(item: Mapping[str, Any], context: Context, status: Status) -> bool:
    """Returns whether a job or a step runs, given the status of what came before it."""
    condition = item.get("if", "success()")
    functions = {f"{name}()": name == status for name in ("success", "failure", "cancelled")}
    functions["always()"] = True
    if status != "success" and not any(name in condition for name in functions):
        return False
    return bool(evaluate(condition, {**context, **functions}))


@contextmanager
def serve_runs(runs: Sequence[Mapping[str, Any]]) -> Generator[str]:
    """Serves a list of runs on loopback, as it is at each request, and yields the API's URL."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(json.dumps({"workflow_runs": runs}).encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
