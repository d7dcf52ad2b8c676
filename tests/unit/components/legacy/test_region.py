"""A region owns what is in it: it stands without an estate, and tells its address and outputs itself."""

import pulumi
import pytest

from tests.support.cloud_regions import CONTEXT, region, values
from tests.support.recorder import record
from warren.components.legacy.region import Joined, Region, RegionArgs
from warren.components.rabbitmq.certificates import CertificateAuthority, CertificateAuthorityArgs
from warren.components.settings import parse
from warren.components.topology import Users, UsersArgs


def alone(cloud):
    """A region that no estate has joined to others: its address and outputs."""
    naming = {"cloud": "aws", "account": "123456789012"}
    stack = parse(values({"here": region(cloud)}, naming=naming))
    authority = CertificateAuthority("ca", CertificateAuthorityArgs("CA", validity_hours=24_000))
    users = Users("users", UsersArgs({}, ["here"]))
    here = Region("here", RegionArgs(CONTEXT, stack.regions["here"]))
    joined = Joined(CONTEXT, stack, {"here": here}, authority, users, None)
    here.start_brokers(joined.brokers("here"))
    here.add_services(joined.services("here"))
    return here.address(stack.naming), here.outputs("active")


@pytest.mark.parametrize(
    ("cloud", "location", "type_"), [("aws", "us-east-1", "CNAME"), ("existing", None, "A")]
)
def test_region_component_works_without_the_stack_component(cloud, location, type_):
    seen = []

    def program() -> None:
        address, found = alone(cloud)
        seen.extend([address.location, found.role, found.cluster_name])
        pulumi.Output.all(address.type, found.amqps).apply(seen.extend)

    recording = record(program)
    assert seen[:4] == [location, "active", "warren-test-here", type_]
    assert seen[4].startswith("amqps://")
    assert seen[4].endswith(":5671")
    for workload in (recording.find_one("StatefulSet"), recording.find_one("Job", "here-topology")):
        component = recording.by_urn()[workload.parent]
        assert "warren:region:Region::here" in component.parent
    assert recording.find("warren:estate:Estate") == []


@pytest.mark.parametrize(
    ("name", "role"), [("east", "primary"), ("west", "standby"), ("north", "active")]
)
def test_region_role_follows_dr_settings(name: str, role: str) -> None:
    regions = {key: {"cloud": "existing", "context": key} for key in ("east", "west", "north")}
    stack = parse(values(regions, dr={"primary": "east", "standby": ["west"]}))
    assert stack.dr.role(name) == role
