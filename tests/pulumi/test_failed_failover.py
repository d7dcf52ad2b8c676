"""Both remedies of docs/upgrading.md open the standby after a failover by 0.10.0 has failed."""

import logging
import re

import pytest

from tests.lab.automatic.ledger import publishing_everywhere
from tests.pulumi.conftest import ROOT, needs_pulumi, needs_root
from tests.pulumi.readme_stack import DEPLOY, FAIL_OVER, WAIT_FOR_HEALTH, start_team
from tests.releases import COMMITS

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]


def read_command():
    page = (ROOT / "docs" / "upgrading.md").read_text("utf-8")
    (command,) = re.findall(r"^ +(warren failover --stack prod .*)$", page, re.MULTILINE)
    return f".venv/bin/{command.replace('prod', 'shop')} --yes"


@pytest.mark.parametrize("remedy", ["update", "command"])
def test_west_opens_after_a_failed_failover_of_0_10_0(tmp_path, remedy):
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    with start_team(tmp_path) as team:
        team.run(
            "git -c user.name=Test -c user.email=t@example.com commit -qam Today --allow-empty"
        )
        team.run(f"git checkout -q {COMMITS['0.10.0']}\n{DEPLOY}\n{WAIT_FOR_HEALTH}")
        team.read_outputs()
        with publishing_everywhere(team) as ledger:
            ledger.wait_for_confirms("east")
        team.wait_until_replicated("west", "east")
        team.lab.cut("east")
        assert "metadata.managedFields must be nil" in team.run(FAIL_OVER, code=None)

        if remedy == "command":
            team.run(read_command())
            assert team.fence("west")["open"]
        team.run("git checkout -q -\npulumi up")
        role = team.fence("west")
        assert (role["open"], role["epoch"]) == (True, 3 if remedy == "command" else 2)
        team.consume("west", {name for _, name in ledger.confirmed})
