"""An administrator of EKS keeps or loses access by ARN, wherever it is in `admins`."""

from functools import cache

from tests.support.cloud_regions import CONTEXT, settings
from tests.support.recorder import record
from warren.components.clouds import build_cloud

ANN, BOB = (f"arn:aws:iam::123456789012:role/team/{name}" for name in ("ann", "bob"))
TYPES = ("AccessEntry", "AccessPolicyAssociation")


def register(*admins):
    stack = settings("aws", admins=list(admins))
    recording = record(lambda: build_cloud("here", CONTEXT, stack.regions["here"]), preview=True)
    return [item for type_ in TYPES for item in recording.find(type_)]


@cache
def register_both():
    return register(ANN, BOB)


def test_removing_the_first_admin_deletes_that_access_and_changes_no_other():
    before = {item.urn: item.inputs for item in register_both()}
    after = {item.urn: item.inputs for item in register(BOB)}
    assert [before[urn]["principalArn"] for urn in before.keys() - after.keys()] == [ANN, ANN]
    assert after == {urn: before[urn] for urn in after}
    assert {len(urn.split("::")) for urn in before} == {4}


def test_access_policy_depends_on_its_access_entry():
    entries, associations = register_both()[:2], register_both()[2:]
    assert all(x.urn in y.depends_on for x, y in zip(entries, associations, strict=True))
