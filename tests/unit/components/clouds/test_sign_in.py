"""How a kubeconfig of ours gets its token: the real kubelogin and gke-gcloud-auth-plugin, run without a
network. tests/unit/workflows runs kubelogin with the workflow's environment.

gke-gcloud-auth-plugin is no Go module that can be had from a proxy: it is run where it is on PATH (Google's
package google-cloud-cli-gke-gcloud-auth-plugin).
"""

import json
import shutil
import subprocess
from http.server import BaseHTTPRequestHandler
from typing import get_args

import pytest
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.support.cloud_regions import REGIONS
from tests.support.loopback import serving_on_loopback
from tests.support.programs import kubelogin
from tests.unit.components.clouds.plans import built
from warren.components.clouds.azure.control_plane import ENTRA_SERVER
from warren.components.settings.models.clouds.azure import AzureRegion

LOGINS = [
    login for login in get_args(AzureRegion.model_fields["login"].annotation) if login != "msi"
]
"""Without that of a managed identity, which asks the machine's metadata service and no login server."""
LOGIN_SERVERS = {
    "westeurope": "login.microsoftonline.com:443",
    "chinanorth3": "login.chinacloudapi.cn:443",
    "usgovvirginia": "login.microsoftonline.us:443",
}
RUN_SECONDS = 480

GKE_PLUGIN = shutil.which("gke-gcloud-auth-plugin")


class Proxy(BaseHTTPRequestHandler):
    """Lets nothing out, and keeps who was asked for."""

    def do_CONNECT(self) -> None:
        self.asked.append(self.path)
        self.send_error(502)

    do_GET = do_POST = do_CONNECT  # noqa: N815


@pytest.fixture
def proxy():
    """A proxy on loopback, and what it was asked for."""
    asked = []
    with serving_on_loopback(type("Proxied", (Proxy,), {"asked": asked})) as url:
        yield url, asked


def read_exec_entry(cloud="azure", **changes):
    """The exec entry of a region's kubeconfig."""
    return json.loads(built(cloud, **changes)[1]["kubeconfig"])["users"][0]["user"]["exec"]


def shut_in(folder, proxy_url):
    """What a program sees: its home, no other program, and the proxy as the only way out."""
    home, url = str(folder), proxy_url
    return {"PATH": home, "HOME": home, "HTTP_PROXY": url, "HTTPS_PROXY": url}


def environment(folder, proxy_url):
    token = folder / "token"
    token.write_text("x.y.z", "utf-8")
    return {
        **shut_in(folder, proxy_url),
        # What the workload identity webhook sets.
        "AZURE_CLIENT_ID": "00000000-0000-4000-8000-000000000009",
        "AZURE_FEDERATED_TOKEN_FILE": str(token),
    }


def run(program, arguments, env):
    """Exit code, standard output and errors."""
    command = [str(program), *arguments]
    streams = {"capture_output": True, "text": True, "timeout": RUN_SECONDS}
    done = subprocess.run(command, env=env, check=False, **streams)
    return done.returncode, done.stdout, done.stderr


@pytest.mark.soak
@pytest.mark.parametrize("location", LOGIN_SERVERS)
def test_kubelogin_asks_the_login_server_of_the_regions_cloud(location, proxy, tmp_path):
    url, asked = proxy
    entry = read_exec_entry(login="workloadidentity", location=location)
    code, _, errors = run(kubelogin(), entry["args"], environment(tmp_path, url))
    assert code == 1
    assert "failed to get token" in errors
    assert set(asked) == {LOGIN_SERVERS[location]}


REFUSED_AT = {
    "azurecli": "failed to get token: AzureCLICredential: executable not found on path",
    "azd": "failed to get token: AzureDeveloperCLICredential: executable not found on path",
    "devicecode": "failed to authenticate: unable to resolve an endpoint",
    "workloadidentity": "failed to get token: WorkloadIdentityCredential: unable to resolve an endpoint",
}
"""Where each login ends that has no network and no other program: at getting the token."""


