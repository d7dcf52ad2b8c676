"""What a region has less of than it declares."""

from types import SimpleNamespace

import pytest

from warren.observe.status import capacity


def make_cluster(**lists):
    def request(_method, path):
        return {"items": lists[path.partition("?")[0].rpartition("/")[2]]}

    return SimpleNamespace(request=request, context="east", kubeconfig_file=None)


def make_claim(number, size):
    return {
        "metadata": {"name": f"data-rabbitmq-{number}"},
        "spec": {"volumeName": "pvc-1"},
        "status": {"capacity": {"storage": size}},
    }


@pytest.mark.parametrize(
    ("members", "brokers", "arguments", "wanted"),
    [
        (1, 3, {}, 3),
        (4, 5, {}, 5),
        (3, 5, {}, None),
        (0, 3, {}, None),
        (1, 3, {"x-quorum-initial-group-size": 1}, None),
        (3, 3, {"x-quorum-initial-group-size": 5}, None),
    ],
)
def test_a_queue_is_short_only_of_members_that_it_could_have(members, brokers, arguments, wanted):
    queue = {"vhost": "shop", "name": "work", "members": ["node"] * members, "arguments": arguments}
    assert list(capacity.list_short_queues([queue], brokers)) == (
        [f"shop/work has {members} of {wanted} members"] if wanted else []
    )


def test_only_a_small_volume_of_a_declared_broker_is_named():
    cluster = make_cluster(
        persistentvolumeclaims=[make_claim(0, "2048Mi"), make_claim(1, "1Gi"), make_claim(3, "1Gi")]
    )
    brokers = {
        "metadata": {"annotations": {"warren.dev/storage": "2Gi, class fast"}},
        "spec": {"replicas": 3},
    }
    (text,) = capacity.describe_small_volumes(cluster, "rabbitmq", brokers)
    assert "declared 2Gi: data-rabbitmq-1 has 1Gi." in text


@pytest.mark.parametrize("volume", ["pvc-1", "tls"])
def test_forget_is_advised_for_the_data_volume_alone(volume):
    cluster = make_cluster(
        pods=[{"metadata": {"name": "rabbitmq-0"}, "status": {}}],
        persistentvolumeclaims=[make_claim(0, "1Gi")],
        events=[{"reason": "FailedMount", "message": f'failed for volume "{volume}"'}],
    )
    said = " ".join(capacity.describe_failed_mounts("east", cluster, "rabbitmq"))
    assert ("warren forget --region east rabbitmq-0" in said) == (volume == "pvc-1")


def test_a_prometheus_that_is_down_is_named():
    cluster = make_cluster(pods=[{"metadata": {"name": "warren-prometheus-0"}, "status": {}}])
    (text,) = capacity.describe_stopped_monitoring(cluster, "rabbitmq")
    assert "its Prometheus is not ready" in text
