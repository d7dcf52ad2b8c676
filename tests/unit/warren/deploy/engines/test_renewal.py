"""`warren renew` with the embedded engine; tests/pulumi/test_renewal.py has the real one."""

import base64
import json
from dataclasses import replace
from datetime import timedelta

import pytest
from typer.testing import CliRunner

from tests.support.aged_certificates import age_certificate
from tests.support.api_server import ApiServer
from tests.support.projects import run_embedded_up
from warren.cli.app import app
from warren.errors import WarrenError
from warren.plan.renewal import replace_certificates
from warren.plan.state import StackState
from warren.project.certificates import parse_certificates
from warren.project.project import read_project
from warren.values import reveal_secrets

PROGRAM = """
import pulumi, pulumi_kubernetes as k
from warren.components.rabbitmq.certificates import Certificate, CertificateArgs, CertificateAuthority
from warren.components.shared.kubernetes import encode_secret_data
ca = CertificateAuthority("ca")
for region in ("east", "west"):
    cloud = pulumi.ComponentResource("warren:clouds:ExistingCluster", region)
    provider = k.Provider(region, kubeconfig=region, context="test",
                          opts=pulumi.ResourceOptions(parent=cloud))
    for use, hours in (("link", 90 * 24), ("server", 1)):
        made = Certificate(f"{region}-{use}", CertificateArgs(ca, use, ["client_auth"], 365 * 24, hours))
        files = {"ca.crt": ca.certificate, "tls.crt": made.certificate, "tls.key": made.private_key}
        content = {"data": encode_secret_data(files)} if use == "link" else {"string_data": files}
        k.core.v1.Secret(f"{region}-{use}", metadata={"name": use, "namespace": "space"}, **content,
                         opts=pulumi.ResourceOptions(provider=provider))
pulumi.export("ca", ca.certificate)
"""
SECRETS = "/api/v1/namespaces/space/secrets"


class Stack:
    def __init__(self, directory, servers) -> None:
        self.directory, self.servers = directory, servers
        for name, server in servers.items():
            (directory / name).write_text(server.kubeconfig())
        (directory / "Pulumi.yaml").write_text("name: small\nruntime: python\n")
        (directory / "Pulumi.dev.yaml").write_text("config: {}\n")
        (directory / "__main__.py").write_text(PROGRAM)
        run_embedded_up(read_project(directory, "dev"))
        for server in servers.values():
            server.requests.clear()

    def age(self, name: str, days: int) -> None:
        state = StackState(self.directory / ".warren" / "dev")
        named = {
            item.type.rpartition(":")[2]: item
            for item in state.entries.values()
            if item.name == name
        }
        signed, secret = named["LocallySignedCert"], named["Secret"]
        plain = reveal_secrets(signed.outputs)
        aged = age_certificate(plain["certPem"], plain["caPrivateKeyPem"], timedelta(days))
        state.put(replace(signed, outputs=signed.outputs | aged))
        state.put(replace(secret, inputs=replace_certificates(secret.inputs, [aged["certPem"]])))

    def renew(self, *flags: str, code: int = 0):
        done = CliRunner().invoke(app, ["renew", "--json", "--cwd", str(self.directory), *flags])
        assert done.exit_code == code, (done.output, done.exception)
        return json.loads(done.stdout)

    def list_written(self) -> list[str]:
        return [
            f"{name}-{path.rpartition('/')[2]}"
            for name, server in self.servers.items()
            for _, path in server.requests
        ]

    def read_files(self, region: str, name: str) -> dict[str, str]:
        applied = self.servers[region].objects[f"{SECRETS}/{name}"]["applied"]
        decoded = {
            key: base64.b64decode(text).decode() for key, text in applied.get("data", {}).items()
        }
        return decoded | applied.get("stringData", {})


@pytest.fixture
def stack(tmp_path, server):
    west = ApiServer()
    west.identity = "uid-of-west"
    yield Stack(tmp_path, {"east": server, "west": west})
    west.close()


def test_only_the_due_certificate_changes_and_the_program_is_not_run(stack: Stack) -> None:
    before = stack.read_files("east", "link")
    stack.age("east-link", 89)
    stack.age("west-link", 91)
    (stack.directory / "__main__.py").write_text("raise SystemExit('an undeployed change')")
    due = [{"region": "east", "certificates": ["east-link"], "secrets": ["east-link"], "error": ""}]

    assert stack.renew("--dry-run")["regions"] == due
    assert stack.list_written() == []
    assert stack.renew("--yes") == {
        "schema": "warren.renew/1",
        "regions": due,
        "lost": [],
        "done": True,
    }
    assert stack.list_written() == ["east-link"]
    after = stack.read_files("east", "link")
    assert [key for key in before if before[key] != after[key]] == ["tls.crt"]
    assert not parse_certificates(after["tls.crt"])[0].is_ending()
    assert stack.renew()["regions"] == []


def test_a_short_renew_before_leaves_no_certificate_that_status_warns_of(stack: Stack) -> None:
    stack.age("west-server", 29)
    assert [item["certificates"] for item in stack.renew("--yes")["regions"]] == [["west-server"]]
    assert not parse_certificates(stack.read_files("west", "server")["tls.crt"])[0].is_ending()
    assert set(run_embedded_up(read_project(stack.directory, "dev"))) == {"same"}


def test_a_region_that_fails_holds_up_no_other_and_is_made_up_for(
    stack: Stack, monkeypatch
) -> None:
    before = stack.read_files("east", "link")["tls.crt"]
    stack.age("east-link", 1)
    stack.age("west-link", 1)
    with monkeypatch.context() as patch:
        patch.setattr(stack.servers["east"], "_apply", lambda *_: (403, {"message": "no right"}))
        errors = {item["region"]: item["error"] for item in stack.renew("--yes", code=1)["regions"]}
    assert "no right" in errors["east"]
    assert errors["west"] == ""
    assert [item["secrets"] for item in stack.renew("--yes")["regions"]] == [["east-link"]]
    assert stack.read_files("east", "link")["tls.crt"] != before


def test_a_lost_region_is_named_and_not_contacted(stack: Stack) -> None:
    stack.age("east-link", 1)
    (stack.directory / "Pulumi.dev.yaml").write_text("config: {'warren:dr': {lost: [east]}}\n")
    assert [item["region"] for item in stack.renew("--yes")["lost"]] == ["east"]
    assert stack.list_written() == []


def test_a_stack_without_state_is_not_reported_as_renewed(make_project) -> None:
    arguments = [
        "renew",
        "-s",
        "test",
        "--engine",
        "embedded",
        "--cwd",
        str(make_project().directory),
    ]
    error = CliRunner().invoke(app, arguments).exception
    assert isinstance(error, WarrenError)
    assert error.exit_code == 3


def test_a_new_default_lifetime_replaces_no_running_certificate(stack: Stack) -> None:
    longer = PROGRAM.replace("365 * 24, hours", "395 * 24, hours, keeps_validity=True")
    (stack.directory / "__main__.py").write_text(longer)
    assert set(run_embedded_up(read_project(stack.directory, "dev"))) == {"same"}
