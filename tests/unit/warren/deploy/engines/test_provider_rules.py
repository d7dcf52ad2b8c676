"""The embedded engine fails where Pulumi and its Kubernetes provider fail, and replaces what they replace."""

import pytest

from tests.support.projects import run_embedded_up
from warren.errors import WarrenError

MAP = "/api/v1/namespaces/space/configmaps/map"
FORCED = {"pulumi.com/patchForce": "true"}
REPLACING = {"replace_on_changes": ['data["a.b"]']}
DENIED = 403, {"reason": "Forbidden", "message": "no right"}
STORAGE_CLASS = """
import pulumi, pulumi_kubernetes as k
provider = k.Provider("p", kubeconfig="kubeconfig", context="test")
k.storage.v1.StorageClass(
    "fast", metadata=dict(name="fast"), provisioner="disks",
    reclaim_policy=pulumi.Config("small").require("policy"), opts=pulumi.ResourceOptions(provider=provider))
"""


def write_program(value, provider=None, annotations=None, name="map", immutable=False, **options):
    return f"""
import pulumi, pulumi_kubernetes as k
provider = k.Provider(
    "p", kubeconfig="kubeconfig", context="test", enable_config_map_mutable=True, **{provider or {}})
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


def take_field(server, manager, **more):
    server.written(MAP, data={"a.b": "theirs"}, applied={})
    fields = {"f:data": {"f:a.b": {}}}
    server.objects[MAP]["metadata"]["managedFields"] = [
        {"manager": manager, "fieldsV1": fields, **more}
    ]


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


def test_an_immutable_config_map_is_replaced(update):
    update("1", immutable=True)
    assert update("2", immutable=True)["replace"] == 1


def test_an_immutable_field_that_the_provider_does_not_list_fails(make_project, server):
    run_embedded_up(make_project(STORAGE_CLASS, policy="Retain"))
    for _attempt in range(2):
        with pytest.raises(WarrenError, match="reclaimPolicy are forbidden"):
            run_embedded_up(make_project(STORAGE_CLASS, policy="Delete"))
    assert [one["reclaimPolicy"] for one in server.objects.values()] == ["Retain"]


@pytest.mark.parametrize(("value", "operation"), [("2", "replace"), ("1", "same")])
def test_a_replacement_that_never_began_can_be_repeated_or_undone(update, server, value, operation):
    options = {"delete_before_replace": True, **REPLACING}
    update("1", **options)
    handle = server.handle
    server.handle = lambda method, *more: DENIED if method == "DELETE" else handle(method, *more)
    with pytest.raises(WarrenError, match="no right"):
        update("2", **options)
    server.handle = handle
    assert update(value, **options).keys() == {"same", operation}


@pytest.mark.parametrize(
    ("manager", "more"), [("controller", {}), ("kubectl", {"subresource": "scale"})]
)
def test_a_change_of_another_managers_field_conflicts_until_it_is_undone(
    update, server, manager, more
):
    update("1")
    take_field(server, manager, **more)
    for _attempt in range(2):
        with pytest.raises(WarrenError, match=f'conflict with "{manager}"'):
            update("2")
    update("1")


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
