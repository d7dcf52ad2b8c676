"""Whatever stands in a stack file, it ends in a plan or in one paragraph that people can read, in time.

`make soak` tries thousands, by chance.
"""

from __future__ import annotations

import os
import re
import signal
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from types import FrameType
from typing import Any

import pytest
from hypothesis import HealthCheck, Phase, example, given, settings
from hypothesis.strategies import SearchStrategy

from tests.unit.components.settings.fuzzing import (
    ROOT,
    STACKS,
    close,
    marred,
    marred_texts,
    own,
    patterned,
    structures,
    texts,
    values_of,
)
from warren.components.clouds.contract import import_cloud_module
from warren.components.settings import Settings, SettingsError, parse
from warren.components.settings.load import PREFIX
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.topology import vhost
from warren.components.settings.validation.model import Finding
from warren.errors import WarrenError
from warren.plan import offline
from warren.plan.state import StackState
from warren.project import project
from warren.project.project import Project
from warren.project.settings import check_keys

pytestmark = pytest.mark.soak


SOAK = int(os.environ.get("WARREN_SOAK", "0"))
"""Examples of each test; 0 for the few that are the same each time."""

PLANS = SOAK // 20 or 12
"""Of each kind of what may be accepted; two in twelve to half are."""

LONGEST = 10.0
"""Seconds of this process' own time that any file may take: others may keep the machine busy."""

PATIENCE = 180.0
"""Seconds by the clock, for what waits and takes no time of its own."""


def fuzzed(count: int, *, shrunk: bool = True) -> settings:
    """So many examples; one that fails is made smaller, if asked for."""
    return settings(
        max_examples=count,
        derandomize=not SOAK,
        database=None,
        suppress_health_check=[HealthCheck.too_slow, HealthCheck.data_too_large],
        # No explanation: it traces each line, which takes ten times as long.
        phases=[Phase.explicit, Phase.generate, *([Phase.shrink] if shrunk else [])],
    )


counted: Counter[str] = Counter()
"""How files ended, for the summary of a soak."""


@pytest.fixture(scope="module", autouse=True)
def _summary() -> Iterator[None]:
    began = time.monotonic()
    yield
    if SOAK:
        ends = ", ".join(f"{count} {end}" for end, count in sorted(counted.items()))
        print(f"\n{ends}; {time.monotonic() - began:.0f} s")


class _TooLong(BaseException):
    """No Exception, so that nothing on the way takes it for something else."""


def _within[Result](what: Callable[[], Result]) -> Result:
    """What a call gives, if it ends in time; a call that does not is ended."""
    late: list[bool] = []

    began, own = time.monotonic(), time.process_time()

    def ring(_signal: int, _frame: FrameType | None) -> None:
        if time.process_time() - own < LONGEST and time.monotonic() - began < PATIENCE:
            return
        late.append(True)
        raise _TooLong(f"not done within {LONGEST} s")

    before = signal.signal(signal.SIGALRM, ring)
    # Again and again: what runs in an event loop's callback takes the first for its own failure.
    signal.setitimer(signal.ITIMER_REAL, min(LONGEST, PATIENCE), 0.2)
    try:
        return what()
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, before)
        assert not late, f"not done within {LONGEST} s"


_INSIDE = re.compile(
    r" object at 0x|Traceback|Error\b|<class |<function |pydantic|errors\.pydantic"
)
"""What only a programmer would know."""

_REMEDY = re.compile(
    r"\b(write|give|remove|lower|shorten|rename|rotate|combine|upgrade|exclude|unset|change|take|put|leave|raise|use|name|declare|bind|call|choose|make|set|merge|mend|"
    r"should|must|has to|have to|is meant|are meant|did you mean|such as|is free|is not an?|is not the|"
    r"are the most|see docs|is for|one of their own|needs|run|save|indent|only by|only on)\b|declared: ",
    re.IGNORECASE,
)
"""A sentence has one of these: what to do, or what would be right."""


_PATTERN = re.compile(rf"  {PREFIX}:\S+\.(exchanges|queues|pattern|configure|read|write): ")
"""Begins a line about a pattern: its own key, not what it is within."""


def _readable(error: SettingsError) -> None:
    """Asserts that it is what an operator can act on: a line a fault, its path, what to do."""
    first, *lines = str(error).splitlines()
    assert re.fullmatch(r"Pulumi\.fuzz\.yaml: ([1-9]\d*) errors? in the settings\.", first)
    assert lines
    for line in lines:
        if re.fullmatch(r"  and [1-9]\d* more", line):
            continue
        found = re.match(rf"  {PREFIX}:\S.*?: (\S.*)", line)
        assert found, line
        assert not _INSIDE.search(found[1].partition("(got")[0]), line
        assert _REMEDY.search(line), line
        assert "takes more than 0" not in line or _PATTERN.match(line), line


def _ends(values: dict[str, Any]) -> Settings | None:
    try:
        result = _within(lambda: parse(values, "fuzz"))
    except SettingsError as error:
        counted["refused"] += 1
        _readable(error)
        return None
    counted["accepted"] += 1
    return result


def _read(text: str) -> Project | None:
    """The project with such a stack file, if its settings are taken."""
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "Pulumi.yaml").write_text("name: warren\nruntime: python\n")
        (directory / "Pulumi.fuzz.yaml").write_bytes(text.encode("utf-8", "surrogatepass"))
        try:
            found = _within(lambda: project.read_project(directory, "fuzz"))
        except WarrenError as error:
            counted["refused"] += 1
            _one_paragraph(error)
            return None
    if _ends(own(found.config)) is None:
        return None
    return replace(found, directory=ROOT)


