"""A region more is one block of config: the plan then differs by that region and who must know
it."""

from functools import cache

import pytest

from tests.support import stack_files
from tests.support.recorder import record
from tests.unit.components.clouds.plans import MODES
from warren.components.program import build
from warren.components.settings import parse

BLOCK = {
    "cloud": "aws",
    "account": "123456789012",
    "region": "ap-southeast-1",
    "admins": ["arn:aws:iam::123456789012:role/warren-deploy"],
    "api": {"authorized": ["203.0.113.0/26"]},
    "network": {"cidr": "10.12.0.0/16"},
}
LINKS = [
    {"kind": "federation", "from": from_, "to": to, "vhost": "shop", "exchanges": "^orders$"}
    for from_, to in (("use1", "apse1"), ("apse1", "use1"))
]
TOLD = {
    f"kubernetes:core/v1:Secret::{region}-{secret}": {"stringData"}
    for region in ("use1", "euw1")
    for secret in ("user-consumer", "user-producer", "estate")
}
"""What clients are told, and what each region keeps of its estate, names every region."""


@cache
def registered(preview, *, added, linked=False):
    stack = stack_files.values("aws-two-regions")
    del stack["backup"]  # every region would learn of the new one's bucket
    stack["dr"] = {
        **stack["dr"],
        "shape": "none",
        "replicate": None,
    }  # links may then lead to the primary
    if added:
        stack["regions"] = {**stack["regions"], "apse1": BLOCK}
    if linked:
        stack["links"] = LINKS
    return record(lambda: build(parse(stack, "aws-two-regions")), preview=preview).by_urn()


def grown(before, after):
    """Keys of inputs that differ, of what was there; all that is new is the new region's."""
    assert before.keys() <= after.keys(), "something would be deleted"
    assert [urn for urn in after.keys() - before.keys() if "apse1" not in after[urn].name] == []
    differing = {}
    for urn in before:
        one, other = before[urn].inputs, after[urn].inputs
        if one != other:
            keys = {key for key in one.keys() | other.keys() if one.get(key) != other.get(key)}
            differing[urn.split("::", 2)[2].split("$")[-1]] = keys
    return differing


@pytest.mark.parametrize("preview", MODES)
def test_adding_an_unlinked_region_changes_no_existing_resource(preview: bool) -> None:
    after = registered(preview, added=True)
    # Clients and regions are told of the new region; a preview does not know its address yet.
    assert grown(registered(preview, added=False), after) == ({} if preview else TOLD)
    assert any(item.type == "aws:eks/cluster:Cluster" for item in after.values())


def test_links_of_a_new_region_change_only_the_other_ends_source_ranges() -> None:
    before, after = registered(False, added=False), registered(False, added=True, linked=True)
    found = grown(before, after)
    load_balancer = "kubernetes:core/v1:Service::use1-amqps"
    assert found[load_balancer] == {"spec"}
    # The inputs of warren's own components only show in a preview.
    differing = [x.split("::") for x in found if x not in TOLD and not x.startswith("warren:")]
    others = {name for _, name in differing if not name.startswith("use1")}
    # Ireland is not linked to it, and only records the stack's new revision.
    assert others == {"euw1-definitions", "euw1-topology"}
    kinds = {kind for kind, _ in differing}
    assert all(kind.startswith("kubernetes:") for kind in kinds), "no cloud resource changes"
    assert "kubernetes:apps/v1:StatefulSet" not in kinds, "the primary's brokers would restart"
    # The load balancer lets in the new region's addresses besides.
    (urn,) = (urn for urn in before if urn.endswith(load_balancer))
    old, new, key = (
        before[urn].inputs["spec"],
        after[urn].inputs["spec"],
        "loadBalancerSourceRanges",
    )
    assert set(old[key]) < set(new[key])
    assert len(set(new[key]) - set(old[key])) == 3
    assert {**new, key: old[key]} == old
