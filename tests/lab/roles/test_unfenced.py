"""Without fencing, the stack file alone says which region is primary."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.lab.fenced import Roles, running_stack
from tests.lab.kube import region_cluster
from tests.lab.names import name_server_addresses, query_dns
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


class Unfenced(Roles):
    """Two regions that are both open to applications, and keep no replicas."""

    def adapt(self, config: dict[str, Any]) -> None:
        config["warren:dr"] |= {"shape": "none", "fence": False}
        config["warren:dr"].pop("replicate", None)
        del config["warren:topology"]["users"]["reader"]


@pytest.fixture
def unfenced_stack(tmp_path: Path) -> Iterator[Unfenced]:
    with running_stack(tmp_path, Unfenced) as stack:
        yield stack


def test_another_primary_moves_the_name_and_restarts_no_server(unfenced_stack: Unfenced) -> None:
    stack = unfenced_stack
    servers = name_server_addresses(stack)
    name, west = (
        f"amqp.{stack.outputs.domain}",
        stack.outputs.regions["west"].host,
    )

    def list_pods() -> set[str]:
        path = f"/api/v1/namespaces/{stack.outputs.namespace}/pods"
        return {
            item["metadata"]["uid"]
            for region in servers
            for item in region_cluster(stack, region).request("GET", path)["items"]
            if item["metadata"]["labels"].get("app.kubernetes.io/name") == "coredns"
        }

    before = list_pods()
    stack.up("west", 2)
    # The kubelet brings a ConfigMap within its sync period, and the server looks every two seconds.
    poll_until(lambda: all(query_dns(item, name)[1] == {west: 5} for item in servers.values()))
    assert list_pods() == before
