"""What the agents are told, and how they stand beside the brokers."""

import json
import re

import pytest

from tests.support.cloud_regions import region, values
from tests.support.recorder import record, secret_content
from warren.components.program import build
from warren.components.roles.agent import build_agent_configuration
from warren.components.roles.agent.configuration import FenceConfiguration
from warren.components.settings import parse
from warren.components.settings.models.topology.topology import Topology
from warren.components.shared.kubernetes import pack_erlang_program
from warren.components.shared.link_monitoring import (
    BacklogQueue,
    HeartbeatRoute,
    LinkMonitoring,
    RequiredBinding,
    WatchedLink,
)

SHOP = {"queues": {"work": {}, "old": {"type": "classic"}, "log": {"type": "stream"}}}
BLOG = {"queues": {"posts": {"type": "quorum"}}}
TOPOLOGY = Topology.model_validate({"vhosts": {"shop": SHOP, "blog": BLOG}})
WATCHED = LinkMonitoring(
    "exchanges",
    backlog=(BacklogQueue("east", "shop", "tee"),),
    beats=(HeartbeatRoute("east", "shop", "beat", "", "west", "beats"),),
    feeds=(RequiredBinding("east", "shop", "orders", "tee"),),
)
LINKS = [
    WatchedLink("forth", "federation", "east", "west", WATCHED),
    WatchedLink("other", "federation", "north", "south", LinkMonitoring("exchanges")),
]


@pytest.mark.parametrize(("region", "count"), [("west", 1), ("south", 0)])
def test_agent_config_has_no_backlog_of_other_regions(region, count):
    found = build_agent_configuration(region, TOPOLOGY, LINKS[:1])
    assert [(link["backlog"], link["feeds"]) for link in found["links"]] == [([], [])] * count
    assert len(found["beats"]) == count


def test_agent_config_has_the_keys_that_a_running_agent_of_0_11_requires():
    found = build_agent_configuration("west", TOPOLOGY, LINKS)
    assert (found["copies"], [beat["stream"] for beat in found["beats"]]) == ([], [False])


def test_agent_config_does_not_depend_on_the_primary() -> None:
    """Regions and links come in the order of the roles."""
    links = [*LINKS, WatchedLink("back", "federation", "west", "east", LinkMonitoring("exchanges"))]

    def build_configuration(links, *members):
        fence = FenceConfiguration(members, "closed", (), (), ("shop", "probe"))
        return build_agent_configuration("west", TOPOLOGY, links, None, fence)

    assert build_configuration(links, "east", "west") == build_configuration(
        links[::-1], "west", "east"
    )


@pytest.fixture(scope="module")
def recording():
    topology = {"vhosts": {"shop": {"exchanges": {"orders": {}}, "queues": {"work": {}}}}}
    link = {"from": "east", "to": "west", "vhost": "shop", "exchanges": "orders"}
    regions = {name: region("existing", context=name) for name in ("east", "west")}
    stack = parse(values(regions, topology=topology, links=[{"kind": "federation", **link}]))
    return record(lambda: build(stack))


def test_an_agent_that_can_vote_requests_more_cpu_than_one_that_measures(recording):
    regions = {name: region("existing", context=name) for name in ("east", "west")}
    dr = {"shape": "active-passive", "primary": "east", "standby": ["west"], "replicate": "queues"}
    stack = parse(values(regions, topology={"vhosts": {"shop": {}}}, dr=dr))
    agents = (box(recording), box(record(lambda: build(stack))))
    assert [agent["resources"]["requests"]["cpu"] for agent in agents] == ["20m", "100m"]


def read_configuration(recording, region):
    told = recording.find_one("ConfigMap", f"{region}-warden-orders").inputs["data"]["orders.json"]
    return json.loads(told)


def pod(recording):
    return recording.find_one("StatefulSet", "east").inputs["spec"]["template"]


def box(recording, name="warden"):
    return next(item for item in pod(recording)["spec"]["containers"] if item["name"] == name)


def test_agent_monitors_the_certificates_mounted_in_its_pod(recording):
    always = {"server", "authority", "nodes"}
    for name, more in (("east", set()), ("west", {"link east.west.1"})):
        told = {x["name"]: x["file"] for x in read_configuration(recording, name)["certificates"]}
        assert set(told) == always | more
    mounts = box(recording, "rabbitmq")["volumeMounts"]
    mounted = {item["mountPath"]: item["name"] for item in mounts}
    volumes = pod(recording)["spec"]["volumes"]
    secrets = {item["name"]: item.get("secret", {}).get("secretName") for item in volumes}
    for file in told.values():
        folder, _, key = file.rpartition("/")
        secret = secrets[mounted[folder]].removeprefix("rabbitmq-")
        assert key in secret_content(recording.find_one("Secret", f"west-{secret}")), file


def test_agent_container_never_makes_its_pod_unready(recording):
    found = box(recording)
    assert not {key for key in found if key.lower().endswith("probe")}
    assert found["lifecycle"].keys() == {"preStop"}
    script = found["command"][-1]
    assert "while :; do" in script
    assert re.search(r"trap '.*exit 0' TERM", script), "or the pod ends only when its grace is over"


def test_agent_code_or_config_change_restarts_no_broker(recording):
    """The template names the ConfigMaps and nothing of what is in them."""
    text = json.dumps(pod(recording))
    program = pack_erlang_program("warren_agent")
    assert [name for name in program if name in text] == ["compile.escript"]
    volume = next(item for item in pod(recording)["spec"]["volumes"] if item["name"] == "warden")
    names = [source["configMap"]["name"] for source in volume["projected"]["sources"]]
    assert names == ["rabbitmq-warden", "rabbitmq-warden-orders", "rabbitmq-config"]
    mounts = {item["name"]: item for item in box(recording)["volumeMounts"]}
    assert not any("subPath" in mount for mount in mounts.values())
    assert all(mounts[name]["readOnly"] for name in ("warden", "home", "distribution", "tls"))


@pytest.mark.parametrize("region", ["east", "west"])
def test_agent_config_maps_are_created_before_the_brokers(region, recording):
    program = pack_erlang_program("warren_agent")
    assert recording.find_one("ConfigMap", f"{region}-warden").inputs["data"] == program
    assert sum(map(len, program.values())) < 500_000, "a ConfigMap holds a MiB"
    told = read_configuration(recording, region)
    assert (told["region"], told["queues"]) == (region, [{"vhost": "shop", "queue": "work"}])


def test_agent_port_is_open_only_to_own_pods_and_metrics_namespaces(recording):
    rules = recording.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["ingress"]
    who = [
        rule["from"] for rule in rules if 15681 in [port["port"] for port in rule.get("ports", ())]
    ]
    assert who == [
        [{"podSelector": {"matchLabels": {"app.kubernetes.io/part-of": "warren"}}}],
        [{"namespaceSelector": {"matchLabels": {"warren/metrics": "true"}}}],
    ]
    entry = recording.find_one("Service", "east-amqps").inputs["spec"]
    assert [port["port"] for port in entry["ports"]] == [5671]
