"""Without fencing, the stack file alone says which region is primary, and whether there are copies."""

from __future__ import annotations

import pytest

from tests.lab.copies.estate import Unfenced
from tests.lab.kube import messages_in, region_cluster, run_in_broker
from tests.lab.messaging import VHOST
from tests.lab.names import name_server_addresses, query_dns
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


def test_another_primary_moves_the_name_and_restarts_no_server(unfenced_stack: Unfenced) -> None:
    servers = name_server_addresses(unfenced_stack)
    name, west = (
        f"amqp.{unfenced_stack.outputs.domain}",
        unfenced_stack.outputs.regions["west"].host,
    )

    def list_pods() -> set[str]:
        path = f"/api/v1/namespaces/{unfenced_stack.outputs.namespace}/pods"
        return {
            item["metadata"]["uid"]
            for region in servers
            for item in region_cluster(unfenced_stack, region).request("GET", path)["items"]
            if item["metadata"]["labels"].get("app.kubernetes.io/name") == "coredns"
        }

    before = list_pods()
    unfenced_stack.up("west", 2)
    # The kubelet brings a ConfigMap within its sync period, and the server looks every two seconds.
    poll_until(lambda: all(query_dns(item, name)[1] == {west: 5} for item in servers.values()))
    assert list_pods() == before


def test_removed_copy_leaves_only_its_stream(unfenced_stack: Unfenced) -> None:
    def list_lines(region: str, what: str) -> list[str]:
        command = ("rabbitmqctl", "--quiet", what, "-p", VHOST)
        return run_in_broker(unfenced_stack, region, *command).splitlines()

    streams = {"west": "warren.copy.east.orders", "east": "warren.copy.west.orders"}
    unfenced_stack.publish("left", 50)
    poll_until(lambda: messages_in(unfenced_stack, "west", streams["west"]) > 0)
    unfenced_stack.up("west", 2, shape="none")
    for region, stream in streams.items():
        for what in ("list_exchanges", "list_queues", "list_policies"):
            names = {
                word
                for line in list_lines(region, what)
                for word in line.split("\t")
                if word.startswith(("warren.tee", "warren.holes", "warren.copy"))
            }
            # A stream stays until it is empty, and heartbeats alone have come into east's.
            assert names == ({stream} if what == "list_queues" else set()), f"{region}, {what}"
        assert [line for line in list_lines(region, "list_parameters") if "shovel\t" in line] == []
