"""Logins of a directory and by a token survive an upgrade, and stay out of warren's vhost."""

from __future__ import annotations

import contextlib
import json
import shutil
import time
from pathlib import Path

import jwt
import pika
import pytest

from tests.lab.automatic.estate import AUDIENCE, VOTERS, WITNESS, Voters
from tests.lab.conftest import ROOT
from tests.lab.messaging import VHOST as SHOP
from tests.lab.releases.commands import warren
from tests.lab.waiting import poll_until
from tests.releases import BASELINE, COMMITS
from tests.support.login_servers import serving_ldap_logins
from warren.components.settings.models.links.replication import VHOST
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.plan.comparison.versions import checkout

pytestmark = [
    pytest.mark.lab,
    pytest.mark.own_lab,
    pytest.mark.skipif(not shutil.which("apt-get"), reason="skipped: OpenLDAP comes from apt-get"),
]


class Upgraded(Voters):
    """One broker in each region. The witness has warren's vhost, and no plugin."""

    def adapt(self, config) -> None:
        super().adapt(config)
        config["warren:regions"]["east"]["broker"] = {"replicas": 1}

    def deploy(self, code: Path) -> None:
        warren(code, self.directory, "up", stack="roles")
        shown = warren(code, self.directory, "outputs", "--json", "--show-secrets", stack="roles")
        self.outputs = parse_stack_outputs(json.loads(shown))

    def issue_token(self) -> str:
        scopes = [f"{AUDIENCE}.{right}:*/*" for right in ("configure", "write", "read")]
        claims = {
            "sub": "outsider",
            "aud": AUDIENCE,
            "scope": scopes,
            "exp": int(time.time()) + 7200,
        }
        key = (self.issuer.directory / "ca.key").read_bytes()
        return jwt.encode(claims, key, "ES256", {"kid": "issuer"})

    def try_vhost(self, region: str, vhost: str, login: tuple[str, str]) -> str:
        """Creates and deletes a queue, unless the vhost is refused. Any other failure raises."""
        parameters = self.parameters(region, *login)
        parameters.virtual_host = vhost
        try:
            connection = pika.BlockingConnection(parameters)
        except pika.exceptions.ProbableAccessDeniedError as error:
            if "closed to logins from outside" not in str(error):
                raise
            return "refused"
        with connection:
            channel = connection.channel()
            channel.queue_delete(channel.queue_declare("", exclusive=True).method.queue)
        return "works"


def test_upgrade_locks_no_outside_login_out_and_keeps_warrens_vhost_closed(tmp_path):
    stack = Upgraded(tmp_path)
    with contextlib.ExitStack() as exits:
        exits.callback(stack.lab.down)
        stack.lab.up(VOTERS)
        host = stack.lab.state().place(WITNESS).gateway
        ldap = exits.enter_context(serving_ldap_logins(host, tmp_path))
        stack.login_servers = [ldap]
        stack.write_stack_file("east", 1)
        logins = [(ldap.user, ldap.password), ("outsider", stack.issue_token())]

        def try_logins(region: str, vhost: str) -> set[str]:
            return {poll_until(lambda x=x: stack.try_vhost(region, vhost, x)) for x in logins}

        stack.deploy(exits.enter_context(checkout(ROOT, COMMITS[BASELINE])))
        assert try_logins("east", SHOP) == {"works"}

        stack.deploy(ROOT)
        stack.settle()
        primary, standby = stack.sides()
        assert try_logins(primary, SHOP) == {"works"}
        assert try_logins(primary, VHOST) == try_logins(WITNESS, VHOST) == {"refused"}
        assert not any(stack.accepts(standby, *login) for login in logins)
