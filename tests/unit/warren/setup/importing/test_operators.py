"""Users and volumes of RabbitMQ's operators come over, also where no object spells them out."""

import yaml

from tests.unit.warren.setup.importing.brought_files import BROUGHT, VALUES, Import, manifest

GROUP = "rabbitmq.com/v1beta1"


def user(name, **spec):
    return manifest(
        "User", name, GROUP, spec={"importCredentialsSecret": {"name": f"{name}-login"}, **spec}
    )


def permission(**spec):
    return manifest("Permission", version=GROUP, spec={"permissions": {"read": "^a"}, **spec})


def test_a_cluster_alone_has_its_default_vhost_and_user():
    found = Import("cluster-alone.yaml")
    assert [*found.vhosts] == [*found.users["default-user"]["permissions"]] == ["/"]
    assert "Secret 'mq-default-user'" in found.report


def test_the_default_user_keeps_the_login_in_its_secret(write):
    secret = manifest("Secret", "mq-default-user", stringData=VALUES["auth"])
    found = Import("cluster-alone.yaml", write(secret))
    assert (found.passwords, found.left_out) == ({"shop": "example"}, {})


def test_no_default_user_is_added_beside_imported_users(write):
    assert [*Import("cluster-alone.yaml", "federated-dr.json").users] == ["app"]
    assert [*Import("cluster-alone.yaml", write("default_user = a", name="a.conf")).users] == ["a"]


def test_a_stack_without_a_vhost_is_reported():
    assert "no vhost was imported" in Import("consumer-timeout.conf").report


def test_a_user_with_an_external_secret_keeps_its_permissions():
    found = Import("external-secret.yaml")
    assert [*found.users] == ["billing"]
    assert [*found.users["billing"]["permissions"]["/"]] == ["configure", "write", "read"]
    assert "kubectl get secret billing-login" in found.report
    assert not any("permissions" in text for text in found.left_out.values())


def test_users_with_external_secrets_do_not_swap_tags(write):
    users = user("mail-user", tags=["policymaker"]), user("shop-user")
    found = Import(write(*users, permission(user="shop"), permission(user="mail")))
    tags = {name: item.get("tags") for name, item in found.users.items()}
    assert tags == {"mail": ["policymaker"], "shop": None}


def test_permissions_that_fit_several_users_get_nobodys_tags(write):
    users = user("one", tags=["policymaker"]), user("two")
    found = Import(write(*users, permission(user="shop"), permission(user="mail")))
    assert {name: item.get("tags") for name, item in found.users.items()} == {
        "mail": None,
        "shop": None,
    }
    assert "Secret 'one-login'" in found.left_out["User 'one'"]


def test_an_encrypted_user_name_does_not_drop_the_user(write):
    secret = manifest("Secret", "shop-login", stringData={"username": "ENC[AES256_GCM,data:a]"})
    found = Import(write(user("shop"), permission(userReference={"name": "shop"}), secret))
    assert [*found.users] == ["shop"]
    assert "Secret 'shop-login'" in found.report


def test_the_size_in_a_claim_template_is_kept():
    found = Import("claim-template.yaml")
    assert (found.broker["storage"], found.left_out) == ("150Gi", {})


def test_a_claim_template_overrides_persistence_and_other_volumes_are_named(write):
    cluster = yaml.safe_load((BROUGHT / "claim-template.yaml").read_text())
    cluster["spec"]["persistence"] = {"storage": "10Gi", "storageClassName": "slow"}
    claims = cluster["spec"]["override"]["statefulSet"]["spec"]["volumeClaimTemplates"]
    claims[0]["spec"]["storageClassName"] = "fast"
    claims.append({"metadata": {"name": "wal"}})
    found = Import(write(cluster))
    assert found.broker["storage"] == "150Gi"
    assert found.values["regions"]["east"]["storage_class"] == {"name": "fast"}
    assert [*found.left_out] == [
        "override.statefulSet.spec.volumeClaimTemplates.wal",
        "the earlier value of broker.storage",
        "the earlier value of storage_class",
    ]
