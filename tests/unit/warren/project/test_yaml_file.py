"""Whatever lies in a stack's file ends in plain values or in one paragraph with the file and a remedy."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest

from warren.errors import WarrenError
from warren.project.project import read_project
from warren.project.yaml_values import format_yaml, parse_yaml

LAUGHS = "a0: &a0 [x, x]\n" + "".join(
    f"a{n}: &a{n} [{', '.join([f'*a{n - 1}'] * 9)}]\n" for n in range(1, 12)
)

WRONG: list[tuple[str, str | bytes, str]] = [
    ("list", "config: []\n", "config is not a mapping"),
    ("text", "config: hello\n", "config is not a mapping"),
    ("null-key", "config:\n  ~: x\n", "quote it"),
    ("integer-key", "config:\n  5: x\n", "the key '5' is not a string"),
    ("norway", "config:\n  warren:regions:\n    no: {}\n", "true or false"),
    ("truth", "config:\n  warren:regions:\n    true: {}\n", "the key 'true' is not a string"),
    ("on", "config:\n  warren:broker: { replicas: on }\n", "true or false"),
    ("date", "config:\n  warren:x: 2026-11-24\n", "quote it"),
    ("binary", "config:\n  warren:x: !!binary aGVsbG8=\n", "quote it"),
    ("set", "config:\n  warren:x: !!set { a }\n", "tags are not supported"),
    ("octal", "config:\n  warren:x: 012345670123\n", "ambiguous in YAML"),
    ("an account", "config:\n  aws:account: 012345678901\n", "ambiguous in YAML"),
    ("a space of the web", "config:\n  warren:x:\u00a0east\n", "line 2: a no-break space"),
    ("an indentation of it", "config:\n\u00a0 warren:x: east\n", "line 2: a no-break space"),
    ("sexagesimal", "config:\n  warren:x: 14:00\n", "ambiguous in YAML"),
    ("huge", f"config:\n  warren:x: {'9' * 5000}\n", "or too long"),
    ("anchor", "config: &a\n  warren:x: *a\n", "refers to itself"),
    ("deep", "config: " + "[" * 20_000, "nested deeper"),
    ("laughs", LAUGHS, "including aliases"),
    ("long aliases", f"a: &a {'x' * 10**6}\nb: [{'*a, ' * 5000}]\n", "32000000 characters"),
    (
        "long keys",
        f"a: &a {{ ? {'x' * 10**6} : {{}} }}\nb: [{'*a, ' * 50}]\n",
        "32000000 characters",
    ),
    (
        "entries",
        f"config:\n  a: [{'1, ' * 100_001}]\n",
        "line 2: this mapping or list has more than 100000",
    ),
    ("empty lines", "\n" * 500_000 + "a:\u00a0b\n", "line 500001: a no-break space"),
    ("twice", "config:\n  a:b: 1\n  a:b: 2\n", "duplicate key"),
    ("documents", "config: {}\n---\nconfig: {}\n", "second YAML document"),
    ("tab", "config:\n\twarren:x: east\n", "line 2: invalid YAML: found a tab; write spaces"),
    ("open", "config: {\n", "invalid YAML"),
    ("utf-16", "config: {}\n".encode("utf-16"), "not valid UTF-8"),
    ("latin-1", "config:\n  a:b: \xe9\n".encode("latin-1"), "line 2: not valid UTF-8"),
    ("control", "config: \x01\n", "invalid YAML"),
    ("half", 'config:\n  a:b: { c: [x, "\\ud800"] }\n', "config.a:b.c[1]: contains NUL"),
    ("half-key", 'config:\n  a:b: { "\\udfff": 1 }\n', "line 2: config.a:b: contains NUL"),
    ("nul", 'config:\n  a:b: "x\\0"\n', "line 2: config.a:b: contains NUL"),
    ("beyond", 'config:\n  a:b: "\\U0011ffff"\n', "line 2: config.a:b: contains NUL"),
    ("far-beyond", 'config:\n  a:b: "\\Uffffffff"\n', "line 2: config.a:b: contains NUL"),
    ("empty", "", "is not a mapping"),
    ("large", "#" * 5_000_000, "larger than"),
]


def write(directory: Path, content: str | bytes, name: str = "Pulumi.dev.yaml") -> None:
    data = content.encode() if isinstance(content, str) else content
    (directory / "Pulumi.yaml").write_text("name: warren\n")
    (directory / "Pulumi.dev.yaml").write_text("config: {}\n")
    (directory / name).write_bytes(data)


@pytest.mark.parametrize("name", ["Pulumi.dev.yaml", "Pulumi.yaml"])
@pytest.mark.parametrize(
    ("content", "said"), [item[1:] for item in WRONG], ids=[item[0] for item in WRONG]
)
def test_invalid_file_gives_a_one_line_error(
    tmp_path: Path, content: str | bytes, said: str, name: str
) -> None:
    write(tmp_path, content, name)
    begun = time.process_time()
    with pytest.raises(WarrenError) as caught:
        read_project(tmp_path, "dev")
    assert time.process_time() - begun < 5
    assert said in str(caught.value)
    assert name in str(caught.value)
    assert caught.value.exit_code == 2
    assert "\n" not in str(caught.value)


def test_project_must_be_a_directory_and_stack_file_a_regular_file(tmp_path: Path) -> None:
    write(tmp_path, "config: {}\n")
    with pytest.raises(WarrenError, match="is not a directory"):
        read_project(tmp_path / "Pulumi.yaml", "dev")
    (tmp_path / "Pulumi.dir.yaml").mkdir()
    with pytest.raises(WarrenError, match="not a regular file"):
        read_project(tmp_path, "dir")


def test_plain_values_anchors_and_merges_are_read(tmp_path: Path) -> None:
    write(
        tmp_path,
        "config:\n"
        "  warren:a: &a { x: 1, y: -2.5, z: true, n: null, t: 'no', u: \"012\" }\n"
        "  warren:b: { <<: *a, x: 2 }\n"
        "  warren:c: [*a, mq.example.com, 4Gi]\n",
    )
    a = {"x": 1, "y": -2.5, "z": True, "n": None, "t": "no", "u": "012"}
    config = read_project(tmp_path, "dev").config
    assert config == {
        "warren:a": a,
        "warren:b": {**a, "x": 2},
        "warren:c": [a, "mq.example.com", "4Gi"],
    }


@pytest.mark.parametrize("kind", ["pipe", "device", "directory"])
def test_pipe_device_or_directory_is_refused_without_blocking(tmp_path: Path, kind: str) -> None:
    write(tmp_path, "")
    file = tmp_path / "Pulumi.dev.yaml"
    file.unlink()
    if kind == "pipe":
        os.mkfifo(file)
        # Opened for both, so that a reader would get an end and not wait for ever, were there one.
        held = os.open(file, os.O_RDWR | os.O_NONBLOCK)
        os.write(held, b"config: {}\n")
    elif kind == "device":
        file.symlink_to("/dev/null")
    else:
        file.mkdir()
    with pytest.raises(WarrenError, match=r"Pulumi\.dev\.yaml: .*not a regular file"):
        read_project(tmp_path, "dev")


def test_no_break_space_inside_a_value_is_kept(tmp_path: Path) -> None:
    write(tmp_path, "config:\n  warren:x: 10\u00a0km\n  warren:y: 'a:\u00a0b'\n")
    assert read_project(tmp_path, "dev").config == {
        "warren:x": "10\u00a0km",
        "warren:y": "a:\u00a0b",
    }


AS_PULUMI = {
    "1e3": 1000,
    "12e45": 1.2e46,
    "1e-2": 0.01,
    "1e999": "1e999",
    "1e3Mi": "1e3Mi",
    "0o17": 15,
    "0X1F": 31,
    "-.5": -0.5,
    "4.0": 4,
    "1.2.3": "1.2.3",
    "y": "y",
    "[&a x, &a y, *a]": ["x", "y", "y"],
    "{a:\tb}": {"a": "b"},
    "{1e3: a}": {"1000": "a"},
}
"""What `pulumi config --json` prints for each."""


@pytest.mark.parametrize(("written", "value"), AS_PULUMI.items())
def test_value_is_read_as_pulumi_reads_it(tmp_path: Path, written: str, value: object) -> None:
    text = f"config:\n  warren:x: {written}\n"
    write(tmp_path, text)
    assert repr(read_project(tmp_path, "dev").config["warren:x"]) == repr(value)
    assert repr(parse_yaml(text)["config"]["warren:x"]) == repr(value)


@pytest.mark.parametrize("text", ["012345678901", "1234e56", "0o17", "2026-1-2", "no"])
def test_text_that_looks_like_another_type_is_written_in_quotes(text: str) -> None:
    assert format_yaml({"a": text, "b": 5, "c": 0.5}) == f"a: '{text}'\nb: 5\nc: 0.5\n"
