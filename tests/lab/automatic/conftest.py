"""A primary, a standby and a witness, on a lab of their own, which all tests of this area share."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.lab.automatic.estate import VOTERS, WITNESS, Voters
from tests.lab.fenced import running_stack
from tests.support.login_servers import serving_http_logins, serving_ldap_logins


@pytest.fixture(scope="package")
def regions(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Voters]:
    """The login servers are there from the start, since adding them restarts every broker."""
    with contextlib.ExitStack() as exits:

        def start_with_login_servers(directory: Path) -> Voters:
            estate = Voters(directory)
            exits.callback(estate.lab.down)
            estate.lab.up(VOTERS)
            host = estate.lab.state().place(WITNESS).gateway
            servers = [serving_http_logins(host)]
            if shutil.which("apt-get"):
                servers.append(serving_ldap_logins(host, tmp_path_factory.mktemp("ldap")))
            estate.login_servers = [exits.enter_context(server) for server in servers]
            return estate

        with running_stack(
            tmp_path_factory.mktemp("automatic"), start_with_login_servers
        ) as estate:
            yield estate


@pytest.fixture
def voters(regions: Voters, refusals_are_expected: None) -> Voters:
    """The regions without a fault, when a lost primary would be replaced. Either one may be primary."""
    regions.settle()
    return regions
