"""The example program of release 0.5.0, which ran the steps of `Region` itself, still works."""

import functools
import json
import runpy
import sys
from pathlib import Path

import pulumi
import pytest
import yaml

from tests.support.recorder import parse_json_document, record, secret_content
from warren.components.settings.models.topology.users import User
from warren.components.topology import Users, UsersArgs
from warren.testing.mocks import PASSWORD

FOLDER = Path(__file__).parents[3] / "releases" / "kept" / "0.5.0" / "own-program"
REGIONS = ["east", "west"]
WORKER = "orders:worker:Worker"


def config() -> dict[str, str]:
    """The stack file's, as Pulumi hands it to a program."""
    written = yaml.safe_load((FOLDER / "Pulumi.dev.yaml").read_text("utf-8"))
    return {
        key: value if isinstance(value, str) else json.dumps(value)
        for key, value in written["config"].items()
        if not key.startswith("pulumi:")
    }


@functools.cache
def record_program(preview):
    return run(config(), preview=preview)


def run(written, secrets=(), *, preview):
    """What the program registers with a stack's config, some keys of which are secret."""
    with pytest.MonkeyPatch.context() as patch:
        # As for a program that Python runs: its own folder comes first.
        patch.syspath_prepend(str(FOLDER))
        patch.delitem(sys.modules, "worker", raising=False)

        def program() -> None:
            pulumi.runtime.set_all_config(written, list(secrets))
            runpy.run_path(str(FOLDER / "__main__.py"))

        try:
            return record(program, preview=preview)
        finally:
            sys.modules.pop("worker", None)


@pytest.fixture(params=[True, False], ids=["preview", "update"])
def recording(request):
    return record_program(request.param)


def ancestors(item, recording):
    """Types of what is above a resource, the stack left out."""
    parent = recording.by_urn().get(item.parent)
    return [parent.type, *ancestors(parent, recording)] if parent else []


def test_both_regions_have_brokers_and_their_topology(recording):
    for type_, above in (
        ("kubernetes:apps/v1:StatefulSet", "warren:broker:Broker"),
        ("kubernetes:batch/v1:Job", "warren:topology:Topology"),
    ):
        found = [
            item
            for item in recording.find(type_)
            if not item.name.endswith(("-rollout", "-image-pull"))
        ]
        assert [item.provider for item in found] == REGIONS
        for item in found:
            assert ancestors(item, recording) == [above, "warren:region:Region"]
    for item in recording.find("StatefulSet"):
        assert item.inputs["spec"]["replicas"] == 3


def test_own_program_registers_no_stack_component(recording):
    assert [item.name for item in recording.find("warren:region:Region")] == REGIONS
    for type_, name in (
        ("warren:certificates:CertificateAuthority", "ca"),
        ("warren:topology:Users", "users"),
        ("warren:links:LinkCertificates", "links"),
    ):
        assert ancestors(recording.find_one(type_, name), recording) == []
    assert not [item.urn for item in recording.resources if "warren:estate:" in item.urn]


def test_the_link_runs_from_east_to_west() -> None:
    east, west = (record_program(False).definitions(region) for region in REGIONS)
    upstreams = [x for x in west["parameters"] if x["component"] == "federation-upstream"]
    assert [(item["vhost"], item["name"]) for item in upstreams] == [("orders", "east")]
    entry = record_program(False).find_one("Service", "east-amqps")
    assert entry.inputs["spec"]["type"] == "LoadBalancer"
    uri = upstreams[0]["value"]["uri"]
    assert uri.startswith("amqps://198.18.")
    assert "server_name_indication=east.mq.example.com" in uri
    patterns = {item["name"]: item["pattern"] for item in west["policies"]}
    assert patterns["warren.federation.placed"] == "^(placed)$"
    assert not [x for x in east["parameters"] if x["component"] == "federation-upstream"]
    passwords = [{x["name"]: x["password_hash"] for x in side["users"]} for side in (east, west)]
    assert [users.get("link:east.west:1") for users in passwords] == ["", None]


