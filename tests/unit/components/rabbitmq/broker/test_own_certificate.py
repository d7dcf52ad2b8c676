"""`broker.certificate`: applications get it by their host names, and brokers do not trust its CA."""

from __future__ import annotations

import json
from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev_with_changes
from tests.support.recorder import Recording, record
from warren.components.program import build
from warren.components.settings import parse
from warren.components.settings.models.broker.certificates import is_own_secret
from warren.components.shared.client_settings import (
    PUBLIC_CA,
    ClientOutputs,
    Endpoint,
    build_client_document,
    parse_client_document,
)
from warren.components.shared.stack_outputs import parse_client_outputs, serialize_outputs
from warren.lab.pki import CertificateAuthority

NAME = "mq.example.com"


@pytest.fixture(scope="module")
def ca(tmp_path_factory: pytest.TempPathFactory) -> str:
    return CertificateAuthority(
        tmp_path_factory.mktemp("ca"), "company"
    ).certificate_file.read_text()


@pytest.fixture(scope="module")
def recording(ca: str) -> Recording:
    values = dev_with_changes(
        "broker/certificate", {"secret_name": "mine", "names": [NAME], "ca": ca}
    )
    values["broker"]["plugins"] = ["rabbitmq_web_stomp"]
    values["regions"]["west"]["broker"] = {"certificate": {"issuer": {"name": "company"}}}
    values["mesh"] = {"istio": {"gateway": "istio-system/amqp"}}
    return record(lambda: build(parse(values, "dev")))


def test_brokers_depend_on_the_check_which_depends_on_cert_manager(recording: Recording) -> None:
    assert not recording.find("Certificate", "east-applications")
    wanted = recording.find_one("Certificate", "west-applications")
    spec = wanted.inputs["spec"]
    assert (spec["secretName"], spec["dnsNames"]) == ("mine", [NAME])
    assert spec["issuerRef"] == {"name": "company", "kind": "Issuer", "group": "cert-manager.io"}
    check, config = (
        recording.find_one("Job", "west-certificate-check"),
        recording.find_one("ConfigMap", "west-config"),
    )
    assert wanted.urn in check.depends_on
    assert check.urn in config.depends_on
    brokers = recording.find_one("StatefulSet", "west")
    assert config.urn in brokers.depends_on
    assert brokers.urn in recording.find_one("Secret", "west-user-producer").depends_on


def test_a_name_changes_certificate_and_key_only(recording: Recording) -> None:
    amqp, web = (
        recording.find_one("ConfigMap", "east-config")
        .inputs["data"]["advanced.config"]
        .splitlines()
    )
    own = "/etc/rabbitmq-applications-tls/tls"
    for line in (amqp, web):
        assert (
            f'{{sni_hosts,[{{"{NAME}",[{{certfile,"{own}.crt"}},{{keyfile,"{own}.key"}}]}}]}}'
            in line
        )
        assert '{cacertfile,"/etc/rabbitmq-tls/ca.crt"}' in line
        assert "{versions,['tlsv1.3','tlsv1.2']}" in line
    assert "{verify,verify_peer}" in amqp
    assert "{rabbitmq_web_stomp,[{ssl_config,[{port,15673}" in web
    assert NAME in recording.find("VirtualService")[0].inputs["spec"]["hosts"]


def test_only_applications_and_the_check_get_the_ca(recording: Recording, ca: str) -> None:
    holders = {item.name for item in recording.resources if ca.splitlines()[1] in str(item.inputs)}
    assert {name.partition("-")[2] for name in holders} == {
        "user-producer",
        "user-consumer",
        "certificate-check",
    }
    secret = recording.find_one("Secret", "east-user-producer").inputs["stringData"]
    told = json.loads(secret["client.json"])
    assert (told["host"], told["server_name"], told["ca"], told["name_servers"]) == (
        NAME,
        NAME,
        ca,
        [],
    )
    assert secret["ca.crt"] == told["regions"]["east"]["ca"] + ca


def test_every_generated_secret_name_is_reserved(recording: Recording) -> None:
    names = {item.inputs["metadata"]["name"] for item in recording.find("Secret")}
    assert [name for name in names if not is_own_secret(name)] == []


@pytest.mark.parametrize(("own", "told"), [(None, "stack"), ("own", "own"), (PUBLIC_CA, None)])
def test_each_client_endpoint_has_its_ca(own: str | None, told: str | None) -> None:
    place = Endpoint("h", 5671, "h", 30)
    exported = serialize_outputs(
        ClientOutputs[str](place, {"east": place}, {"app": ["/"]}, global_ca=own)
    )
    assert ("global_ca" in exported) == (own is not None)
    client = parse_client_outputs(exported)
    found = build_client_document(client, "app", None, "stack")
    assert (found["ca"], found["regions"]["east"].get("ca")) == (told, own and "stack")
    assert parse_client_document(found).global_ca == own
    assert build_client_document(client, "app", None, "stack", region="east")["ca"] == "stack"


@pytest.mark.parametrize(
    ("certificate", "said"),
    [
        ({"secret_name": None}, ": write secret_name"),
        ({"secret_name": "rabbitmq-tls"}, ".secret_name: warren writes"),
        ({"names": ["west.rabbit.lab"]}, ".names[0]: links between regions"),
        ({"names": ["rabbitmq.rabbitmq.svc"]}, ".names[0]: clients inside"),
        ({"names": ["*.example.com"]}, ".names[0]: "),
        ({"names": [NAME, NAME]}, ".names: one is listed twice"),
        ({"ca": "ä"}, ".ca: not a certificate"),
        ({"issuer": {"name": "a", "kind": "Cluster"}}, ".issuer.kind: write Issuer"),
    ],
)
def test_certificate_errors_name_the_key(certificate: dict[str, Any], said: str) -> None:
    (line,) = collect_errors(
        dev_with_changes("broker/certificate", {"secret_name": "mine", **certificate})
    )
    assert line.startswith(f"warren:broker.certificate{said}")


def test_a_standby_needs_a_certificate_too() -> None:
    (line,) = collect_errors(
        dev_with_changes("regions/east/broker/certificate", {"secret_name": "mine"})
    )
    assert line.startswith("warren:regions.west.broker.certificate: applications could not connect")
