"""`pulumi destroy` runs no guard, so a stack file has a safeguard, as a program does."""

import pytest

from tests.support.dev_values import stack_with_shape
from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse
from warren.components.shared.engine_protocol import SAFEGUARD


@pytest.mark.parametrize(
    ("lab", "declining", "is_protected"),
    [
        (None, [], True),
        (None, ["east"], True),
        (None, ["east", "west"], False),
        ({"regions": ["east", "west"], "monitoring": True}, [], False),
    ],
    ids=["by default", "one region declines", "all regions decline", "on the lab"],
)
def test_stack_file_is_protected_from_destroy(lab, declining, is_protected):
    values = stack_with_shape() | {"lab": lab}
    for name in declining:
        values["regions"][name]["protect"] = False
    [safeguard] = record(lambda: build(parse(values, "dev"))).find(SAFEGUARD)
    assert safeguard.protect is is_protected
