"""The stack files in the repository's root plan and keep the policies, whatever the user wrote in them."""

import pytest

from tests.support.paths import ROOT
from warren.plan import offline
from warren.plan.policies import check_plan
from warren.plan.state import StackState
from warren.project import settings
from warren.project.project import list_stacks, read_project


@pytest.mark.parametrize("stack", list_stacks(ROOT))
def test_stack_file_plans_and_violates_no_mandatory_policy(stack, tmp_path):
    project = read_project(ROOT, stack)
    if project.unreadable_keys:
        pytest.skip(f"skipped: only the pulumi CLI can decrypt {project.unreadable_keys[0]}")
    settings.check_keys(project)
    report = check_plan(offline.make_plan(project, StackState(tmp_path)), project)
    assert report.resources
    assert not report.has_mandatory_violation, "\n".join(report.lines)
