"""A namespace that exists is never created or deleted, and its brokers are guarded as any others."""

import shutil

import pytest
import yaml
from typer.testing import CliRunner

from tests.support.deployer_role import is_request_allowed
from tests.support.paths import DEV_FILE
from tests.support.projects import ignore_progress
from tests.unit.components.guards.deployed import ReadyServer, Stack
from tests.unit.components.guards.updates import Update, deploy
from warren.cli.app import app
from warren.components.guards import RefusedError
from warren.deploy.engines.embedded.clusters import OtherClusterError

NAMESPACE = "/api/v1/namespaces/rabbitmq"
EXISTING = {"regions.east.existing_namespace": True}

CLUSTER = """
import pulumi_kubernetes as kubernetes
on_east = pulumi.ResourceOptions(provider=kubernetes.Provider("east", context="east"))
mq.RabbitMQCluster("east", allowed_sources=["10.0.0.0/8"], opts=on_east, {})
"""
OWN, GIVEN = CLUSTER.format(""), CLUSTER.format("existing_namespace=True")

WITH_PULL_SECRET = """
import pulumi_kubernetes as kubernetes
on_east = pulumi.ResourceOptions(provider=kubernetes.Provider("east", context="east"))
namespace = kubernetes.core.v1.Namespace("messaging", metadata={"name": "messaging"}, opts=on_east)
secret = kubernetes.core.v1.Secret(
    "pull", metadata={"name": "corp-pull", "namespace": namespace.metadata.name},
    type="kubernetes.io/dockerconfigjson", string_data={".dockerconfigjson": "{}"}, opts=on_east,
)
mq.RabbitMQCluster(
    "east", namespace="messaging", image_pull_secrets=["corp-pull"], allowed_sources=["10.0.0.0/8"],
    existing_namespace=True, opts=on_east.merge(pulumi.ResourceOptions(depends_on=[secret])),
)
"""

WITH_STANDBY = """
import pulumi_kubernetes as kubernetes
common = dict(allowed_sources=["10.0.0.0/8"], egress=["10.0.0.0/8"], existing_namespace=True)
common["failover"] = mq.Failover(primary="east", standby=["west"], epoch=1)
on = lambda name: pulumi.ResourceOptions(provider=kubernetes.Provider(name, context=name))
east = mq.RabbitMQCluster("east", opts=on("east"), **common)
mq.RabbitMQCluster("west", authority=east.authority, opts=on("west"), **common)
"""

ESTATE = """
mq.Estate(
    "estate", domain="mq.example.com", dr={"primary": "east"},
    broker={"service": {"allowed_sources": ["10.0.0.0/8"]}},
    regions={"east": {"cloud": "existing", "context": "east", "existing_namespace": True}},
)
"""


def list_namespaces(update):
    return [item for item in update.registered.values() if item.type.endswith(":Namespace")]


def test_a_program_can_create_the_namespace_and_its_pull_secret_first():
    update = deploy(WITH_PULL_SECRET)
    assert [item.name for item in list_namespaces(update)] == ["messaging"]
    order = [
        item.name for item in update.registered.values() if item.type.startswith("kubernetes:")
    ]
    assert order[:2] == ["messaging", "pull"]


@pytest.mark.parametrize("program", [WITH_STANDBY, ESTATE], ids=["failover", "estate"])
def test_no_component_creates_an_existing_namespace(program):
    assert list_namespaces(deploy(program)) == []


@pytest.mark.parametrize("programs", [(OWN, GIVEN), (OWN, GIVEN, GIVEN)], ids=["first", "later"])
def test_pulumi_retains_the_namespace_of_a_stack_that_gets_the_key(programs):
    (before,), (after,) = list_namespaces(deploy(OWN)), list_namespaces(deploy(*programs))
    assert (after.urn, after.provider) == (before.urn, before.provider)
    assert (after.retain_on_delete, list(after.ignore_changes)) == (True, ["*"])
    assert deploy(*programs).warnings == deploy(OWN).warnings


def test_the_key_changes_no_pod_of_a_running_stack():
    before, after = deploy(OWN).list_inputs(), deploy(OWN, GIVEN).list_inputs()
    changed = {urn.split("::")[2].rpartition(":")[2] for urn in before if before[urn] != after[urn]}
    assert changed == {"NetworkPolicy"}


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        ('namespace="other"', "StatefulSet would be replaced"),
        ('cluster_domain="corp.example"', "would end in corp.example, not cluster.local"),
    ],
)
def test_brokers_in_an_existing_namespace_keep_their_names(arguments, reason):
    with pytest.raises(RefusedError, match=f"(?s){reason}.*region/east"):
        Update(deploy(GIVEN).outputs).run(CLUSTER.format(f"existing_namespace=True, {arguments}"))


class TenantServer(ReadyServer):
    """Allows only what the documented Role does, while `is_restricted`."""

    is_restricted = False

    def handle(self, method, path, body):
        if self.is_restricted and not is_request_allowed(method, path, "rabbitmq"):
            self.refused.append(f"{method} {path}")
            return 403, {"reason": "Forbidden", "message": path}
        return super().handle(method, path, body)


@pytest.fixture
def stack(tmp_path):
    for name in ("__main__.py", "Pulumi.yaml"):
        shutil.copy(DEV_FILE.with_name(name), tmp_path)
    server = TenantServer()
    server.refused = []
    (tmp_path / "east").write_text(server.kubeconfig())
    config = yaml.safe_load("""
        warren:domain: mq.example.com
        warren:regions: { east: { cloud: existing, context: test, kubeconfig: east } }
        warren:broker: { service: { allowed_sources: [10.0.0.0/8] } }
        warren:dr: { primary: east }
    """)
    yield Stack(tmp_path, config, {"east": server})
    server.close()


def test_the_embedded_engine_needs_only_the_role_and_knows_its_cluster(stack):
    server = stack.servers["east"]
    server.objects[NAMESPACE], server.is_restricted = {"metadata": {"uid": "first"}}, True
    stack.engine(EXISTING).up(ignore_progress)
    server.objects[NAMESPACE]["metadata"]["uid"] = "second"
    with pytest.raises(OtherClusterError):
        stack.engine(EXISTING).down(ignore_progress)
    server.objects[NAMESPACE]["metadata"]["uid"] = "first"
    stack.engine(EXISTING).down(ignore_progress)
    assert (list(server.objects), server.refused) == ([NAMESPACE], [])


def test_the_embedded_engine_leaves_the_namespace_of_a_stack_that_gets_the_key(stack):
    server = stack.servers["east"]
    stack.engine({}).up(ignore_progress)
    server.is_restricted = True
    assert stack.engine(EXISTING).preview(ignore_progress).counts["delete"] == 0
    stack.engine(EXISTING).up(ignore_progress)
    down = ["down", "--yes", "--engine", "embedded", "--cwd", str(stack.directory)]
    assert "so do the volumes" in CliRunner().invoke(app, down).output
    assert list(server.objects) == [NAMESPACE]
