"""What an export of the state tells about updates that did not end."""

import pytest

from warren.components.state.resources import JOB, Urn
from warren.components.state.unfinished import parse_unfinished

DONE, FAILED = (f"urn:pulumi:dev::shop::{JOB}::{name}" for name in ("done", "failed"))


def parse_pending(kind, **resource):
    operation = {"type": kind, "resource": {"urn": FAILED, **resource}}
    return parse_unfinished({"pending_operations": [operation]}, {})


@pytest.mark.parametrize(
    ("kind", "unsettled"),
    [("updating", {FAILED}), ("deleting", {FAILED}), ("reading", set()), ("creating", set())],
)
def test_only_a_killed_update_or_deletion_unsettles_a_resource(kind, unsettled):
    assert parse_pending(kind).unsettled == unsettled


def test_a_killed_creation_keeps_its_inputs():
    inputs = {"metadata": {"name": "failed"}}
    assert parse_pending("creating", inputs=inputs).creations == {
        Urn.parse(FAILED).short_key: [inputs]
    }


def test_an_export_of_another_backend_is_not_believed():
    outputs = {
        DONE: {"metadata": {"uid": "1"}, "status": {"succeeded": 1}},
        FAILED: {"metadata": {"uid": "2"}},
    }
    foreign = {"urn": DONE, "taint": True, "outputs": {"metadata": {"uid": "3"}}}
    found = parse_unfinished({"resources": [foreign]}, outputs)
    assert found.unsettled == {FAILED}
    assert "another backend" in found.failure
