"""An import keeps nothing that can't work in a stack, and calls nothing unknown that warren has."""

import pytest
import yaml

from tests.unit.warren.setup.importing.brought_files import BROUGHT, VALUES, Import, manifest
from warren.errors import WarrenError


def read_documents(name):
    return list(yaml.safe_load_all((BROUGHT / "platform" / name).read_text()))


def import_conf(write, text, *more):
    found = Import(write(text, name="rabbitmq.conf"), *more)
    return found, found.broker.get("configuration", {}).get("additional", {})


def test_a_user_with_variables_in_topic_permissions_is_kept():
    found = Import("platform/topic-variables.json")
    patterns = {"write": r"^up\.{username}\.", "read": r"^down\.{client_id}\."}
    assert found.users["device"]["topics"] == {"fleet": {"amq.topic": patterns}}
    assert not found.left_out


def test_sidecar_injection_is_left_out():
    found = Import("platform/mesh-annotations.yaml")
    assert "pods" not in found.broker
    assert ["outside the mesh" in text for text in found.left_out.values()] == [True] * 4


def test_a_charts_agents_are_left_out_and_opting_out_of_a_mesh_is_kept(write):
    kept = {"linkerd.io/inject": "disabled", "sidecar.istio.io/inject": "false", "team": "a"}
    dropped = {
        "vault.hashicorp.com/agent-inject": "true",
        "container.apparmor.security.beta.kubernetes.io/rabbitmq": "runtime/default",
    }
    found = Import(write(VALUES | {"podAnnotations": kept | dropped}))
    assert found.broker["pods"]["annotations"] == kept
    assert {*found.left_out} == {f"podAnnotations: {key}" for key in dropped}


def test_pull_secrets_are_kept_and_the_registry_gets_a_remedy():
    found = Import("platform/air-gap.yaml")
    assert found.broker["image_pull_secrets"] == ["corp-pull"]
    assert "existing_namespace: true" in found.report
    assert "write broker.image" in found.left_out["global.imageRegistry"]


def test_a_policy_that_never_pulls_is_left_out_since_the_image_is_another(write):
    found = Import(write(VALUES | {"image": {"pullPolicy": "Never", "pullSecrets": ["pull"]}}))
    assert (found.broker["image_pull_secrets"], [*found.left_out]) == (
        ["pull"],
        ["image.pullPolicy"],
    )
    assert "image_pull_policy" not in found.broker


def test_a_super_stream_is_declared_and_the_old_advertised_address_is_left_out():
    found = Import("platform/super-stream.yaml")
    vhost, keys = found.vhosts["/"], ("north", "south", "coast")
    assert vhost["exchanges"] == {"readings": {"type": "direct"}}
    assert vhost["queues"] == {f"readings-{key}": {"type": "stream"} for key in keys}
    assert vhost["bindings"] == [
        {
            "exchange": "readings",
            "queue": f"readings-{key}",
            "routing_key": key,
            "arguments": {"x-stream-partition-order": number},
        }
        for number, key in enumerate(keys)
    ]
    assert [*found.left_out] == ["stream.advertised_host", "stream.advertised_port"]
    assert "configuration" not in found.broker


@pytest.mark.parametrize("partitions", [0, 2, 10**9])
def test_a_super_stream_with_a_wrong_number_of_partitions_is_left_out(write, partitions):
    cluster, stream = read_documents("super-stream.yaml")
    stream["spec"]["partitions"] = partitions
    found = Import(write(cluster, stream))
    assert "partitions" in found.left_out["SuperStream 'readings'"]
    assert "queues" not in found.vhosts["/"]


def test_a_users_limits_are_kept():
    found = Import("platform/user-limits.yaml")
    assert found.users["device"]["limits"] == {"max_connections": 4000, "max_channels": 10}
    assert not found.left_out


def test_the_override_of_the_service_is_kept():
    found = Import("platform/load-balancer-class.yaml")
    assert found.broker["service"] == {
        "allowed_sources": ["10.20.0.0/16", "2001:db8:20::/48"],
        "load_balancer_class": "metallb.example.com/internal",
        "ip_family_policy": "PreferDualStack",
    }
    assert found.broker["pods"]["annotations"]["karpenter.sh/do-not-disrupt"] == "true"
    assert "your autoscaler does not drain their nodes" in found.report
    assert [*found.left_out] == ["terminationGracePeriodSeconds"]


def test_a_charts_cluster_domain_is_kept():
    found = Import("platform/cluster-domain.yaml")
    assert (found.broker["cluster_domain"], found.left_out) == ("k8s.corp.example", {})


def test_anonymous_mqtt_is_left_out():
    found = Import("platform/anonymous-mqtt.yaml")
    assert "configuration" not in found.broker
    assert "Give those clients a user" in found.left_out["mqtt.allow_anonymous"]


def test_keys_that_forbid_anonymous_logins_are_kept(write):
    _, additional = import_conf(write, "anonymous_login_user = none\nmqtt.allow_anonymous = false")
    assert additional == {"anonymous_login_user": "none", "mqtt.allow_anonymous": False}


def test_a_path_of_the_old_brokers_is_left_out(write):
    found, additional = import_conf(write, "management.http_log_dir = /var/log/http")
    assert (additional, [*found.left_out]) == ({}, ["management.http_log_dir"])


def test_a_user_that_was_kept_to_localhost_is_not_opened_to_the_network(write):
    found, _ = import_conf(write, "loopback_users.device = true", "platform/topic-variables.json")
    assert "device" not in found.users
    assert [*found.left_out] == ["user 'device'"]


def test_a_default_user_in_the_environment_keeps_name_and_password():
    found = Import("platform/default-user-by-env.yaml")
    assert (found.passwords, [*found.users]) == ({"worker": "an-example-password"}, ["worker"])
    assert not found.left_out
    assert "an-example-password" not in found.text + found.report


def test_a_default_user_is_kept_beside_the_operators_users(write):
    _, *objects = read_documents("user-limits.yaml")
    found = Import("platform/default-user-by-env.yaml", write(*objects))
    assert sorted(found.passwords) == ["device", "worker"]


def test_a_default_users_secret_is_read_or_asked_for(write):
    (cluster,) = read_documents("default-user-by-env.yaml")
    (container,) = cluster["spec"]["override"]["statefulSet"]["spec"]["template"]["spec"][
        "containers"
    ]
    source = {"secretKeyRef": {"name": "login", "key": "word"}}
    container["env"][1] = {"name": "RABBITMQ_DEFAULT_PASS", "valueFrom": source}
    (reason,) = Import(write(cluster)).left_out.values()
    assert "import its Secret" in reason
    secret = manifest("Secret", "login", stringData={"word": "example"})
    assert Import(write(cluster, secret)).passwords == {"worker": "example"}


def test_values_of_an_own_chart_get_the_advice_to_import_what_it_renders():
    with pytest.raises(WarrenError, match="helm get manifest RELEASE"):
        Import("platform/values-of-own-chart.yaml")
