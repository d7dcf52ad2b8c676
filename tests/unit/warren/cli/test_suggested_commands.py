"""Every command that a message suggests can be pasted, and acts on the estate of the run that printed it."""

from __future__ import annotations

import ast
import itertools
import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from typer.main import get_command

import warren
from warren.cli.app import app
from warren.lab.cli import app as lab
from warren.project.suggestions import UNKNOWN_STACK, suggest_command

SOURCE = Path(warren.__file__).parent
GROUPS: dict[str, Any] = {"warren": get_command(app), "lab": get_command(lab)}
COMMAND = re.compile(
    rf"\bwarren (?:\{{|(?:{'|'.join(GROUPS['warren'].commands)})\b)|-m lab\b|\bkubectl [-a-z]"
    r"|\bpulumi (?:cancel|config|destroy|install|preview|refresh|stack|up)\b"
)


MENTIONING = (
    "cli/app.py",
    "cli/backup.py",
    "plan/comparison/consequences/images.py",
    "plan/comparison/consequences/kubernetes.py",
    "plan/comparison/text.py",
    "setup/importing/files.py",
    "setup/importing/operator_users.py",
    "observe/load/scratch.py",
    "recover/decision/unfinished.py",
    "setup/new_project/contexts.py",
)
"""Their texts name a command without suggesting it for an estate."""

WRITTEN = (
    "setup/importing/configuration.py",
    "setup/importing/definitions.py",
    "setup/importing/external.py",
    "setup/importing/helm.py",
    "setup/importing/queues.py",
    "setup/importing/secrets_file.py",
    "setup/importing/standby.py",
    "setup/importing/users.py",
    "setup/new_project/project.py",
    "setup/new_project/region.py",
    "setup/importing/operator_cluster_keys.py",
    "setup/new_project/requirements.py",
    "setup/new_project/template/bootstrap/aws.py",
    "setup/new_project/template/bootstrap/azure.py",
    "setup/new_project/template/bootstrap/pipeline.py",
)
"""Their texts go into the project's files, where this machine's paths would be wrong."""

FREE_TEXT = "it's a $name; *"
FREE_OPTIONS = ("--queue", "--vhost", "--user", "--image", "--cwd", "--kubeconfig", "--break-glass")
SAMPLES = {
    "count": "3",
    "stays": "3",
    "series": " --series 4.2",
    "self._command": "up",
    "self.scope.kind": "failback",
    "entry.command_line": "failover --to west --lost east",
    "left.command": "warren failback --to east",
    "self.command": "warren failback --to east",
    "shlex.join(['warren', *words, *options])": "warren history",
}
"""For the expressions in suggestions that are no plain name."""

OPTIONS = {
    "--stack": "prod",
    "--cwd": "/my projects/it's",
    "--engine": "embedded",
    "--break-glass": "arn:aws:eks/west one",
    "--kubeconfig": "my files/$config",
}
COMBINATIONS = [
    chosen for count in range(len(OPTIONS) + 1) for chosen in itertools.combinations(OPTIONS, count)
]
TREES = {
    file.relative_to(SOURCE).as_posix(): ast.parse(file.read_text("utf-8"))
    for file in sorted(SOURCE.rglob("*.py"))
    if file.name != "suggestions.py"
}


WITH_HELP_TEXTS = ("typer.Option", "typer.Argument", "typer.Typer")


def is_suggestion(node: ast.AST) -> bool:
    return isinstance(node, ast.Call) and ast.unparse(node.func) == "suggest_command"


def find_texts(node: ast.AST) -> Iterator[str]:
    """The strings outside of docstrings, help texts and suggestions."""
    if isinstance(node, ast.JoinedStr):
        yield "".join(
            str(part.value)
            if isinstance(part, ast.Constant)
            else "COMMAND"
            if any(map(is_suggestion, ast.walk(part)))
            else ast.unparse(part)
            for part in node.values
        )
    elif isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield node.value
    elif not (
        is_suggestion(node)
        or (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant))
        or (isinstance(node, ast.Call) and ast.unparse(node.func) in WITH_HELP_TEXTS)
    ):
        for child in ast.iter_child_nodes(node):
            yield from find_texts(child)


