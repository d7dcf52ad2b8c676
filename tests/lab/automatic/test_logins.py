"""The fence inside the brokers holds for users of LDAP and of an HTTP backend."""

from __future__ import annotations

import contextlib
import shutil

import pytest

from tests.lab.automatic.estate import WITNESS, is_confirmed
from tests.lab.waiting import poll_until

pytestmark = [
    pytest.mark.lab,
    pytest.mark.own_lab,
    pytest.mark.skipif(not shutil.which("apt-get"), reason="skipped: OpenLDAP comes from apt-get"),
]


def test_a_primary_with_frozen_agents_stops_confirming_to_ldap_and_http_users(voters):
    primary, standby = "east", "west"  # East has three brokers.
    if voters.sides()[0] != primary:
        voters.up(primary, voters.role(WITNESS)["epoch"] + 1)
        voters.settle()
    logins = [(server.user, server.password) for server in voters.login_servers]
    with contextlib.ExitStack() as stack:
        channels = [stack.enter_context(voters.channel(primary, *login)) for login in logins]
        assert all(map(is_confirmed, channels))
        assert not any(voters.accepts(primary, user, "wrong") for user, _ in logins)
        assert not any(voters.accepts(standby, *login) for login in logins)

        voters.faults.freeze_agents(primary)
        poll_until(lambda: voters.accepts(standby))
        assert not any(map(is_confirmed, channels))
    for login in logins:
        assert not voters.accepts(primary, *login)
        with voters.channel(standby, *login) as channel:
            assert is_confirmed(channel)
