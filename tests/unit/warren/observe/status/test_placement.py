"""`warren status` names the node and the zone of a broker that is away, and a zone with a majority."""

import pytest

from tests.unit.warren.observe.status.regions import PODS, Region
from warren.clients.kubernetes import Cluster
from warren.observe.status import placement
from warren.observe.status.placement import ZONE

NODES = "/api/v1/nodes"


class Zoned(Region):
    """`zones` has the zone of each broker, and `nodes` its node."""

    def place(self, *zones):
        self.zones = {f"rabbitmq-{number}": zone for number, zone in enumerate(zones)}
        self.nodes = {pod: pod.replace("rabbitmq", "node") for pod in self.zones}
        self.labels_pods = False
        for pod, zone in self.zones.items():
            self.objects[f"{NODES}/{self.nodes[pod]}"] = {
                "metadata": {"labels": {ZONE: zone}},
                "status": {"conditions": [{"type": "Ready", "status": "True"}]},
            }
            claim = f"/api/v1/namespaces/rabbitmq/persistentvolumeclaims/data-{pod}"
            self.objects[claim] = {"spec": {"volumeName": pod}}
            bound = {"key": "topology.gke.io/zone", "operator": "In", "values": [zone]}
            terms = {"nodeSelectorTerms": [{"matchExpressions": [bound]}]}
            volume = {"spec": {"nodeAffinity": {"required": terms}}}
            self.objects[f"/api/v1/persistentvolumes/{pod}"] = volume

    def handle(self, method, path, body):
        if path == NODES:
            return 200, {"items": [{} for _ in set(self.nodes.values())]}
        if path != PODS:
            return super().handle(method, path, body)
        return 200, {"items": [self._place_pod(pod) for pod in self.zones]}

    def _place_pod(self, pod):
        labels = {ZONE: self.zones[pod]} if self.labels_pods else {}
        return {
            "metadata": {"name": pod, "namespace": "rabbitmq", "labels": labels},
            "spec": {"nodeName": self.nodes[pod]} if pod in self.nodes else {},
        }

    def describe(self):
        cluster = Cluster(self.kubeconfig(), "test", self.directory)
        found = placement.fetch_placements(cluster, "rabbitmq")
        return [
            *placement.describe_missing_brokers(found, len(found), len(found)),
            *placement.describe_zone_majority(cluster, found, len(self.zones)),
        ]


@pytest.fixture
def region(tmp_path):
    found = Zoned()
    found.directory = tmp_path
    found.place("a", "b", "c")
    yield found
    found.close()


def test_brokers_in_three_zones_are_no_news(region):
    assert region.describe() == []


def test_a_node_that_does_not_report_is_named_with_its_zone(region):
    region.objects[f"{NODES}/node-1"]["status"]["conditions"][0]["status"] = "Unknown"
    assert region.describe() == [
        "rabbitmq-1 is on node node-1 in zone b, and that node is not ready"
    ]


def test_a_broker_without_a_node_is_named_with_the_zone_of_its_volume(region):
    del region.objects[f"{NODES}/node-1"], region.nodes["rabbitmq-2"]
    assert region.describe() == [
        "rabbitmq-1 is on node node-1 in zone b, and that node is deleted",
        "rabbitmq-2 has no node: its volume needs one in zone c",
    ]


@pytest.mark.parametrize("may_read_nodes", [True, False])
def test_a_zone_with_a_majority_is_named(region, may_read_nodes):
    region.place("a", "b", "a")
    if not may_read_nodes:
        region.labels_pods = True
        region.refused = {f"{NODES}/{node}": 403 for node in region.nodes.values()}
    (note,) = region.describe()
    assert note.startswith("zone a has 2 of 3 brokers (rabbitmq-0, rabbitmq-2), so queues stop")


def test_two_of_five_brokers_may_share_a_zone(region):
    region.place("a", "b", "c", "a", "b")
    assert region.describe() == []


def test_a_cluster_of_one_node_has_nothing_to_spread(region):
    region.place("a", "a", "a")
    region.nodes = dict.fromkeys(region.nodes, "node-0")
    assert region.describe() == []


@pytest.mark.parametrize(
    ("states", "ready", "is_lasting"),
    [
        (("ready", "ready", "not ready"), 2, True),
        (("ready", "ready", "ready"), 2, False),
        (("ready", "ready", "not ready"), 1, False),
        (("ready", "deleted", "not ready"), 1, False),
    ],
)
def test_an_update_waits_for_no_node_while_a_majority_is_ready(states, ready, is_lasting):
    found = [placement.BrokerPlacement("broker", "node", "zone", state) for state in states]
    assert placement.lacks_only_nodes(found, ready, 3) is is_lasting
