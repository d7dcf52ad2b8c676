"""The embedded engine fails where Pulumi and its Kubernetes provider fail, and replaces what they replace."""

import pytest

from tests.support.projects import run_embedded_up
from warren.errors import WarrenError

MAP = "/api/v1/namespaces/space/configmaps/map"
FORCED = {"pulumi.com/patchForce": "true"}
REPLACING = {"replace_on_changes": ['data["a.b"]']}


def write_program(value, provider=None, annotations=None, name="map", immutable=False, **options):
    return f"""
import pulumi, pulumi_kubernetes as k
provider = k.Provider("p", kubeconfig="kubeconfig", context="test", **{provider or {}})
k.core.v1.ConfigMap(
    "map", metadata=dict(name={name!r}, namespace="space", annotations={annotations}),
    data={{"a.b": {value!r}}}, immutable={immutable},
    opts=pulumi.ResourceOptions(provider=provider, **{options}))
"""


@pytest.fixture
def update(make_project):
    return lambda *arguments, **more: run_embedded_up(
        make_project(write_program(*arguments, **more))
    )


def take_field(server, manager):
    server.written(MAP, data={"a.b": "theirs"}, applied={})
    fields = {"f:data": {"f:a.b": {}}}
    server.objects[MAP]["metadata"]["managedFields"] = [{"manager": manager, "fieldsV1": fields}]


def test_replace_on_changes_replaces_the_object(update, server):
    update("1", delete_before_replace=True, **REPLACING)
    before = server.objects[MAP]["metadata"]["uid"]
    assert update("2", delete_before_replace=True, **REPLACING)["replace"] == 1
    assert server.objects[MAP]["metadata"]["uid"] != before


@pytest.mark.parametrize(
    "options",
    [{}, {"delete_before_replace": True, "retain_on_delete": True}],
    ids=["created first", "retained"],
)
def test_a_replacement_beside_an_object_of_its_name_fails(update, server, options):
    update("1", **REPLACING, **options)
    with pytest.raises(WarrenError, match="already exists"):
        update("2", **REPLACING, **options)
    assert server.objects[MAP]["data"] == {"a.b": "1"}


def test_a_retained_object_outlives_its_renaming(update, server):
    update("1", retain_on_delete=True)
    update("1", name="other", retain_on_delete=True)
    assert MAP in server.objects


def test_a_change_that_the_api_server_refuses_deletes_nothing(update, server):
    update("1", immutable=True)
    for _attempt in range(2):
        with pytest.raises(WarrenError, match="field is immutable"):
            update("2", immutable=True)
    assert server.objects[MAP]["data"] == {"a.b": "1"}


def test_a_change_of_another_managers_field_is_a_conflict(update, server):
    update("1")
    take_field(server, "controller")
    for _attempt in range(2):
        with pytest.raises(WarrenError, match='conflict with "controller"'):
            update("2")


@pytest.mark.parametrize(
    ("manager", "arguments"),
    [
        ("kubectl-edit", {}),
        ("controller", {"annotations": FORCED}),
        ("controller", {"provider": {"enable_patch_force": True}}),
    ],
    ids=["kubectl", "annotation", "provider"],
)
def test_a_field_is_taken_from_kubectl_or_by_force(update, server, manager, arguments):
    update("1", **arguments)
    take_field(server, manager)
    update("2", **arguments)
    assert server.objects[MAP]["data"] == {"a.b": "2"}
