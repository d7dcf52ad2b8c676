"""`remote_write`, from a real Prometheus with warren's configuration to another one, on loopback."""

import base64
import json
import socket
import ssl
import subprocess
import urllib.request
from contextlib import contextmanager, suppress

import pytest
import yaml

from tests.lab.waiting import poll_until
from tests.support.monitored_estate import scope
from warren.components.prometheus import configuration as prometheus
from warren.components.prometheus import remote_write
from warren.components.prometheus.yaml_files import render_yaml
from warren.components.settings.models.remote_write import RemoteWrite
from warren.lab.pki import CertificateAuthority

PASSWORD, PASSWORD_HASH = (
    "of the test",
    "$2b$04$HflUprOxVJcUpvUuSfiUgOnpYWCGHMue.uPzkc4kowI6TpWssEjEe",
)


def find_free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


@contextmanager
def run_prometheus(space, name: str, port: int, *flags: str):
    with (space.path / f"{name}.log").open("w") as log:
        process = subprocess.Popen(
            [
                "chroot",
                str(space.root),
                "/usr/bin/env",
                "-i",
                "PATH=/usr/bin:/bin",
                "prometheus",
                f"--config.file={space.directory}/{name}.yaml",
                f"--storage.tsdb.path={space.directory}/{name}",
                f"--web.listen-address=127.0.0.1:{port}",
                *flags,
            ],
            stdout=log,
            stderr=log,
        )
    try:
        yield
    finally:
        process.kill()
        process.wait()


def test_another_prometheus_receives_the_series_with_their_stack(tools, tmp_path):
    authority, port = CertificateAuthority(tmp_path, "x"), find_free_port()
    certificate, key = authority.issue("a", "a", addresses=["127.0.0.1"])
    ca = authority.certificate_file.read_text()
    server = RemoteWrite.model_validate(
        {
            "url": f"https://127.0.0.1:{port}/api/v1/write",
            "ca": ca,
            "basic_auth": {"username": "mq", "secret_name": "login"},
        }
    )
    config = yaml.safe_load(
        prometheus.render_prometheus_files(scope("west"), [server])["prometheus.yaml"]
    )
    # There are no brokers and no Alertmanager here: a rule makes the series.
    del config["scrape_configs"], config["alerting"]
    config["rule_files"] = ["rules.yaml"]
    rule = {"record": "warren:broker_expected", "expr": "vector(1)"}
    files = {
        "sender.yaml": render_yaml(config).replace(remote_write.SECRETS_DIRECTORY, "secrets"),
        "rules.yaml": render_yaml({"groups": [{"name": "x", "interval": "1s", "rules": [rule]}]}),
        "secrets/login/password": PASSWORD,
        "receiver.yaml": "{}",
        "tls.crt": certificate.read_text(),
        "tls.key": key.read_text(),
        "web.yaml": render_yaml(
            {
                "tls_server_config": {"cert_file": "tls.crt", "key_file": "tls.key"},
                "basic_auth_users": {"mq": PASSWORD_HASH},
            }
        ),
    }
    query = urllib.request.Request(
        f"https://127.0.0.1:{port}/api/v1/query?query={rule['record']}",
        headers={"Authorization": f"Basic {base64.b64encode(f'mq:{PASSWORD}'.encode()).decode()}"},
    )
    trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cadata=ca))
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), trust)

    def query_receiver():
        with suppress(OSError), opener.open(query, timeout=10) as answer:
            return json.load(answer)["data"]["result"]

    with tools.workspace(files) as space:
        receives = (
            "--web.enable-remote-write-receiver",
            f"--web.config.file={space.directory}/web.yaml",
        )
        with run_prometheus(space, "receiver", port, *receives), run_prometheus(space, "sender", 0):
            (series,) = poll_until(
                query_receiver,
                lambda: [file.read_text()[-1500:] for file in space.path.glob("*.log")],
            )
    labels = {"stack": scope("west").stack, "region": "west", "namespace": "rabbitmq"}
    assert series["metric"] == {"__name__": rule["record"], **labels}


@pytest.mark.parametrize(
    "server",
    [
        {"url": "https://metrics.example.com/write", "authorization": {"secret_name": "login"}},
        {
            "url": "https://aps-workspaces.us-east-1.amazonaws.com/workspaces/ws-1/api/v1/remote_write",
            "sigv4": {},
        },
    ],
    ids=["token", "aws"],
)
def test_promtool_accepts_each_login(tools, server):
    """It only parses: a running Prometheus would look for credentials. Debian's build has no `azuread`."""
    files = prometheus.render_prometheus_files(scope("west"), [RemoteWrite.model_validate(server)])
    with tools.workspace(files) as space:
        done = space.run("promtool check config --syntax-only prometheus.yaml")
    assert done.code == 0, done.output