def _one_paragraph(error: WarrenError) -> None:
    assert error.exit_code == 2
    assert error.message.strip()
    assert error.remedy.strip()
    assert _REMEDY.search(str(error)), str(error)
    assert not _INSIDE.search(error.remedy), str(error)
    assert not re.search(r" object at 0x|Traceback|<class ", str(error)), str(error)


def _valued(values: dict[str, Any]) -> Project | None:
    """The project with these values, if they are taken."""
    if _ends(values) is None:
        return None
    config = {f"{PREFIX}:{key}": value for key, value in values.items()}
    return Project(ROOT, "warren", "fuzz", config)


@pytest.fixture(scope="module", autouse=True)
def _imported() -> None:
    """Clouds' SDKs take seconds to import, which no file is to blame for."""
    for cloud in registry.list_clouds():
        import_cloud_module(cloud.key)


def _can_plan(found: Project | None) -> bool:
    """Whether there is a plan of a project; it is made as `warren plan` makes it."""
    if found is None:
        return False
    with tempfile.TemporaryDirectory() as name:
        try:
            _within(lambda: check_keys(found))
            plan = _within(lambda: offline.make_plan(found, StackState(Path(name))))
        except WarrenError as error:
            _one_paragraph(error)
            return False
    counted["planned"] += 1
    assert len(plan.steps) > 15
    return True


@fuzzed(SOAK or 75)
@given(texts() | marred_texts())
@example(STACKS[0].read_text("utf-8").replace("config:\n", ""))
def test_any_text_gives_settings_or_a_readable_error(text: str) -> None:
    _read(text)


@fuzzed(SOAK or 75)
@given(structures() | close() | patterned() | marred())
def test_any_values_end_in_settings_or_a_paragraph(values: dict[str, Any]) -> None:
    _ends(values)


@pytest.mark.parametrize(
    ("made", "project", "whole"),
    [
        (close(), _valued, values_of(STACKS[0])),
        (patterned(), _valued, values_of(STACKS[0])),
        (texts() | marred_texts(), _read, STACKS[0].read_text("utf-8")),
    ],
    ids=["values", "patterns", "text"],
)
def test_accepted_stack_file_can_be_planned(
    made: SearchStrategy[Any], project: Callable[[Any], Project | None], whole: Any
) -> None:
    plans: list[bool] = []

    @fuzzed(PLANS, shrunk=False)
    @given(made)
    @example(whole)
    def ends(given_: Any) -> None:
        plans.append(_can_plan(project(given_)))

    ends()
    assert sum(plans) > 1, "none but the stack as it is was taken"


@pytest.mark.parametrize("file", STACKS, ids=lambda file: file.stem)
def test_fuzz_seed_files_are_valid(file: Path) -> None:
    assert _read(file.read_text("utf-8")) is not None


def _make_faulty_rule(what, on_waking=lambda: None):
    """A rule with a fault in it, in place of one of a vhost."""

    def rule(_vhost: object) -> Iterator[Finding]:
        if what == "raises":
            raise KeyError("shop")
        if what == "sleeps":
            time.sleep(60)
            on_waking()
        if what == "shows":
            yield "queues", f"{object()!r} is refused; write another"
        if what == "quotes":
            yield "queues", "1 validation error for Vhost, says pydantic; write another"
        if what == "helpless":
            yield "queues", "no"

    return rule


@pytest.mark.parametrize(
    ("what", "seen"),
    [
        ("raises", KeyError),
        ("sleeps", AssertionError),
        ("shows", AssertionError),
        ("quotes", AssertionError),
        ("helpless", AssertionError),
    ],
)
@pytest.mark.parametrize(
    ("test", "given_"),
    [
        (
            test_any_text_gives_settings_or_a_readable_error,
            STACKS[0].read_text("utf-8"),
        ),
        (test_any_values_end_in_settings_or_a_paragraph, values_of(STACKS[0])),
    ],
    ids=["text", "values"],
)
def test_fuzzer_detects_a_faulty_rule(
    test: Any, given_: Any, what: str, seen: type[Exception], monkeypatch: pytest.MonkeyPatch
) -> None:
    """That the tests above can fail."""
    if what == "sleeps":
        monkeypatch.setattr(f"{__name__}.PATIENCE", 0.3)
    woken = []
    rule = _make_faulty_rule(what, lambda: woken.append(True))
    # The replication's own vhost is empty, and is not read from the file.
    monkeypatch.setattr(vhost, "find_reserved_names", lambda one: rule(one) if one.queues else ())
    with pytest.raises(seen):
        test.hypothesis.inner_test(given_)
    assert not woken, "what does not end was waited for"


@pytest.mark.parametrize(("what", "seen"), [("raises", KeyError), ("sleeps", AssertionError)])
@pytest.mark.parametrize("way", ["values", "text"])
def test_fuzzer_detects_a_faulty_program(
    way: str, what: str, seen: type[Exception], monkeypatch: pytest.MonkeyPatch
) -> None:
    """That a plan of what is taken can fail."""

    def can_plan_sample() -> bool:
        if way == "text":
            return _can_plan(_read(STACKS[0].read_text("utf-8")))
        return _can_plan(_valued(values_of(STACKS[0])))

    assert can_plan_sample()  # what the limit is not about is imported

    def fails(*_arguments: object) -> None:
        list(_make_faulty_rule(what)(None))

    monkeypatch.setattr("warren.components.program.build", fails)
    if what == "sleeps":
        monkeypatch.setattr(f"{__name__}.PATIENCE", 1.0)
    with pytest.raises(seen):
        can_plan_sample()
