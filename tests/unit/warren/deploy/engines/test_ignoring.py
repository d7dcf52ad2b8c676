"""What a program leaves to others of an object: an `up` neither changes it nor takes it away."""

import pytest

from tests.support.api_server import ApiServer
from tests.support.projects import run_embedded_up
from warren.deploy.engines.embedded.ignore_changes import fill_ignored_fields
from warren.errors import WarrenError

SET = "/apis/apps/v1/namespaces/space/statefulsets/brokers"
PROGRAM = """
import pulumi, pulumi_kubernetes as k
from pulumi_kubernetes import apps
config = pulumi.Config("small")
provider = k.Provider("p", kubeconfig="kubeconfig", context="test")
apps.v1.StatefulSet("brokers", metadata={"name": "brokers", "namespace": "space"},
    spec={"replicas": 3, "serviceName": config.get("service") or "a",
          "minReadySeconds": config.get_int("wait") or 1, "selector": {"matchLabels": {"a": "b"}},
          "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": []}}},
    opts=pulumi.ResourceOptions(provider=provider, ignore_changes=["spec.replicas"]))
"""


class Rolled(ApiServer):
    """Its StatefulSets are ready at once."""

    def status(self, body):
        if body["kind"] != "StatefulSet":
            return super().status(body)
        wanted = (body.get("spec") or {}).get("replicas", 3)
        return {"readyReplicas": wanted, "updatedReplicas": wanted}


@pytest.fixture
def server():
    running = Rolled()
    yield running
    running.close()


def scaled(replicas, manager="kube-controller-manager"):
    fields = [
        {"manager": manager, "fieldsV1": {"f:spec": {"f:replicas": {}}}},
        {"manager": "warren", "fieldsV1": {"f:spec": {"f:serviceName": {}}}},
    ]
    return {"metadata": {"managedFields": fields}, "spec": {"replicas": replicas}}


BODY = {"spec": {"replicas": 3, "serviceName": "a"}}
IGNORED = ["spec.replicas"]


def test_ignored_field_of_another_manager_is_omitted() -> None:
    assert fill_ignored_fields(BODY, scaled(5), IGNORED) == {"spec": {"serviceName": "a"}}
    assert fill_ignored_fields(BODY, scaled(5), []) == BODY
    assert BODY["spec"]["replicas"] == 3


def test_ignored_field_that_is_shared_or_nobodys_gets_its_live_value() -> None:
    shared = scaled(5)
    shared["metadata"]["managedFields"][1]["fieldsV1"]["f:spec"]["f:replicas"] = {}
    for live in (shared, {"metadata": {}, "spec": {"replicas": 5}}):
        assert fill_ignored_fields(BODY, live, IGNORED)["spec"]["replicas"] == 5
    assert fill_ignored_fields(BODY, {"metadata": {}, "spec": {}}, IGNORED) == BODY


@pytest.mark.parametrize(
    ("change", "replicas"), [({"wait": 2}, None), ({"service": "b"}, 3)], ids=["update", "replace"]
)
def test_only_a_replacement_sets_the_autoscaled_replicas(make_project, server, change, replicas):
    run_embedded_up(make_project(PROGRAM))
    live = server.objects[SET]
    assert live["spec"]["replicas"] == 3
    live["spec"]["replicas"] = 5
    live["metadata"]["managedFields"] = scaled(5)["metadata"]["managedFields"]
    run_embedded_up(make_project(PROGRAM, **change))
    applied = server.objects[SET]["applied"]["spec"]
    assert applied["minReadySeconds"] == change.get("wait", 1)
    assert applied.get("replicas") == replicas


def test_up_keeps_an_ignored_field_that_it_manages(make_project, server):
    run_embedded_up(make_project(PROGRAM))
    server.objects[SET]["spec"]["replicas"] = 5
    run_embedded_up(make_project(PROGRAM, wait=2))
    assert server.objects[SET]["applied"]["spec"]["replicas"] == 5


HELD = """
import pulumi, pulumi_kubernetes as k
from pulumi_kubernetes import batch, core
config = pulumi.Config("small")
provider = k.Provider("p", kubeconfig="kubeconfig", context="test")
def hold(*paths):
    ignored = list(paths) if config.get("held") else None
    return pulumi.ResourceOptions(provider=provider, ignore_changes=ignored)
labels, roles = {"team": config.get("team") or "a"}, {"primary": config.get("primary") or "east"}
core.v1.ConfigMap("zone", metadata={"name": "zone", "namespace": "space", "labels": labels},
    data=roles, opts=hold(config.get("held")))
batch.v1.Job("apply", metadata={"name": "apply", "namespace": "space"},
    spec={"template": {"metadata": {"labels": labels, "annotations": roles}, "spec": {"containers": []}}},
    opts=hold("spec.template.spec", "spec.template.metadata.labels"))
"""
ZONE = "/api/v1/namespaces/space/configmaps/zone"
JOB = "/apis/batch/v1/namespaces/space/jobs/apply"


def test_held_metadata_fails_as_with_the_provider(make_project):
    run_embedded_up(make_project(HELD))
    with pytest.raises(WarrenError, match="managedFields must be nil"):
        run_embedded_up(make_project(HELD, held="metadata", primary="west"))


def test_an_update_keeps_held_paths_and_a_replacement_takes_the_programs(make_project, server):
    run_embedded_up(make_project(HELD))
    server.objects[JOB]["spec"]["template"]["metadata"]["labels"]["controller-uid"] = "1"
    run_embedded_up(make_project(HELD, held="metadata.labels", team="b", primary="west"))
    zone, job = server.objects[ZONE]["applied"], server.objects[JOB]["applied"]
    assert zone["metadata"] == {"name": "zone", "namespace": "space", "labels": {"team": "a"}}
    assert zone["data"] == {"primary": "west"}
    assert job["spec"]["template"]["metadata"] == {
        "labels": {"team": "b"},
        "annotations": {"primary": "west"},
    }


def test_held_change_is_applied_by_the_next_update(make_project, server):
    run_embedded_up(make_project(HELD))
    run_embedded_up(make_project(HELD, held="metadata.labels", team="b", primary="west"))
    run_embedded_up(make_project(HELD, team="b", primary="west"))
    assert server.objects[ZONE]["metadata"]["labels"] == {"team": "b"}
