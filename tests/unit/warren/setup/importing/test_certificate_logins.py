"""An import gives no password to a user that needed its certificate."""

import json

import pytest

from tests.unit.warren.setup.importing.brought_files import Import

CA = "ssl_options.verify = verify_peer\nssl_options.cacertfile = /ca.crt\n"


@pytest.fixture
def export(write):
    users = [
        {"name": "pump", "password_hash": "", "tags": []},
        {"name": "shop", "password": "example", "tags": []},
        {"name": "person", "password": "example", "tags": ["management"]},
    ]
    rights = [{"user": one["name"], "vhost": "/", "read": "^q$"} for one in users]
    document = {"vhosts": [{"name": "/"}], "users": users, "permissions": rights}
    return write(json.dumps(document), name="export.json")


def list_without_password(found):
    return {name for name, user in found.users.items() if user.get("password") == "none"}


def test_cluster_that_took_only_certificates_gets_no_passwords(write, export):
    found = Import(write(f"{CA}auth_mechanisms.1 = EXTERNAL", name="a.conf"), export)
    assert list_without_password(found) == {"pump", "shop"}
    assert found.passwords.keys() == {"person"}
    assert "rename the user to its certificate's common name" in " ".join(found.report.split())


def test_device_keeps_the_password_that_mqtt_preferred_to_its_certificate(export):
    found = Import("client-certificates.yaml", export)
    assert list_without_password(found) == {"pump"}
    assert found.passwords.keys() == {"person", "shop"}
    assert "rename" not in found.report
    assert found.broker["client_ca"] == {"secret_name": "company-ca"}
    assert found.broker["configuration"]["additional"]["mqtt.ssl_cert_login"] is True
    assert "gets a new password" not in found.report
    for key in ("auth_mechanisms.1", "ssl_options.fail_if_no_peer_cert"):
        assert "password: none" in found.left_out[key]


@pytest.mark.parametrize(
    ("conf", "expected"),
    [
        (CA, {"pump"}),
        (f"{CA}auth_mechanisms.1 = EXTERNAL\nmqtt.listeners.ssl.default = 8883", {"pump"}),
        ("heartbeat = 30", set()),
    ],
    ids=["passwords too", "MQTT by password", "no CA"],
)
def test_user_that_could_log_in_by_password_keeps_it(write, export, conf, expected):
    assert list_without_password(Import(write(conf, name="a.conf"), export)) == expected
