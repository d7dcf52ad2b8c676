"""Without fencing the stack file alone says which region is primary."""

from __future__ import annotations

import pytest

from tests.lab.copies.estate import Unfenced
from tests.lab.kube import region_cluster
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
