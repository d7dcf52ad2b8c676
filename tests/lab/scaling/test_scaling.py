"""Larger volumes, scale and forget, each under load; and their refusals."""

from __future__ import annotations

import pytest

from tests.lab.maintenance.site import THREE, Site
from tests.lab.maintenance.traffic import lossless_traffic
from tests.lab.waiting import poll_until
from warren.brokers.cluster_state import broker_names
from warren.clients.objects import ObjectRef
from warren.lab.objects import STORAGE_CLASS
from warren.maintain.restart import object_uid

pytestmark = [pytest.mark.own_lab, pytest.mark.usefixtures("refusals_are_expected")]


def test_volumes_grow_and_no_broker_restarts(site: Site, figures: list[str]) -> None:
    east, pods, command = site.east, site.pods(), ("scale", "--region", "east", "--storage", "2Gi")
    storage_class = ObjectRef("storage.k8s.io/v1", "StorageClass", "", STORAGE_CLASS)
    east.patch(storage_class, {"allowVolumeExpansion": False})
    assert "allowVolumeExpansion" in site.refused(*command)
    east.patch(storage_class, {"allowVolumeExpansion": True})
    with lossless_traffic(site, "larger volumes", figures):
        site.do(*command)
    for name in THREE:
        assert east.cluster.get(east.claim_ref(name))["status"]["capacity"] == {"storage": "2Gi"}
    live = east.fetch_stateful_set()
    assert (
        live["spec"]["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] == "2Gi"
    )
    owners = [item for item in live["metadata"]["managedFields"] if "f:spec" in item["fieldsV1"]]
    assert [item["manager"] for item in owners] == ["warren"]
    assert site.pods() == pods
    assert site.ask("up")["changed"] == []


def test_three_brokers_become_five_and_three(site: Site, figures: list[str]) -> None:
    east, pods = site.east, site.pods()
    assert "4 is even" in site.refused("scale", "--region", "east", "4")
    with lossless_traffic(site, "scale 3 to 5", figures):
        site.do("scale", "--region", "east", "5")
    assert site.members() == {("quorum", 5), ("stream", 5)}

    east.run_command("rabbitmq-1", "rabbitmqctl", "stop_app")
    try:
        assert "rabbitmq-1 is not running. To keep a quorum" in site.refused(
            "scale", "--region", "east", "3"
        )
    finally:
        east.run_command("rabbitmq-1", "rabbitmqctl", "start_app")
    east.wait_while_pending(
        lambda: east.fetch_cluster_state().describe_unreliable_brokers(broker_names(5))
    )

    with lossless_traffic(site, "scale 5 to 3", figures):
        site.do("scale", "--region", "east", "3")
    assert site.members() == {("quorum", 3), ("stream", 3)}
    assert east.fetch_cluster_state().members == {*THREE}
    poll_until(lambda: site.pods() == pods)
    assert "the volume of rabbitmq-3 was kept" in site.refused("scale", "--region", "east", "5")
    site.do("scale", "--region", "east", "3", "--delete-volumes")
    assert [name for name in broker_names(5) if east.cluster.get(east.claim_ref(name))] == THREE
    assert site.ask("up")["changed"] == []


def test_the_seed_is_forgotten_and_joins_again_with_an_empty_volume(
    site: Site, figures: list[str]
) -> None:
    east = site.east
    volume = object_uid(east.cluster.get(east.claim_ref("rabbitmq-0")))
    with lossless_traffic(site, "forget", figures):
        east.run_command("rabbitmq-0", "rabbitmqctl", "stop_app")
        site.do("forget", "--region", "east", "rabbitmq-0")
    assert object_uid(east.cluster.get(east.claim_ref("rabbitmq-0"))) not in ("", volume)
    assert site.members() == {("quorum", 3), ("stream", 3)}