def fill_in(node: ast.expr) -> str:
    """A suggestion's argument, with samples for its expressions."""
    if isinstance(node, ast.Constant):
        return str(node.value)
    if isinstance(node, ast.JoinedStr):
        return "".join(map(fill_in, node.values))
    source = ast.unparse(node.value if isinstance(node, ast.FormattedValue) else node)
    if source.startswith("shlex.quote("):
        return shlex.quote(FREE_TEXT)
    return SAMPLES.get(source, "east")


SUGGESTED = sorted(
    {
        fill_in(node.args[0])
        for tree in TREES.values()
        for node in ast.walk(tree)
        if isinstance(node, ast.Call) and is_suggestion(node)
    }
)


def suggest_all(commands: list[str], arguments: list[str]) -> list[str]:
    """What a run of `warren status` with these arguments would suggest."""
    group = GROUPS["warren"]
    found: list[str] = []
    with pytest.MonkeyPatch.context() as patch:
        status = group.commands["status"]
        patch.setattr(status, "callback", lambda **_: found.extend(map(suggest_command, commands)))
        group.main(["status", *arguments], standalone_mode=False)
    return found


def parse_command(command: str) -> tuple[list[str], dict[str, Any]]:
    """The words after the program, and the values by flag as the real command line reads them."""
    # A count is the only placeholder that is no text.
    words = ["3" if word == "N" else word for word in shlex.split(command) if word != "--help"]
    program, *words = words[2:] if words[1] == "-m" else words
    group = GROUPS[Path(program).name]
    sub = group.commands[words[0]]
    values = sub.make_context(words[0], words[1:]).params
    return words, {flag: values.get(param.name) for param in sub.params for flag in param.opts}


def test_no_message_suggests_a_command_without_the_runs_options() -> None:
    bare = [
        f"{name}: {text}"
        for name in sorted(TREES.keys() - {*MENTIONING, *WRITTEN})
        for text in find_texts(TREES[name])
        if COMMAND.search(text)
    ]
    assert bare == [], "use suggest_command or suggest_kubectl"


@pytest.mark.parametrize(
    "source",
    ['fail("Run `warren up`.")', 'x = f"{a}: check warren history"', 'f"kubectl logs {pod}"'],
)
def test_suggestion_scan_detects_a_bare_command(source: str) -> None:
    assert any(COMMAND.search(text) for text in find_texts(ast.parse(source)))


def test_no_suggestion_is_made_before_the_run_has_options() -> None:
    def is_made_on_import(node: ast.AST) -> bool:
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda):
            return is_made_on_import(node.args)
        return is_suggestion(node) or any(map(is_made_on_import, ast.iter_child_nodes(node)))

    assert [name for name, tree in TREES.items() if is_made_on_import(tree)] == []


def test_free_text_in_suggestions_is_shell_quoted() -> None:
    values = [
        (command, value)
        for command in SUGGESTED
        for flag, value in itertools.pairwise(shlex.split(command))
        if flag in FREE_OPTIONS and not value.isupper()
    ]
    assert values
    assert [command for command, value in values if value != FREE_TEXT] == [], "use shlex.quote"


@pytest.mark.parametrize("chosen", COMBINATIONS, ids=" ".join)
def test_every_suggestion_parses_and_targets_the_same_stack(chosen: tuple[str, ...]) -> None:
    given = {flag: OPTIONS[flag] for flag in chosen}
    commands = [command for command in SUGGESTED if not command.startswith("pulumi ")]
    assert len(commands) > 30
    printed = suggest_all(commands, [word for option in given.items() for word in option])
    for command, suggestion in zip(commands, printed, strict=True):
        words, values = parse_command(suggestion)
        wanted = dict(given)
        if "--break-glass" not in given:
            wanted.setdefault("--stack", "dev")
        elif "--break-glass" not in values:
            wanted.setdefault("--stack", UNKNOWN_STACK)
        for flag in wanted.keys() & values.keys():
            assert words.count(flag) == 1, suggestion
            assert flag in command or str(values[flag]) == wanted[flag], suggestion
        assert {word for word in words if word in OPTIONS} <= {*wanted, *command.split()}, (
            suggestion
        )


def test_short_option_is_carried_over_and_default_cwd_is_omitted() -> None:
    (found,) = suggest_all(["warren up"], ["-sprod", "--cwd", str(Path.cwd())])
    assert found.endswith("warren up --stack prod")
