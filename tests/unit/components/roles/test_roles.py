"""Roles in what is registered: the way by which regions hear of them, what agents are told, the gate."""

import functools
import json
import re

import pytest

from tests.support.dev_values import stack_with_shape
from tests.support.recorder import record
from warren.components.program import build
from warren.components.roles.fence import build_declared_fence
from warren.components.settings import parse
from warren.components.topology.definitions import (
    FENCE_PARAMETER,
    LinkDefinitions,
    build_definitions,
)

BOTH = pytest.mark.parametrize("fence", [True, False])
REGIONS = {"east": "west", "west": "east"}


def stack(**dr):
    values = stack_with_shape()
    values["dr"] |= dr
    return values


@functools.cache
def record_stack(fence):
    values = stack(shape="active-passive" if fence else "none")
    reader = {"role": "consumer", "fenced": False}
    values["topology"]["users"] = {"producer": {"role": "producer"}, "reader": reader}
    values["topology"]["limits"] = {"users": {"max_connections": 1000}, "links": {}}
    settings = parse(values, "dev")
    return record(lambda: build(settings))


def ours(items):
    found = {item["name"]: item for item in items}
    return {
        key: x for key, x in found.items() if key.startswith(("warren.role.", "warren.primary"))
    }


def test_role_queue_keeps_the_newest_message_and_is_shovelled_to_the_peer() -> None:
    east, west = map(record_stack(True).definitions, REGIONS)
    found = ours(east["queues"])
    assert set(found) == {"warren.role.to.west", "warren.role.from.west", "warren.primary"}
    newest = {"x-queue-type": "quorum", "x-max-length": 1, "x-overflow": "drop-head"}
    for queue in found.values():
        assert (queue["vhost"], queue["durable"]) == ("warren.replication", True)
        assert queue["arguments"] == {**newest, "x-delivery-limit": -1}
    fetching = ours(west["parameters"])["warren.role.from.east"]
    assert fetching["vhost"] == "warren.replication"
    value = fetching["value"]
    assert value["src-uri"].startswith("amqps://")
    assert "/warren.replication?" in value["src-uri"]
    assert (value["src-queue"], value["dest-queue"]) == ("warren.role.to.west", fetching["name"])
    assert (value["src-prefetch-count"], value["reconnect-delay"]) == (1, 1)


def test_no_default_limit_makes_a_new_connection_ask_all_brokers():
    east = record(lambda: build(parse(stack(), "dev"))).definitions("east")
    limits = [user["limits"] for user in east["users"]]
    limits += [item["value"] for item in east["parameters"] if item["component"] == "vhost-limits"]
    keys = ("max-connections", "max-channels")
    assert {item.get(key, -1) for item in limits for key in keys} == {-1, 0}


def test_links_user_reads_the_role_queue_in_warrens_vhost_and_nothing_else() -> None:
    east = record_stack(True).definitions("east")
    (own,) = (item for item in east["permissions"] if item["user"] == "link:east.west:1")
    assert (own["vhost"], own["configure"]) == ("warren.replication", "^$")
    assert not re.fullmatch(own["write"], "warren.role.to.west")
    assert re.fullmatch(own["read"], "warren.role.to.west")
    assert not re.fullmatch(own["read"], "warren.role.from.west")


def test_unfenced_stack_has_no_role_queues_or_parameters() -> None:
    for region in REGIONS:
        found = record_stack(False).definitions(region)
        assert (ours(found["queues"]), ours(found["parameters"])) == ({}, {})
        assert "global_parameters" not in found


def test_unfenced_agent_config_has_no_fence():
    for region in REGIONS:
        told = record_stack(False).find_one("ConfigMap", f"{region}-warden-orders").inputs["data"]
        assert "fence" not in json.loads(told["orders.json"])


@BOTH
@pytest.mark.parametrize("region", REGIONS)
def test_fenced_brokers_start_with_connection_max_zero(region: str, fence: bool) -> None:
    config = (
        record_stack(fence)
        .find_one("ConfigMap", f"{region}-config")
        .inputs["data"]["rabbitmq.conf"]
    )
    assert ("connection_max = 0\n" in config) == fence


@BOTH
@pytest.mark.parametrize(("name", "without"), [("rabbitmq-amqps", 1), ("rabbitmq", 4)])
def test_fenced_load_balancer_exposes_the_primary_port(name, without, fence):
    page = {"name": "primary", "port": 15682, "targetPort": 15682}
    services = [item.inputs for item in record_stack(fence).find("Service")]
    found = [item["spec"]["ports"] for item in services if item["metadata"]["name"] == name]
    assert [len(ports) for ports in found] == [without + fence] * 2
    assert [page in ports for ports in found] == [fence] * 2
    # Nothing of it is in the pods, whose change would restart them: another page is no reason.
    for item in record_stack(True).find("StatefulSet"):
        assert "15682" not in json.dumps(item.inputs["spec"]["template"], default=str)


def test_node_port_service_exposes_the_primary_port() -> None:
    values = stack()
    node = {"type": "NodePort", "node_port": 30671, "primary_node_port": 30682}
    values["broker"] = {"service": {**node, "allowed_sources": ["10.0.0.0/8"]}}
    for number, region in enumerate(values["regions"].values(), 1):
        region["advertise"] = {"host": f"192.0.2.{number}", "port": 30671, "primary_port": 30682}
    settings = parse(values, "dev")
    found = record(lambda: build(settings))
    for region in REGIONS:
        ports = found.find_one("Service", f"{region}-amqps").inputs["spec"]["ports"]
        assert [port["nodePort"] for port in ports] == [30671, 30682]


def test_fence_parameter_has_the_epoch_primary_and_fenced_users() -> None:
    limits = {"max-connections": 1000, "max-channels": -1}
    value = {"primary": "east", "epoch": 1, "users": {"producer": limits}}
    for region in REGIONS:
        found = record_stack(True).definitions(region)
        assert {"name": FENCE_PARAMETER, "value": value} in found["global_parameters"]
        users = {item["name"]: item["limits"] for item in found["users"]}
        assert users["producer"] == users["reader"] == limits


def test_region_that_is_neither_primary_nor_standby_gets_no_fence() -> None:
    values = stack()
    values["regions"]["north"] = {"cloud": "existing", "context": "north"}
    settings = parse(values, "dev")
    assert build_declared_fence("north", settings) is None
    assert build_declared_fence("west", settings) is not None


@pytest.mark.parametrize(("lost", "taken"), [([], {}), (["west"], {"west": "east"})])
def test_active_active_fence_parameter_lists_taken_over_regions(lost, taken):
    settings = parse(stack(shape="active-active", lost=lost, epoch=2), "dev")
    fence = build_declared_fence("east", settings)
    document = build_definitions(settings.topology, {}, {}, LinkDefinitions(), fence)
    (told,) = [x["value"] for x in document["global_parameters"] if x["name"] == FENCE_PARAMETER]
    assert "primary" not in told
    assert (told["epoch"], told["taken"]) == (2, taken)
