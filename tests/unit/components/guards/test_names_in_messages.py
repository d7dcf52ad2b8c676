"""A user's name that looks like a stack file's key stands unchanged in a message."""

import pytest

from tests.support.refactorings import EAST
from tests.unit.components.guards.updates import Update, deploy
from warren.components import ArgumentError
from warren.components.guards import RefusedError

ESTATE = """
mq.Estate(
    "shop",
    domain="mq.example.com",
    regions={"east": {"cloud": "existing", "context": "east"}},
    broker={"service": {"type": "ClusterIP"}},
    dr={"primary": "east"},
    topology={"vhosts": {name: {} for name in %r}, "users": {}},
)
"""


def test_a_guard_keeps_the_names_of_removed_vhosts():
    with pytest.raises(RefusedError) as raised:
        deploy(ESTATE % ["shop", "dr.east", "stack file"], ESTATE % ["shop"])
    for name in ("dr.east", "stack file"):
        assert f"vhost '{name}' would be removed (topology.vhosts)" in str(raised.value)


def test_a_failovers_warning_keeps_the_vhost_and_the_queue():
    program = """
dr = mq.Failover(
    primary="east", standby=["west"],
    synchronous={"queues": [{"vhost": "dr.east"}, {"vhost": "shop"}], "without_standby": "refuse"},
)
ca = mq.CertificateAuthority("ca")
clusters = [
    mq.RabbitMQCluster(name, failover=dr, authority=ca, allowed_sources=["10.0.0.0/8"], opts=on(name))
    for name in ("east", "west")
]
mq.VirtualHost("shop", clusters=clusters, queues={"stack file": {"type": "classic"}})
"""
    vhost, queue = [text for text in Update().run(program).warnings if "synchronous" in text]
    assert "Failover: synchronous.queues[0].vhost: the stack does not declare 'dr.east'" in vhost
    assert "matches stack file (classic)" in queue


def test_a_vhosts_error_keeps_the_vhost_and_the_queue():
    vhost = '\nmq.VirtualHost("dr.east", clusters=[east], queues={"stack file": {"type": "fast"}})'
    with pytest.raises(ArgumentError, match=r"(?s)'dr\.east'.*queues\.stack file\.type: "):
        Update().run(EAST + vhost)
