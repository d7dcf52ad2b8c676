"""Several files, objects and regions are combined without one taking another's values."""

import json

import pytest

from tests.unit.warren.setup.importing.brought_files import VALUES, Import, manifest
from tests.unit.warren.setup.importing.conversion import converted
from warren.components.settings import parse
from warren.errors import WarrenError

GROUP = "rabbitmq.com/v1beta1"
AWS = "service.beta.kubernetes.io/aws-load-balancer"


def in_namespace(namespace, item):
    return item | {"metadata": item["metadata"] | {"namespace": namespace}}


def test_an_overlay_with_few_keys_is_merged():
    found = Import("kubernetes/values.yaml", "kubernetes/values.prod.yaml")
    assert found.broker["resources"] == {"memory": "16Gi"}
    assert "management" not in found.values["regions"]["east"]
    assert "the earlier value of resources.limits.memory" in found.left_out


def test_an_overlay_of_an_umbrella_chart_gives_only_the_subcharts_values(write):
    overlay = {"nodeSelector": {"pool": "web"}, "rabbitmq": {"nodeSelector": {"pool": "mq"}}}
    found = Import(write({"rabbitmq": VALUES}), write(overlay))
    assert found.broker["placement"] == {"node_selector": {"pool": "mq"}}
    assert [*found.left_out] == ["nodeSelector"]


def test_subnets_go_to_the_primary_and_the_old_dns_name_to_no_region():
    found = Import("kubernetes/aws-load-balancer.yaml")
    east, west = (x.broker.service.annotations for x in parse(found.values).regions.values())
    assert east[f"{AWS}-subnets"] == "subnet-0000000a,subnet-0000000b"
    assert f"{AWS}-subnets" not in west
    assert "mq.example.com" not in found.text
    assert "service.annotations: external-dns.alpha.kubernetes.io/hostname" in found.left_out


def test_no_load_balancer_ends_tls_or_sends_the_proxy_protocol():
    found = Import("kubernetes/aws-load-balancer.yaml")
    for key in (
        f"{AWS}-proxy-protocol",
        f"{AWS}-ssl-cert",
        f"{AWS}-healthcheck-port",
        "proxy_protocol",
    ):
        assert f"{key}:" not in found.text
        assert any(what.endswith(key) for what in found.left_out)


def test_a_check_of_a_closed_port_and_a_file_share_are_reported():
    found = Import("kubernetes/datadog-check.yaml")
    assert "ad.datadoghq.com/rabbitmq.checks" in found.broker["pods"]["annotations"]
    assert "network policies refuse this check of port 15671" in found.report
    assert "azurefile seems to be a network file system" in found.report
    assert "regions.west.storage_class: azurefile is the old cluster's class" in found.report


@pytest.mark.parametrize("names", [("a.b", "a-b"), ("svc.x", "SVC_X")])
def test_users_with_one_variable_do_not_share_a_password(write, names):
    document = {
        "users": [{"name": name, "password": f"of {name}"} for name in names],
        "permissions": [{"user": name, "read": "^a"} for name in names],
    }
    found = Import(write(json.dumps(document), name="a.json"))
    assert found.passwords == {names[0]: f"of {names[0]}"}
    assert "password" not in found.users[names[1]]
    assert f"holds that of '{names[0]}'" in found.report


def test_secrets_of_one_name_in_two_namespaces_stay_two(write):
    objects = [
        in_namespace(team, item)
        for team in ("mail", "shop")
        for item in (
            manifest("Secret", "login", stringData={"username": team, "password": f"of {team}"}),
            manifest("User", "app", GROUP, spec={"importCredentialsSecret": {"name": "login"}}),
            manifest(
                "Permission",
                version=GROUP,
                spec={"userReference": {"name": "app"}, "permissions": {"read": f"^{team}"}},
            ),
        )
    ]
    found = Import(write(*objects))
    assert found.passwords == {"mail": "of mail", "shop": "of shop"}
    assert found.users["mail"]["permissions"] == {"/": {"read": "^mail"}}


def test_a_secret_that_two_namespaces_have_is_not_guessed(write):
    secrets = [
        in_namespace(x, manifest("Secret", stringData={"rabbitmq-password": x})) for x in "ab"
    ]
    with pytest.raises(WarrenError, match="namespaces a and b each have a Secret 'mq'"):
        Import(write({"auth": {"existingPasswordSecret": "mq"}}), write(*secrets))


def test_a_second_cluster_and_its_objects_are_left_out(write):
    queue = {"durable": True, "rabbitmqClusterReference": {"name": "other"}}
    found = Import(
        write(
            manifest("RabbitmqCluster", "mq", GROUP, spec={"replicas": 3}),
            manifest("RabbitmqCluster", "other", GROUP, spec={"replicas": 5}),
            manifest("Queue", "work", GROUP, spec=queue),
        )
    )
    assert (found.broker["replicas"], found.vhosts["/"].get("queues")) == (3, None)
    assert [*found.left_out] == ["RabbitmqCluster 'other'", "Queue 'work'"]


def test_a_value_that_a_later_file_replaces_is_named(write):
    confs = [write(f"heartbeat = {seconds}", name=f"{seconds}.conf") for seconds in (10, 20)]
    found = Import(*confs, write(VALUES), "claim-template.yaml")
    assert found.broker["configuration"]["heartbeat"] == 20
    assert {"the earlier value of heartbeat", "the earlier value of broker.replicas"} <= {
        *found.left_out
    }


def test_a_vhost_that_no_file_declares_is_reported():
    _, report = converted(vhosts=[{"name": "shop"}], queues=[{"name": "a", "vhost": "shpo"}])
    assert "topology.vhosts.shpo: added: no file declares this vhost" in report
    _, report = converted(policies=[{"name": "a", "pattern": "a", "definition": {"expires": 5}}])
    assert "the export does not name its vhost" in report


def test_patches_of_a_release_and_unused_entries_of_a_secret_are_named(write):
    spec = {
        "chart": {"spec": {"chart": "rabbitmq"}},
        "values": {"auth": {"existingPasswordSecret": "mq"}},
        "postRenderers": [{"kustomize": {"patches": ["a"]}}],
    }
    secret = manifest("Secret", stringData={"rabbitmq-password": "a", "ldap-password": "b"})
    found = Import(write(manifest("HelmRelease", spec=spec), secret))
    assert found.left_out.keys() == {"spec.postRenderers", "ldap-password of Secret 'mq'"}
