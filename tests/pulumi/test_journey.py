"""One journey with the real `pulumi`, for `make test-all`: the README's stack file, with monitoring.

The tests build on one another, in their order.
"""

import contextlib
import logging
import shutil

import dns.exception
import dns.resolver
import pytest

from tests.lab.automatic.ledger import Ledger, publishing_everywhere
from tests.lab.kube import run_in_broker
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_root
from tests.pulumi.readme_stack import DEPLOY, FAIL_OVER, PREVIEW, WAIT_FOR_HEALTH, start_team

pytestmark = [
    pytest.mark.engine,
    pytest.mark.skipif(
        shutil.which("pulumi") is None,
        reason="the deployment and the failover by the real Pulumi were NOT TESTED: no `pulumi` on PATH",
    ),
    needs_root,
]

UP = "pulumi up --skip-preview"

# A client's declaration would be converted to a quorum queue.
FILL_CLASSIC_QUEUE = """
Type = [{<<"x-queue-type">>, longstr, <<"classic">>}],
rabbit_amqqueue:declare(rabbit_misc:r(<<"shop">>, queue, <<"local">>), true, false, Type, none, <<"test">>),
Exchange = rabbit_misc:r(<<"shop">>, exchange, <<>>),
Content = rabbit_basic:build_content(rabbit_basic:properties([]), <<"stranded">>),
{ok, Message} = mc_amqpl:message(Exchange, <<"local">>, Content),
[rabbit_queue_type:publish_at_most_once(Exchange, Message) || _ <- lists:seq(1, 100)], ok.
"""


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    with start_team(tmp_path_factory.mktemp("journey")) as team:
        yield team


@pytest.fixture(scope="module")
def confirmed():
    """The messages that east has confirmed, of which west may lack the last until east is back."""
    return set()


def list_names(ledger: Ledger, region: str) -> set[str]:
    return {name for where, name in list(ledger.confirmed) if where == region}


def test_the_stack_is_deployed_and_healthy(team):
    team.run(DEPLOY)
    assert "HEALTHY" in team.run(WAIT_FOR_HEALTH)
    team.read_outputs()


def test_an_edit_is_previewed_and_reaches_the_brokers(team):
    team.set_config({"topology.vhosts.shop.queues.invoices.type": "quorum"})
    assert 'queues.invoices {"type": "quorum"}' in team.run(PREVIEW)
    team.run(UP)
    for region in team.outputs.regions:
        assert "invoices" in run_in_broker(team, region, "rabbitmqctl", "list_queues", "-p", "shop")


def test_a_switchover_that_would_strand_messages_fails_and_changes_no_role(team):
    def list_obstacles():
        return [item["text"] for item in team.replica("west", "east").get("obstacles", ())]

    reason = "unprotected: shop/local: 100 messages"
    run_in_broker(team, "east", "rabbitmqctl", "eval", FILL_CLASSIC_QUEUE)
    poll_until(lambda: reason in str(list_obstacles()), list_obstacles)
    with team.change_config({"dr.primary": "west", "dr.standby[0]": "east", "dr.epoch": 2}):
        said = " ".join(team.run(UP, code=None).split())
    assert reason in said
    assert "switchover/west" in said
    for region in team.outputs.regions:
        role = team.fence(region)
        assert (role["primary"], role["epoch"], role["declared_epoch"]) == ("east", 1, 1)
    assert team.run("pulumi stack output primary").split()[0] == "east"
    run_in_broker(team, "east", "rabbitmqctl", "delete_queue", "-p", "shop", "local")
    team.run(UP)
    poll_until(lambda: not list_obstacles(), list_obstacles)


def test_the_failover_opens_west_with_what_was_replicated(team, confirmed):
    with publishing_everywhere(team) as ledger:
        ledger.wait_for_confirms("east")
        replicated = list_names(ledger, "east")
        team.wait_until_replicated("west", "east")
        team.lab.cut("east")
        assert "west has opened to applications" in team.run(FAIL_OVER)
        ledger.wait_for_confirms("west")
    assert ledger.list_overlaps() == []
    late = list_names(ledger, "east") - replicated
    confirmed |= late - team.consume("west", replicated | list_names(ledger, "west"))


def test_the_global_name_leads_to_west(team):
    client = team.read_json(".venv/bin/warren client --stack shop --user consumer --json")
    resolver = dns.resolver.Resolver(configure=False)
    resolver.nameservers = client["name_servers"]
    west = team.outputs.regions["west"].host

    def resolve_name():
        with contextlib.suppress(dns.exception.DNSException):  # east's servers do not answer
            return [str(one) for one in resolver.resolve(client["host"])]

    poll_until(lambda: resolve_name() == [west], resolve_name)


def test_east_returns_closed_and_no_confirmed_message_is_missing(team, confirmed):
    team.lab.heal("east")
    poll_until(lambda: team.fence("east").get("open") is False)
    team.run(f"pulumi config rm --path warren:dr.lost\n{UP}")
    assert "HEALTHY" in team.run(WAIT_FOR_HEALTH)
    team.consume("west", confirmed)
    team.run("pulumi preview --expect-no-changes")