@pytest.mark.soak
@pytest.mark.parametrize("login", LOGINS)
def test_every_kubelogin_mode_accepts_its_arguments(login, proxy, tmp_path):
    url, _ = proxy
    env = environment(tmp_path, url)
    if login != "workloadidentity":
        # Nobody sets these for a person at a terminal.
        env = {key: value for key, value in env.items() if not key.startswith("AZURE_")}
    code, _, errors = run(kubelogin(), read_exec_entry(login=login)["args"], env)
    assert code == 1
    assert REFUSED_AT[login] in errors, errors


AZ = """#!/bin/sh
echo "$@" >> "$HOME/asked"
echo '{"accessToken": "a.b.c", "expiresOn": "2099-01-01 00:00:00.000000", "expires_on": 4070908800}'
"""


@pytest.mark.soak
def test_kubelogin_gives_kubectl_the_token_that_az_has(tmp_path):
    az = tmp_path / "az"
    az.write_text(AZ, "utf-8")
    az.chmod(0o755)
    env = {"PATH": f"{tmp_path}:/bin:/usr/bin", "HTTPS_PROXY": "http://127.0.0.1:1"}
    code, output, errors = run(
        kubelogin(), read_exec_entry()["args"], {**env, "HOME": str(tmp_path)}
    )
    assert code == 0, errors
    credential = json.loads(output)
    assert credential["kind"] == "ExecCredential"
    assert credential["apiVersion"] == read_exec_entry()["apiVersion"]
    assert credential["status"]["token"] == "a.b.c"
    asked = (tmp_path / "asked").read_text("utf-8")
    assert ENTRA_SERVER in asked
    assert REGIONS["azure"]["tenant"] in asked


def test_gke_plugin_uses_application_default_credentials() -> None:
    entry = read_exec_entry("gcp")
    assert entry["command"] == "gke-gcloud-auth-plugin"
    assert entry["args"] == ["--use_application_default_credentials"]


class TokenServer(Proxy):
    """Also gives a token for a service account's signed word, as Google's does."""

    def do_POST(self):
        self.asked.append(self.path)
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(b'{"access_token": "a.b.c", "expires_in": 3600, "token_type": "Bearer"}')


@pytest.fixture
def google(tmp_path):
    """An environment signed in as a made-up service account, with tokens of loopback; and who was asked."""
    asked = []
    with serving_on_loopback(type("Google", (TokenServer,), {"asked": asked})) as url:
        key = rsa.generate_private_key(65537, 2048).private_bytes(
            Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()
        )
        account = {
            "type": "service_account",
            "project_id": "example",
            "private_key_id": "1",
            "private_key": key.decode(),
            "client_email": "deployer@example.iam.gserviceaccount.com",
            "client_id": "1",
            "token_uri": f"{url}/token",
        }
        (tmp_path / "account.json").write_text(json.dumps(account), "utf-8")
        signed_in = {"GOOGLE_APPLICATION_CREDENTIALS": str(tmp_path / "account.json")}
        yield {**shut_in(tmp_path, url), **signed_in}, asked


@pytest.mark.skipif(GKE_PLUGIN is None, reason="gke-gcloud-auth-plugin is not on PATH")
def test_the_gke_plugin_gives_kubectl_a_token_without_gcloud(google):
    environment, asked = google
    entry = read_exec_entry("gcp")
    # As kubectl tells it (client-go, exec credential plugins).
    asking = {"kind": "ExecCredential", "spec": {"interactive": False}}
    asking |= {"apiVersion": entry["apiVersion"]}
    env = {**environment, "KUBERNETES_EXEC_INFO": json.dumps(asking)}
    code, output, errors = run(GKE_PLUGIN, entry["args"], env)
    assert code == 0, errors
    credential = json.loads(output)
    assert (credential["kind"], credential["apiVersion"]) == ("ExecCredential", entry["apiVersion"])
    assert credential["status"]["token"] == "a.b.c"
    assert asked == ["/token"]
    # Without the flag it is gcloud's account, which a pipeline has not.
    code, _, errors = run(GKE_PLUGIN, [], env)
    assert code != 0
    assert "gcloud" in errors
