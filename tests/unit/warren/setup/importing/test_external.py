"""Shovels and upstreams come over with the clusters that they name, and their passwords as secrets."""

import base64
import json

import yaml

from tests.unit.warren.setup.importing.command import imported, run, told
from tests.unit.warren.setup.importing.conversion import parameter
from warren.components.settings.models.topology.deployed_policies import effective_policy

URI = "amqps://shop:hunter%2F2@partner.example/theirs"


def test_shovels_and_upstreams_of_definitions_become_external_clusters(tmp_path):
    out = {"src-uri": "amqp://", "src-queue": "out", "dest-uri": URI, "ack-mode": "no-ack"}
    everyone = {"federation-upstream-set": "all", "ha-mode": "all"}
    document = {
        "queues": [{"vhost": "/", "name": name} for name in ("out", "files")],
        "policies": [{"vhost": "/", "name": "p", "pattern": "files", "definition": everyone}],
        "parameters": [
            parameter("shovel", "out", out),
            parameter("shovel", "once", {**out, "src-delete-after": "queue-length"}),
            parameter("federation-upstream", "one", {"uri": URI, "expires": 3600000}),
            parameter("federation-upstream", "two", {"uri": [URI.replace("shop", "other")]}),
        ],
    }
    (tmp_path / "old.json").write_text(json.dumps(document))
    settings, answer = imported(tmp_path, tmp_path / "old.json")
    vhost = settings.topology.vhosts["/"]
    users = {name: cluster.user for name, cluster in settings.external.items()}
    assert users == {"partner-example": "shop", "partner-example-2": "other"}
    assert (vhost.shovels["out"].source.queue, vhost.shovels["out"].destination.vhost) == (
        "out",
        "theirs",
    )
    assert effective_policy(vhost, "files")["federation-upstream-pattern"] == "^(one|two)$"
    assert "ack-mode" in told(answer, "changed")["topology.vhosts./.shovels.out"]
    assert list(told(answer, "left out")) == ["shovel 'once' in vhost '/'"]
    assert "hunter" not in json.dumps(answer)
    assert (
        "WARREN_EXTERNAL_PARTNER_EXAMPLE=hunter/2"
        in (tmp_path / ".warren/dev/imported.env").read_text()
    )


def test_operator_objects_resolve_their_secrets(tmp_path):
    till, secret = {"userReference": {"name": "it"}}, {"name": "it"}
    specs = {
        "Federation": {"uriSecret": secret, "maxHops": 2},
        "User": {"importCredentialsSecret": secret, "userLimits": {"connections": 7}},
        "Permission": {**till, "permissions": {"write": "^amq"}},
        "TopicPermission": {**till, "permissions": {"exchange": "amq.topic", "write": "^till"}},
    }
    objects = [
        {"apiVersion": "rabbitmq.com/v1beta1", "kind": kind, "spec": x} for kind, x in specs.items()
    ]
    data = {"uri": base64.b64encode(URI.encode()).decode()}
    login = {"username": "till", "password": "hunter"}
    objects.append({"apiVersion": "v1", "kind": "Secret", "data": data, "stringData": login})
    (tmp_path / "old.yaml").write_text(
        yaml.safe_dump_all({**x, "metadata": secret} for x in objects)
    )
    settings, answer = imported(tmp_path, tmp_path / "old.yaml")
    user = settings.topology.users["till"]
    assert (user.password, user.limits.max_connections) == ("given", 7)
    assert user.topics["/"]["amq.topic"].write == "^till"
    assert settings.topology.vhosts["/"].upstreams["it"].max_hops == 2
    assert not told(answer, "left out")
    assert "hunter" not in json.dumps(answer)


def test_a_migration_needs_a_running_cluster(tmp_path):
    code, text, _ = run("definitions.json", "--migrate", "amqp://old", "--cwd", tmp_path)
    assert (code, "--migrate needs the URL" in text) == (2, True)
