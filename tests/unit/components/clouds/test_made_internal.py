"""A running region that is made internal, or public again."""

import pytest

from tests.support.outside_links import deploy_by_release
from tests.unit.components.clouds.private_stacks import EAST, INTERNAL, WEST
from tests.unit.components.clouds.private_updates import (
    AWS,
    deploy_as,
    find_service,
    is_service_replaced,
    write_program,
)
from tests.unit.components.guards import failovers
from tests.unit.components.guards.updates import Update, deploy

PROGRAMS = [
    ("stack file", "aws"),
    ("kubernetes=", "aws"),
    ("kubernetes=", "azure"),
    ("stack file", "gcp"),
]
LOST = WEST | {"epoch": 3, "lost": ["east"]}


@pytest.mark.parametrize("is_made_internal", [True, False], ids=["internal", "public"])
@pytest.mark.parametrize(("form", "cloud"), PROGRAMS)
def test_service_is_replaced_and_only_a_public_one_has_reserved_addresses(
    cloud, form, is_made_internal
):
    before = deploy_as(form, cloud, is_internal=not is_made_internal)
    after = before.prepare_next().run(
        write_program(form, cloud, EAST, is_internal=is_made_internal)
    )
    assert is_service_replaced(after, "east")
    assert find_service(after, "east").delete_before_replace
    reserved = [
        x for x in after.registered.values() if x.custom and x.name.startswith("east-entry")
    ]
    assert bool(reserved) != is_made_internal


def change_annotations(old, new):
    """Returns the update of brokers on an existing cluster."""
    first, second = (
        failovers.write_program(failovers.FIRST, service={"annotations": x}) for x in (old, new)
    )
    return deploy(first, second)


_CONTROLLER = {f"{AWS}type": "external"}
_SCHEME = {f"{AWS}scheme": "internal"}
_AZURE_ADDRESS = "service.beta.kubernetes.io/azure-load-balancer-ipv4"


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({}, INTERNAL["aws"]),
        (INTERNAL["aws"], {}),
        (INTERNAL["gcp"], {}),
        (_SCHEME, _SCHEME | INTERNAL["aws"]),
        (_CONTROLLER | {f"{AWS}scheme": "internet-facing"}, _CONTROLLER),
        (INTERNAL["azure"], INTERNAL["azure"] | {_AZURE_ADDRESS: "10.0.0.9"}),
    ],
)
def test_service_on_an_existing_cluster_is_replaced_for_another_scheme_or_private_address(old, new):
    assert is_service_replaced(change_annotations(old, new), "east")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({}, {f"{AWS}internal": "false"}),
        ({f"{AWS}internal": "0.0.0.0/0"}, INTERNAL["aws"]),
        (INTERNAL["aws"], INTERNAL["aws"] | _SCHEME),
        (_CONTROLLER, _CONTROLLER | _SCHEME),
        ({"cloud.google.com/load-balancer-type": "Internal"}, INTERNAL["gcp"]),
        ({}, {_AZURE_ADDRESS: "192.0.2.9"}),
    ],
)
def test_service_that_keeps_its_scheme_is_changed_in_place(old, new):
    update = change_annotations(old, new)
    assert "Service east-amqps" in update.list_changes()
    assert not is_service_replaced(update, "east")


def test_own_subnets_on_eks_replace_the_service_that_loses_its_elastic_addresses():
    subnets = {f"{AWS}subnets": "subnet-0000000a"}
    program = write_program("stack file", "aws", EAST, is_internal=False, annotations=subnets)
    before = deploy_as("stack file", "aws", is_internal=False)
    assert is_service_replaced(before.prepare_next().run(program), "east")


@pytest.mark.parametrize(("form", "is_internal"), [("stack file", False), ("kubernetes=", True)])
def test_upgrade_changes_no_service_and_no_route(form, is_internal):
    program = write_program(form, "aws", EAST, is_internal=is_internal)
    deployed = deploy_by_release("14edfc7e", program).outputs
    update = Update(deployed).run(program)
    compared = {"Service": ("metadata", "spec"), "RouteTable": ("routes",)}
    for urn, outputs in update.outputs.items():
        for key in compared.get(urn.split("::")[2].rpartition(":")[2], ()):
            assert outputs[key] == deployed[urn][key], urn


@pytest.mark.parametrize("is_made_internal", [True, False], ids=["internal", "public"])
@pytest.mark.parametrize(("form", "cloud"), PROGRAMS)
def test_failover_holds_the_change_and_names_only_an_address_that_the_primary_has(
    cloud, form, is_made_internal
):
    before = deploy_as(form, cloud, is_internal=not is_made_internal)
    failover = before.prepare_next().run(
        write_program(form, cloud, LOST, is_internal=is_made_internal)
    )
    assert "west has opened" in failover.read_summary()
    assert not [x for x in failover.list_changes() if x.startswith("Service ") or "-entry" in x]
    assert "internal load balancer of" not in str(failover.warnings)
    if cloud == "gcp":
        status = before.outputs[find_service(before, "west").urn]["status"]
        addresses = [item["ip"] for item in status["loadBalancer"]["ingress"]]
        assert failover.find_inputs("RecordSet", "names")["rrdatas"] == addresses
    if not is_made_internal:
        unchanged = before.prepare_next().run(write_program(form, cloud, LOST, is_internal=True))
        assert failover.list_differences(unchanged) == {}
    back = LOST | {"lost": []}
    after = failover.prepare_next().run(
        write_program(form, cloud, back, is_internal=is_made_internal)
    )
    assert is_service_replaced(after, "west")
