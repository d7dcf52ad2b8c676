"""A user who has only the Role of docs/clusters.md, in namespaces and clusters that somebody else runs."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.lab.waiting import poll_until
from tests.pulumi.conftest import REGIONS, needs_pulumi, needs_root
from tests.pulumi.small_team import UP, SmallTeam
from tests.pulumi.team import STACK
from tests.support.comparisons import lay
from tests.support.deployer_role import read_role
from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef, make_reference
from warren.lab.api import Lab
from warren.lab.identity import DOMAIN_VARIABLE
from warren.project.project import read_project
from warren.project.settings import validate_settings

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

DOMAIN = "k8s.corp.example"
QUOTA = {
    "requests.cpu": "4",
    "requests.memory": "16Gi",
    "limits.cpu": "40",
    "limits.memory": "32Gi",
}
COUNT = 20
WARREN = f".venv/bin/warren {{}} --stack {STACK}".format


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lab]:
    lab = Lab(tmp_path_factory.mktemp("platform"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(DOMAIN_VARIABLE, DOMAIN)
        try:
            lab.up(REGIONS)
            yield lab
        finally:
            lab.down()


def connect_as_administrator(lab: Lab, region: str) -> Cluster:
    return Cluster(str(lab.kubeconfig), f"lab-{region}", lab.directory)


def create_object(cluster: Cluster, namespace: str, body: dict[str, Any]) -> dict[str, Any]:
    return cluster.apply(make_reference(body, namespace), body)


def build_object(kind: str, name: str, **fields: Any) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}


def create_namespace_with_quota(cluster: Cluster, namespace: str) -> None:
    create_object(cluster, "", build_object("Namespace", namespace))
    create_object(cluster, namespace, build_object("ResourceQuota", "team", spec={"hard": QUOTA}))
    quota = ObjectRef("v1", "ResourceQuota", namespace, "team").path()
    poll_until(lambda: cluster.request("GET", quota).get("status", {}).get("used"))


def grant_role(cluster: Cluster, namespace: str) -> str:
    """Returns the token of a new user who has only the Role."""
    role = create_object(cluster, namespace, read_role())
    create_object(cluster, namespace, build_object("ServiceAccount", "team"))
    binding = build_object(
        "RoleBinding",
        "team",
        apiVersion=role["apiVersion"],
        roleRef={"kind": "Role", "name": role["metadata"]["name"]},
        subjects=[{"kind": "ServiceAccount", "name": "team", "namespace": namespace}],
    )
    create_object(cluster, namespace, binding)
    path = f"{ObjectRef('v1', 'ServiceAccount', namespace, 'team').path()}/token"
    answer = cluster.request("POST", path, {"spec": {"expirationSeconds": 24 * 60 * 60}})
    return answer["status"]["token"]


def write_tenant_kubeconfig(lab: Lab, namespace: str, regions: list[str], file: Path) -> None:
    config = yaml.safe_load(lab.kubeconfig.read_text())
    users = {item["name"]: item["context"]["user"] for item in config["contexts"]}
    for item in config["contexts"]:
        item["context"]["namespace"] = namespace
    config["users"] = [
        {
            "name": users[f"lab-{region}"],
            "user": {"token": grant_role(connect_as_administrator(lab, region), namespace)},
        }
        for region in regions
    ]
    file.write_text(yaml.safe_dump(config))
    for region in regions:
        with pytest.raises(ApiError, match="forbidden"):
            Cluster(str(file), f"lab-{region}", file.parent).request("GET", "/api/v1/nodes")


def change_stack_file(team: SmallTeam, changes: dict[str, Any]) -> None:
    content = yaml.safe_load(team.file.read_text())
    lay({f"warren:{key}": value for key, value in changes.items()}, content["config"])
    team.file.write_text(yaml.safe_dump(content))


def read_uid(cluster: Cluster, kind: str, namespace: str, name: str) -> str:
    """Returns the UID of an object that exists, and is not being deleted."""
    metadata = cluster.request("GET", ObjectRef("v1", kind, namespace, name).path())["metadata"]
    assert "deletionTimestamp" not in metadata
    return metadata["uid"]


def test_a_running_stack_that_gets_the_key_keeps_its_namespace_and_its_broker(
    lab: Lab, tmp_path: Path
) -> None:
    team, kubeconfig = SmallTeam(tmp_path, lab), tmp_path / "kubeconfig"
    cluster, namespace = connect_as_administrator(lab, "west"), "handed-over"
    kubeconfig.write_text(lab.kubeconfig.read_text())
    change_stack_file(
        team,
        {
            "namespace": namespace,
            "naming": None,
            "broker": {"cluster_domain": DOMAIN},
            "regions": {"east": None, "west": {"kubeconfig": str(kubeconfig)}},
            "dr": {"primary": "west", "standby": None, "shape": None, "replicate": None},
        },
    )
    team.run(f"pulumi stack init {STACK} && {UP}")
    uids = (
        read_uid(cluster, "Namespace", "", namespace),
        read_uid(cluster, "Pod", namespace, "rabbitmq-0"),
    )

    write_tenant_kubeconfig(lab, namespace, ["west"], kubeconfig)
    change_stack_file(team, {"regions": {"west": {"existing_namespace": True}}})
    team.run("pulumi up --yes")
    team.run("pulumi preview --refresh")
    assert read_uid(cluster, "Pod", namespace, "rabbitmq-0") == uids[1]

    team.run(WARREN("down --yes"))
    assert team.list_resources() == set()
    assert read_uid(cluster, "Namespace", "", namespace) == uids[0]


def test_the_role_suffices_to_deploy_under_a_quota_and_to_fail_over(
    lab: Lab, tmp_path: Path
) -> None:
    team, kubeconfig, namespace = SmallTeam(tmp_path, lab), tmp_path / "kubeconfig", "messaging"
    for region in REGIONS:
        create_namespace_with_quota(connect_as_administrator(lab, region), namespace)
    write_tenant_kubeconfig(lab, namespace, list(REGIONS), kubeconfig)
    options = f"--region east=lab-east --kubeconfig {kubeconfig} --allow 10.0.0.0/8"
    team.run(f".venv/bin/warren init --stack-file {options} --cwd {tmp_path / 'new'}")
    new = validate_settings(read_project(tmp_path / "new", "dev"))
    assert new is not None
    east = new.regions["east"]
    assert (new.namespace, east.has_existing_namespace()) == (namespace, True)
    assert (east.broker.cluster_domain, east.broker.pods.cpu_limit) == (DOMAIN, "1")

    given = {"kubeconfig": str(kubeconfig), "existing_namespace": True}
    limits = {"resources": {"cpu_limit": "2"}, "pods": {"cpu_limit": "1"}}
    change_stack_file(
        team,
        {
            "namespace": namespace,
            "naming": {"replicas": 1},
            "broker": {"cluster_domain": DOMAIN, **limits},
            "regions": dict.fromkeys(REGIONS, given),
        },
    )
    team.run(f"pulumi stack init {STACK} && {UP}")
    team.read_outputs()
    poll_until(lambda: team.status_now()["verdict"] == "healthy", team.status_now)
    assert "cannot be listed" not in team.run(f"{WARREN('health')} || test $? = 1")

    team.publish_to("east", COUNT)
    poll_until(lambda: team.status_now()["failover"]["west"]["replica"]["messages"] == COUNT)
    lab.cut("east")
    team.run(WARREN("failover --to west --lost east --yes"))
    team.consume("west", {f"east-{number}" for number in range(COUNT)})
    assert team.takes("west")
