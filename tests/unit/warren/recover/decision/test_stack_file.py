"""What the stack file says of roles, against what the regions say."""

from __future__ import annotations

import pytest

from warren.project.declared_roles import DeclaredRoles
from warren.recover.decision.stack_file import compare_declared_roles
from warren.recover.detection.roles import Role

WEST = Role(2, "west", True, True, "primary at epoch 2", 0, {})
OWN = Role(2, "", True, True, "serves its own traffic at epoch 2", 0, {}, taken={})


def compare_roles(
    primary: str, epoch: int, role: Role | None, *, own: bool = False
) -> tuple[str, bool] | None:
    declared = DeclaredRoles("Pulumi.prod.yaml", primary, epoch, [], own_traffic=own)
    roles = {"east": None, "west": role}
    told = compare_declared_roles(declared, roles, "west", 2, promotion=None)
    return None if told is None else (told.text, told.wrong)


def test_no_difference_if_roles_agree_or_none_is_reported() -> None:
    assert (
        compare_roles("west", 2, WEST)
        is compare_roles("east", 2, OWN, own=True)
        is compare_roles("east", 1, None)
        is None
    )


@pytest.mark.parametrize(
    ("primary", "epoch", "role", "own", "says", "wrong"),
    [
        ("east", 1, WEST, False, "it should say dr.primary west, dr.epoch 2. Correct it", True),
        ("east", 1, OWN, True, "it should say dr.epoch 2. Correct it", True),
        (
            "east",
            3,
            WEST,
            False,
            "regions are at dr.primary west, dr.epoch 2. To apply it: ",
            False,
        ),
        ("west", 2, WEST, True, "with a new dr.shape", True),
        ("west", 2, OWN, False, "with a new dr.shape", True),
        (
            "east",
            2,
            WEST,
            False,
            "dr.primary to west, or, to change the primary, raise dr.epoch to 3",
            True,
        ),
    ],
)
def test_each_difference_comes_with_its_remedy(
    primary: str, epoch: int, role: Role, own: bool, says: str, wrong: bool
) -> None:
    told = compare_roles(primary, epoch, role, own=own)
    assert told is not None
    assert says in told[0]
    assert told[1] is wrong
