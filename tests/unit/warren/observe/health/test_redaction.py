"""No secret gets into a support bundle."""

import base64
import gzip
import html
import io
import json
import tarfile
from types import SimpleNamespace
from urllib.parse import quote, quote_plus

import pytest

from tests.support.leaks import find_leaked_secrets
from warren.clients.kubernetes import ApiError
from warren.observe.health.bundle import build_bundle
from warren.observe.health.findings import Health
from warren.observe.health.redaction import Redactor, extract_secrets


def b64(text):
    return base64.b64encode(text.encode()).decode()


ENCODINGS = {
    "plain": str,
    "url": quote,
    "form": quote_plus,
    "json": json.dumps,
    "json in json": lambda text: json.dumps(json.dumps(text)),
    "html": html.escape,
    "hex": lambda text: text.encode().hex(),
    "base32": lambda text: base64.b32encode(text.encode()).decode(),
    "base64": b64,
    "base64 at 1": lambda text: b64(f":{text}!"),
    "base64 at 2": lambda text: b64(f"u:{text}"),
    "base64 twice": lambda text: b64(b64(text)),
    "gzip": lambda text: base64.b64encode(gzip.compress(text.encode(), mtime=0)).decode(),
    "erlang": lambda text: "<<" + ",\n  ".join(map(str, text.encode())) + ">>",
}


@pytest.mark.parametrize("secret", ["correct-horse", 'p@ss "wörd"/<&>?', "Zq3" * 11])
@pytest.mark.parametrize("encoding", ENCODINGS)
def test_a_known_secret_is_removed(secret, encoding):
    text, wanted = f"before {ENCODINGS[encoding](secret)} after", {"it": secret.encode()}
    assert find_leaked_secrets(text.encode(), wanted) == ["it"]
    clean = Redactor([secret]).redact_text(text)
    assert find_leaked_secrets(clean.encode(), wanted) == []
    assert clean.startswith("before ") and clean.endswith(" after")


@pytest.mark.parametrize(
    "value",
    [
        "amqps://user:hunter2@host",
        '{password,<<"a hunter2">>}',
        '<<"authorization">> => <<"Basic hunter2">>',
        "cookie hash    : hunter2",
        "-----BEGIN EC PRIVATE KEY-----\nhunter2\n",
        {"users": [{"password_hash": "hunter2"}]},
        {"env": [{"name": "APM_TOKEN", "value": "hunter2"}]},
    ],
)
def test_unknown_secret_is_redacted_by_its_pattern(value):
    assert "hunter2" not in json.dumps(Redactor([]).redact_document(value))


def test_digests_secret_names_and_paths_are_not_redacted():
    value = {
        "image": "rabbitmq@sha256:" + "a1" * 32,
        "secretName": "rabbitmq-tls",
        "log": "<0.1.0> {10,0,0,1} /var/lib/rabbitmq/mnesia/quorum/orders",
    }
    assert Redactor([""]).redact_document(value) == value


def test_secrets_are_found_inside_documents():
    document = json.dumps(
        {"users": [{"name": "shop", "password": "one"}], "uri": "amqps://u:t%2Fwo@h"}
    )
    packed = base64.b64encode(gzip.compress(document.encode())).decode()
    data = {
        "definitions.json": packed,
        "secret.conf": "a.b = 'three'\n",
        "chat": "four",
        "username": "shop",
    }
    found = set(extract_secrets({key: b64(text) for key, text in data.items()}))
    assert found == {"one", "t/wo", "three", "a.b = 'three'", "four"}


def test_a_region_whose_secrets_cannot_be_read_is_left_out():
    def forbidden(*_):
        raise ApiError(403, "Forbidden", "no")

    east, said = SimpleNamespace(name="east", reachable=True, list_objects=forbidden), []
    made = build_bundle(
        SimpleNamespace(users={}, operators={}), Health([]), [east], {}, said.append
    )
    with tarfile.open(fileobj=io.BytesIO(made)) as archive:
        assert not [name for name in archive.getnames() if "east" in name]
    assert "east, whose Secrets must be read" in said[0]


def test_another_teams_objects_in_the_namespace_stay_out_of_the_bundle():
    def list_objects(*_):
        return [
            {
                "metadata": {
                    "name": name,
                    "namespace": "shared",
                    "labels": {"app.kubernetes.io/instance": name},
                },
                "status": {"containerStatuses": [{"name": "main", "state": {}}]},
                "data": {"username": b64("shop")},
                "involvedObject": {"kind": "Pod", "name": name},
            }
            for name in ("shop-east", "payroll")
        ]

    east = SimpleNamespace(
        name="east",
        cluster_name="shop-east",
        namespace="shared",
        reachable=True,
        list_objects=list_objects,
        objects={"Pod": list_objects()},
        answers={},
        pods=[],
        cluster=SimpleNamespace(request=lambda *_: {}, request_text=lambda _, path: path),
    )
    made = build_bundle(SimpleNamespace(users={}, operators={}), Health([]), [east], {}, print)
    with tarfile.open(fileobj=io.BytesIO(made)) as archive:
        files = {file.name.rpartition("/")[2]: archive.extractfile(file).read() for file in archive}
    assert {name for name, text in files.items() if b"shop-east" in text} >= {
        "pods.json",
        "events.json",
        "networkpolicies.json",
        "secret-names.json",
        "shop-east.main.log",
    }
    assert b"payroll" not in gzip.decompress(made)
