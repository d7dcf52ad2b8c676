"""warren beside other components, and in a renamed stack, with the real engine and no cluster."""

import pytest

from tests.pulumi.conftest import needs_pulumi
from tests.pulumi.rendered_stacks import Stack
from tests.support.refactorings import EAST, FOREIGN_CHILDREN, TRANSFORM_BETWEEN_MEMBERS

pytestmark = [pytest.mark.engine, needs_pulumi]

RESOURCE_OUTPUT = """
other = mine("other", None)
later = pulumi_random.RandomPet("later", opts=ResourceOptions(parent=other, depends_on=[east]))
other.register_outputs({"later": later, "file": pulumi.StringAsset("")})
"""


@pytest.fixture
def stack(tmp_path):
    (made := Stack(tmp_path)).create()
    return made


def test_foreign_outputs_and_children_neither_fail_an_update_nor_lose_their_protection(stack):
    stack.up(EAST + FOREIGN_CHILDREN + RESOURCE_OUTPUT)
    stack.pulumi("preview", "--expect-no-changes")
    assert [
        one["protect"] for one in stack.read_state() if one["urn"].endswith("::east-secret")
    ] == [True]


def test_a_renamed_stack_replaces_nothing(stack):
    stack.up(EAST)
    stack.pulumi("stack", "rename", "prod")
    stack.name = "prod"
    stack.pulumi("preview", "--expect-no-changes")


def test_a_transform_between_two_members_does_not_hang(stack):
    assert "register transforms before the first member" in stack.up(
        TRANSFORM_BETWEEN_MEMBERS, fails=True
    )
