"""Who asks, as a kubeconfig says it: in files, in data, by a token that is renewed, or by a command."""

from __future__ import annotations

import base64
import json
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

from tests.support.addresses import make_cluster
from warren.clients.kubeconfig import ApiAccess, load_access, locate_file
from warren.clients.reasons import UnansweredError
from warren.components.clouds.clusters.kubeconfig import render_kubeconfig
from warren.deploy.engines.embedded.certificates import create_resource
from warren.errors import WarrenError
from warren.values import reveal_secrets


@pytest.fixture(scope="module")
def key_pair() -> tuple[str, str]:
    """A certificate of its own and its key (PEM)."""
    key = reveal_secrets(
        create_resource("tls:K:PrivateKey", {"algorithm": "ECDSA", "ecdsaCurve": "P256"})[1]
    )
    wanted = {
        "privateKeyPem": key["privateKeyPem"],
        "subject": {"commonName": "test"},
        "validityPeriodHours": 1,
        "allowedUses": ["cert_signing"],
        "isCaCertificate": True,
    }
    return create_resource("tls:C:SelfSignedCert", wanted)[1]["certPem"], key["privateKeyPem"]


def reached(directory: Path, user: dict[str, Any], **cluster: Any) -> ApiAccess:
    content = {
        "clusters": [{"name": "c", "cluster": {"server": "https://192.0.2.1:6443/", **cluster}}],
        "users": [{"name": "u", "user": user}],
        "contexts": [{"name": "test", "context": {"cluster": "c", "user": "u"}}],
    }
    (directory / "kubeconfig").write_text(json.dumps(content))
    return load_access("kubeconfig", "test", directory)


def test_files_are_looked_for_beside_the_kubeconfig(
    tmp_path: Path, key_pair: tuple[str, str]
) -> None:
    for name, text in zip(("crt", "key"), key_pair, strict=True):
        (tmp_path / name).write_text(text)
    user = {"client-certificate": "crt", "client-key": "key"}
    found = reached(tmp_path, user, **{"certificate-authority": "crt"})
    assert found.server == "https://192.0.2.1:6443"
    assert found.tls is not None
    assert len(found.tls.get_ca_certs()) == 1, "the named CA, and none of the system's"
    assert found.tls.verify_mode == ssl.CERT_REQUIRED
    assert found.headers() == {}


def test_the_kubeconfig_of_a_clouds_cluster_is_not_taken_for_a_path(tmp_path, key_pair):
    credential = {
        "apiVersion": "client.authentication.k8s.io/v1beta1",
        "kind": "ExecCredential",
        "status": {"token": "of-the-cloud"},
    }
    kubeconfig = render_kubeconfig(
        context="shop-prod-east",
        server="https://192.0.2.1",
        certificate_authority=base64.b64encode(key_pair[0].encode()).decode(),
        command="echo",
        arguments=[json.dumps(credential)],
    )
    access = load_access(kubeconfig, "shop-prod-east", tmp_path)
    assert access.headers() == {"Authorization": "Bearer of-the-cloud"}
    assert locate_file(kubeconfig, tmp_path) is None
    with pytest.raises(WarrenError) as refusal:
        load_access(kubeconfig, "another", tmp_path)
    assert "of-the-cloud" not in str(refusal.value)


