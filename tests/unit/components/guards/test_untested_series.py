"""The plugin moves to a RabbitMQ series that it was never tested with only on the stack's word."""

import pytest

from tests.unit.components.guards.updates import Update, deploy
from warren.components.guards import RefusedError

MEMBER = """failover=mq.Failover(
    primary="east", standby=["west"], peers={"west": {"host": "192.0.2.1", "cluster_name": "west"}}
)"""
ACCEPTED = 'accept_loss=["untested/4.5"]'


def write_program(series, *arguments):
    given = ", ".join([f'version="{series}", image="rabbitmq:{series}"', *arguments])
    return f'cluster("east", on("east"), authority=mq.CertificateAuthority("ca"), {given})'


ALONE, REPLICATED = write_program("4.5"), write_program("4.5", MEMBER)
TRIED = write_program("4.5", MEMBER, ACCEPTED)


def test_a_series_that_runs_without_the_plugin_is_refused_with_it():
    assert "never with" not in str(deploy(ALONE).warnings)
    update = Update(deploy(ALONE).outputs)
    with pytest.raises(RefusedError, match=r"(?s)east: .* never with 4\.5.*untested/4\.5"):
        update.run(REPLICATED)
    assert not [urn for urn in update.registered if ":StatefulSet::" in urn]


def test_a_series_that_runs_with_the_plugin_only_warns():
    assert "never with 4.5" in str(deploy(ALONE, TRIED, REPLICATED).warnings)


def test_accepting_one_series_does_not_accept_the_next():
    with pytest.raises(RefusedError, match=r"never with 4\.6"):
        deploy(ALONE, TRIED, write_program("4.6", MEMBER, ACCEPTED))
