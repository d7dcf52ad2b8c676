"""A program registers the same in a plan and in `up`, and what ends it is told by its first cause."""

from __future__ import annotations

import gc
import sys
import threading
from collections.abc import Generator
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml
from pulumi.runtime import MockCallArgs, MockResourceArgs

from benchmarks import generated_stacks
from tests.support.paths import PROJECT
from tests.support.recorder import Answers
from tests.support.samples import mark_others_as_soak
from warren.errors import WarrenError
from warren.plan.offline import PlanHandler
from warren.plan.sdk import program
from warren.plan.sdk.monitor import Registration, RegistrationResult
from warren.project.project import Project, read_project
from warren.values import Properties

ROOT = Path(__file__).parents[5]


class Made:
    """Answers as clouds would that have made everything."""

    def __init__(self) -> None:
        self._answers = Answers(preview=False)

    def register(self, registration: Registration) -> RegistrationResult:
        identity, outputs = self._answers.new_resource(
            MockResourceArgs(
                typ=registration.type,
                name=registration.name,
                inputs=registration.inputs,
                custom=registration.custom,
            )
        )
        return RegistrationResult(identity or "", outputs)

    def invoke(self, token: str, arguments: Properties) -> Properties:
        return self._answers.call(MockCallArgs(token, arguments, ""))[0]


@pytest.mark.parametrize("name", mark_others_as_soak(["dev", "prod"], "dev"))
def test_up_registers_the_planned_resources(name: str) -> None:
    """A plan with everything known must say the same."""
    config = yaml.safe_load((PROJECT / f"Pulumi.{name}.yaml").read_text("utf-8"))["config"]
    project = Project(ROOT, "warren", name, config)
    made = program.run_program(project, Made(), dry_run=False)
    planned = program.run_program(project, PlanHandler({}), dry_run=True)
    urns = sorted((item.urn, item.parent, item.protect) for item in made.registrations)
    assert urns == sorted((item.urn, item.parent, item.protect) for item in planned.registrations)
    assert {*made.outputs} == {*planned.outputs}


HEAD = """
import asyncio, pulumi
from pulumi import Output, ResourceOptions
class Thing(pulumi.CustomResource):
    value: Output
    def __init__(self, name, value=None, opts=None):
        super().__init__("test:index:Thing", name, {"value": value}, opts)
def fail(text):
    raise ValueError(text)
"""

FAILURES = {
    "fail('at the top')": (ValueError, "at the top"),
    "Thing('a', 1).value.apply(lambda _: fail('in an apply'))": (ValueError, "in an apply"),
    "Thing('b', Thing('a', 1).value.apply(lambda _: fail('in an input')))": (
        ValueError,
        "in an input",
    ),
    "async def main():\n    await asyncio.sleep(0.01)\n    fail('later')\npulumi.run(main)": (
        ValueError,
        "later",
    ),
    "Thing('b', Thing('refused', 1).value)\nThing('c')": (WarrenError, "This is refused"),
    "pulumi.export('value', pulumi.runtime.invoke('refused:index:ask', {}).value)": (
        WarrenError,
        "refused:index:ask is not answered",
    ),
    "Thing('read', opts=ResourceOptions(id='there'))": (
        WarrenError,
        r"reads an existing test:index:Thing \('read'\)",
    ),
    "Thing('a')\nThing('a')": (WarrenError, "Two resources are called .*Thing::a"),
}


class Refusing(PlanHandler):
    def register(self, registration: Registration) -> RegistrationResult:
        if registration.name == "refused":
            raise WarrenError("This is refused.", "Ask for another.")
        return super().register(registration)

    def invoke(self, token: str, arguments: Properties) -> Properties:
        if token.startswith("refused:"):
            raise WarrenError(f"{token} is not answered.", "Ask something else.")
        return super().invoke(token, arguments)


def small(directory: Path, text: str) -> Project:
    (directory / "Pulumi.yaml").write_text("name: small\nruntime: python\n")
    (directory / "Pulumi.test.yaml").write_text("config: {}\n")
    (directory / "__main__.py").write_text(f"{HEAD}\n{text}\n")
    return read_project(directory, "test")


@pytest.mark.parametrize("text", FAILURES)
def test_program_failure_reports_its_first_cause(text: str, tmp_path: Path) -> None:
    kind, told = FAILURES[text]
    with pytest.raises(kind, match=told):
        program.run_program(small(tmp_path, text), Refusing({}), dry_run=True)


def test_recovered_output_failure_does_not_fail_the_program(tmp_path: Path) -> None:
    text = """
value = Thing('a', 1).value.apply(lambda _: fail('unseen'))
pulumi.export('value', value.recover(lambda error: str(error)))"""
    found = program.run_program(small(tmp_path, text), PlanHandler({}), dry_run=True)
    assert found.outputs == {"value": "unseen"}


@contextmanager
def counted() -> Generator[list[int]]:
    """Counts calls of Python functions, on all threads: work, whatever else the machine does.

    What earlier tests left to be collected is collected before, since its finalizers are calls as well.
    """
    gc.collect()
    count = [0]

    def note(_frame: object, event: str, _argument: object) -> None:
        count[0] += event == "call"

    before = sys.getprofile()
    sys.setprofile(note)
    threading.setprofile(note)
    try:
        yield count
    finally:
        threading.setprofile(None)
        sys.setprofile(before)


def count_planned_resources(regions: int) -> int:
    """Plans so many regions; how many resources they are."""
    found = Project(ROOT, "warren", f"of{regions}", generated_stacks.build_stack_config(regions))
    return len(program.run_program(found, PlanHandler({}), dry_run=True).registrations)


@pytest.mark.soak
def test_work_grows_no_faster_than_regions() -> None:
    count_planned_resources(3)  # Imports the SDKs, which is not counted.
    resources: list[int] = []
    work: list[int] = []
    for regions in (3, 6, 12):
        with counted() as count:
            resources.append(count_planned_resources(regions))
        work.append(count[0])
    assert resources[2] - resources[1] == pytest.approx(2 * (resources[1] - resources[0]), rel=0.05)
    # Linear growth has 2. The SDK's walk of the dependencies between regions adds 0.1, and one comparison of
    # each registration with each would add 0.2 more.
    assert (work[2] - work[1]) / (work[1] - work[0]) < 2.2, work
