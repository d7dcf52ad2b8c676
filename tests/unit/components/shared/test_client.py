"""What clients are told: the outputs, the URI, the Secret of each application's user."""

import json
from urllib.parse import unquote, urlsplit

import pika
import pytest

from tests.support.client_outputs import CLIENT
from tests.support.dev_program import record_dev_program
from tests.support.dev_values import dev_with_changes
from tests.unit.components.estates import built
from warren.components.shared.client_settings import build_amqp_uri, build_client_document
from warren.components.shared.stack_outputs import (
    OutputsError,
    parse_client_outputs,
    serialize_outputs,
)
from warren.testing.mocks import PASSWORD


def test_client_outputs_round_trip_with_float_numbers() -> None:
    exported = json.loads(json.dumps(serialize_outputs(CLIENT)))
    exported["global"]["port"] = 5671.0
    found = parse_client_outputs(exported)
    assert build_client_document(found, "producer", "p", "ca") == build_client_document(
        CLIENT, "producer", "p", "ca"
    )
    assert isinstance(found.global_.port, int)
    for part in ("global", "regions", "retry", "publish", "vhosts"):
        with pytest.raises(OutputsError, match=part):
            parse_client_outputs({key: value for key, value in exported.items() if key != part})


def test_uri_round_trips_special_characters() -> None:
    parsed = pika.URLParameters(build_amqp_uri(CLIENT.regions["west"], "a b", "p@/:s", "a/b"))
    assert (parsed.host, parsed.port, parsed.virtual_host) == ("2001:db8::1", 30671, "a/b")
    assert parsed.credentials == pika.PlainCredentials("a b", "p@/:s")
    assert parsed.heartbeat is None
    assert pika.URLParameters(build_amqp_uri(CLIENT.global_, "u", "p", "/")).virtual_host == "/"


def test_the_document_follows_the_primary_unless_a_region_is_named() -> None:
    found = build_client_document(CLIENT, "producer", "p", "ca")
    assert (found["host"], found["virtual_host"]) == ("amqp.rabbit.lab", "shop")
    assert found["name_servers"] == ["10.200.0.65"]
    west = build_client_document(CLIENT, "producer", "p", "ca", region="west", vhost="a/b")
    assert (west["host"], west["server_name"]) == ("2001:db8::1", "west.rabbit.lab")
    assert unquote(urlsplit(west["uri"]).path) == "/a/b"


def test_uris_omit_a_missing_password_and_vhost() -> None:
    found = build_client_document(CLIENT, "idle", None, "ca")
    assert found["virtual_host"] is None
    for text in (found["uri"], *(item["uri"] for item in found["regions"].values())):
        assert (urlsplit(text).password, urlsplit(text).path) == (None, "")


def _secret(name):
    return record_dev_program(False).find_one("Secret", name).inputs["stringData"]


def test_user_secret_has_all_client_settings() -> None:
    found, own = _secret("west-user-producer"), "rabbitmq.rabbitmq.svc"
    told = {"type": "rabbitmq", "provider": "warren", "host": own, "port": "5671"}
    told |= {"virtual-host": "shop", "virtual-hosts": '["shop"]'}
    assert told.items() <= found.items()
    for key, host in (("uri", own), ("global-uri", "amqp.rabbit.lab")):
        parsed = pika.URLParameters(found[key])
        assert parsed.credentials == pika.PlainCredentials("producer", found["password"])
        assert (parsed.host, parsed.virtual_host, parsed.heartbeat) == (host, "shop", 30)
    whole = json.loads(found["client.json"])
    assert (whole["schema"], whole["ca"]) == ("warren.client/1", found["ca.crt"])
    assert whole["password"].startswith(PASSWORD)
    assert set(whole["regions"]) == {"east", "west"}


def test_client_settings_list_only_the_users_vhosts() -> None:
    values = dev_with_changes(
        "topology/vhosts/trading", {"exchanges": {"orders": {"type": "topic"}}}
    )
    rights = {"trading": {"write": "^orders$"}}
    values["topology"]["users"] = {"gateway": {"role": "application", "permissions": rights}}
    found = built(values, {}).find_one("Secret", "east-user-gateway").inputs["stringData"]
    assert (found["virtual-host"], found["virtual-hosts"]) == ("trading", '["trading"]')
    for key in ("uri", "global-uri"):
        assert pika.URLParameters(found[key]).virtual_host == "trading"
    assert json.loads(found["client.json"])["virtual_hosts"] == ["trading"]


def test_monitoring_secret_has_no_client_uri() -> None:
    found = _secret("east-user-monitoring")
    assert found["username"] == "monitoring"
    assert not {"uri", "global-uri", "client.json", "certificates"} & set(found)