def test_linked_regions_are_allowed_and_have_a_link_certificate(recording):
    for region, peer in (("east", "192.0.2.20/32"), ("west", "192.0.2.10/32")):
        service = recording.find_one("Service", f"{region}-amqps")
        assert service.inputs["spec"]["loadBalancerSourceRanges"] == ["10.0.0.0/8", peer]
    signed = {item.name for item in recording.find("LocallySignedCert")}
    assert "links-east.west-1" in signed


def test_programs_own_resources_are_children_of_its_worker(recording):
    assert [item.name for item in recording.find(WORKER)] == REGIONS
    own = [item for item in recording.custom() if ancestors(item, recording)[:1] == [WORKER]]
    kinds = ("ConfigMap", "Deployment", "Namespace", "Secret")
    found = sorted((item.type.rpartition(":")[2], item.provider) for item in own)
    assert found == [(kind, region) for kind in kinds for region in REGIONS]
    for item in own:
        namespace = item.inputs["metadata"].get("namespace", item.inputs["metadata"]["name"])
        assert namespace == "orders"
    workers = recording.find("Deployment")
    assert [item.inputs["spec"]["replicas"] for item in workers] == [2, 0]
    (container,) = workers[0].inputs["spec"]["template"]["spec"]["containers"]
    assert container["image"] == config()["orders:image"]


def test_worker_namespace_may_reach_the_brokers(recording):
    for region in REGIONS:
        namespace = recording.find_one("Namespace", f"{region}-orders")
        policy = recording.find_one("NetworkPolicy", f"{region}-brokers").inputs["spec"]
        labels = namespace.inputs["metadata"]["labels"]
        peers = [peer for rule in policy["ingress"] for peer in rule["from"]]
        assert {"namespaceSelector": {"matchLabels": labels}} in peers


@pytest.mark.parametrize("region", REGIONS)
def test_the_worker_gets_its_users_credentials_and_waits_for_its_queue(region: str) -> None:
    recording = record_program(False)
    secret = recording.find_one("Secret", f"{region}-rabbitmq")
    theirs = recording.find_one("Secret", f"{region}-user-worker").inputs
    data = secret.inputs["stringData"]
    assert (secret.inputs["type"], data) == (theirs["type"], theirs["stringData"])
    assert "stringData" in secret.secrets
    assert (data["password"], data["virtual-host"]) == (f"{PASSWORD}users-worker", "orders")
    told = parse_json_document(data["client.json"])
    assert (told["host"], list(told["regions"])) == ("orders.mq.example.com", REGIONS)
    worker = recording.find_one("Deployment", f"{region}-worker")
    volumes = worker.inputs["spec"]["template"]["spec"]["volumes"]
    mounted = [item["secret"]["secretName"] for item in volumes if "secret" in item]
    assert secret.inputs["metadata"]["name"] in mounted
    assert recording.find_one("Job", f"{region}-topology").urn in worker.depends_on
    queues = recording.definitions(region)["queues"]
    assert ("orders", "placed.work") in [(item["vhost"], item["name"]) for item in queues]


def test_own_program_accepts_mesh_and_secret_settings() -> None:
    """A mesh, and secrets that the stack keeps beside the settings."""
    written = config()
    topology = json.loads(written["warren:topology"])
    topology["users"]["worker"]["password"] = "given"
    receiver = {"name": "oncall", "kind": "pagerduty"}
    secrets = {"warren:password-worker": "one of old", "warren:receiver-oncall": "a routing key"}
    found = run(
        {
            **written,
            **secrets,
            "warren:topology": json.dumps(topology),
            "warren:mesh": json.dumps({"istio": {}}),
            "warren:monitoring": json.dumps({"kind": "operator", "receivers": [receiver]}),
        },
        list(secrets),
        preview=False,
    )
    assert found.find("DestinationRule")
    user = found.find_one("Secret", "east-user-worker")
    assert user.inputs["stringData"]["password"] == "one of old"
    receivers = found.find_one("Secret", "east-receivers")
    assert secret_content(receivers) == {"oncall": "a routing key"}


def test_missing_given_password_names_the_user() -> None:
    declared = {"legacy": User(role="producer", password="given")}
    with pytest.raises(ValueError, match=r"topology\.users\.legacy\.password: is 'given'"):
        Users("users", UsersArgs(declared, ["east"]))