def test_inline_certificate_data_leaves_no_temporary_file(
    tmp_path: Path, key_pair: tuple[str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    work = tmp_path / "work"
    work.mkdir()
    monkeypatch.setattr("tempfile.tempdir", str(work))
    crt, key = (base64.b64encode(text.encode()).decode() for text in key_pair)
    user = {"client-certificate-data": crt, "client-key-data": key}
    assert reached(tmp_path, user, **{"certificate-authority-data": crt}).tls is not None
    assert list(work.iterdir()) == []


def test_token_file_is_reread(tmp_path: Path) -> None:
    (tmp_path / "token").write_text("old\n")
    found = reached(tmp_path, {"tokenFile": "token"})
    assert found.headers() == {"Authorization": "Bearer old"}
    (tmp_path / "token").write_text("new\n")
    assert found.headers() == {"Authorization": "Bearer new"}


def test_username_and_password_become_basic_auth(tmp_path: Path) -> None:
    found = reached(tmp_path, {"username": "a", "password": "b"})
    assert found.headers() == {"Authorization": "Basic YTpi"}


def test_tls_verification_follows_the_kubeconfig(tmp_path: Path) -> None:
    found = reached(tmp_path, {}, **{"insecure-skip-tls-verify": True})
    assert found.tls is not None
    assert found.tls.verify_mode == ssl.CERT_NONE
    assert reached(tmp_path, {}, **{"tls-server-name": "api.test"}).server_name == "api.test"


def test_exec_credential_plugin_supplies_the_token(
    tmp_path: Path, key_pair: tuple[str, str]
) -> None:
    (tmp_path / "crt").write_text(key_pair[0])
    credential = {
        "apiVersion": "client.authentication.k8s.io/v1",
        "kind": "ExecCredential",
        "status": {"token": "of-the-command"},
    }
    (tmp_path / "give.py").write_text(f"print({json.dumps(json.dumps(credential))})")
    command = {
        "apiVersion": "client.authentication.k8s.io/v1",
        "command": sys.executable,
        "args": [str(tmp_path / "give.py")],
        "interactiveMode": "Never",
    }
    found = reached(tmp_path, {"exec": command}, **{"certificate-authority": "crt"})
    assert found.headers() == {"Authorization": "Bearer of-the-command"}
    assert found.tls is not None
    assert len(found.tls.get_ca_certs()) == 1


def test_unusable_credentials_name_the_context_and_a_remedy(tmp_path: Path) -> None:
    with pytest.raises(WarrenError, match=r"Cannot use the credentials of context 'test'.*kubectl"):
        reached(tmp_path, {"client-certificate": "not-there"})
    with pytest.raises(WarrenError, match="not valid base64"):
        reached(tmp_path, {"client-certificate-data": "%%%"})
    with pytest.raises(
        WarrenError, match=r"Cannot use the credentials of context 'test'.*not-there"
    ):
        reached(tmp_path, {}, **{"certificate-authority": "not-there"})


def test_socks_proxy_is_refused_with_ways_that_work(tmp_path: Path) -> None:
    with pytest.raises(
        WarrenError, match=r"have no SOCKS.*HTTP proxy in proxy-url.*ssh -L"
    ) as caught:
        reached(tmp_path, {}, **{"proxy-url": "socks5://user:secret@p.test"})
    assert "secret" not in str(caught.value)
    assert "credentials" not in str(caught.value)


@pytest.mark.parametrize(
    ("variables", "cluster", "proxy"),
    [
        ({}, {}, None),
        ({"HTTPS_PROXY": "http://p.test:3128"}, {}, "http://p.test:3128"),
        ({"HTTPS_PROXY": "me:secret@p.test:3128"}, {}, "http://me:secret@p.test:3128"),
        ({"HTTP_PROXY": "http://p.test:3128"}, {}, None),
        ({"HTTPS_PROXY": "http://p.test", "NO_PROXY": "a.test, 192.0.2.0/24"}, {}, None),
        ({"HTTPS_PROXY": "http://p.test", "NO_PROXY": "192.0.2.1"}, {}, None),
        ({"HTTPS_PROXY": "http://p.test"}, {"proxy-url": "http://own.test"}, "http://own.test"),
        ({"NO_PROXY": "*"}, {"proxy-url": "http://own.test"}, "http://own.test"),
    ],
)
def test_a_proxy_is_used_as_kubectl_uses_it(variables, cluster, proxy, tmp_path, monkeypatch):
    for name in ("HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY"):
        monkeypatch.delenv(name, raising=False)
        monkeypatch.delenv(name.lower(), raising=False)
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    (tmp_path / "token").write_text("renewed\n")
    found = reached(tmp_path, {"tokenFile": "token"}, **cluster)
    assert found.proxy == proxy
    assert found.headers() == {"Authorization": "Bearer renewed"}


def test_requests_and_connections_go_through_the_proxy():
    asked, logins = [], []

    class Proxy(BaseHTTPRequestHandler):
        def do_GET(self):
            asked.append(f"GET {self.path}")
            logins.append(self.headers["Proxy-Authorization"])
            self.send_response(200)
            self.end_headers()
            self.wfile.write(b'{"gitVersion": "v1"}')

        def do_CONNECT(self):
            asked.append(f"CONNECT {self.path}")
            logins.append(self.headers["Proxy-Authorization"])
            self.send_error(403)

        def log_message(self, *_):
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    proxy = f"http://me:it%27s@127.0.0.1:{server.server_port}"
    cluster = make_cluster("http://api.invalid:8080", **{"proxy-url": proxy})
    try:
        assert cluster.check_reachable() == "v1"
        with pytest.raises(UnansweredError):
            cluster.open_websocket("/exec")
    finally:
        server.shutdown()
        server.server_close()
    assert asked == ["GET http://api.invalid:8080/version", "CONNECT api.invalid:8080"]
    assert logins == ["Basic " + base64.b64encode(b"me:it's").decode()] * 2
