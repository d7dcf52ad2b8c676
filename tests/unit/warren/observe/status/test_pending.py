"""`status` names why a broker has no node, volume or image."""

import re
from types import SimpleNamespace

from warren.components.shared.kubernetes import read_erlang_modules
from warren.observe.status import pending, separation

_NO_NODE = "1 node(s) didn't match pod anti-affinity rules"


def make_cluster(*events):
    condition = {
        "type": "PodScheduled",
        "status": "False",
        "reason": "Unschedulable",
        "message": f"{_NO_NODE}. preemption: no victims.",
    }
    lists = {
        "pods": [{"metadata": {"name": "rabbitmq-1"}, "status": {"conditions": [condition]}}],
        "persistentvolumeclaims": [
            {"metadata": {"name": name, "uid": name}, "status": {"phase": "Pending"}}
            for name in ("data-rabbitmq-1", "data-rabbitmq-2")
        ],
        "events": events,
    }
    return SimpleNamespace(
        request=lambda _, path: {"items": lists[path.partition("?")[0].rpartition("/")[2]]}
    )


def test_a_broker_without_a_node_has_the_schedulers_reason_and_the_argument():
    (text,) = pending.describe_pending_brokers(make_cluster(), "rabbitmq")
    assert text.startswith(f"rabbitmq-1 fits no node: {_NO_NODE}; add a node, lower `replicas`")


def test_a_missing_class_is_named():
    cluster = make_cluster({"reason": "ProvisioningFailed", "message": '"fast" not found'})
    (text,) = pending.describe_pending_brokers(cluster, "rabbitmq")
    assert '"fast" not found; check `storage_class`' in text


def test_an_image_that_cannot_be_pulled_is_named_and_one_that_is_on_its_way_is_not():
    def describe(**waiting):
        container = {"image": "rabbitmq:4.3.66", "state": {"waiting": waiting}}
        pods = {"items": [{"status": {"containerStatuses": [container]}}]}
        cluster = SimpleNamespace(request=lambda *_: pods)
        return list(pending.describe_failed_pulls(cluster, "rabbitmq"))

    (text,) = describe(reason="ErrImagePull", message="not found")
    assert "rabbitmq:4.3.66 (not found); correct `image`" in text
    assert describe(reason="ContainerCreating") == []


def test_the_only_broker_that_ever_ran_is_not_to_be_forgotten():
    region = SimpleNamespace(nodes_ready=1, nodes_wanted=3)
    started = pending.count_brokers_with_volumes(make_cluster(), "rabbitmq", region)
    management = {"/api/nodes?columns=name": [{"name": "rabbit@rabbitmq-0.nodes"}]}
    assert separation.is_separated(management, ["rabbitmq-0"], 3)
    assert not separation.is_separated(management, ["rabbitmq-0"], started)


def test_the_remedies_are_those_of_the_job():
    source = read_erlang_modules("warren_rollout")["warren_rollout_causes.erl"]
    assert pending.REMEDIES.items() <= set(re.findall(r'\{"(.+)", "(.+)"\}', source))
