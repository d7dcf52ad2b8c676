"""An import keeps what RabbitMQ 4.4 adds, and names what it changes."""

import pytest

from tests.unit.warren.setup.importing.conversion import converted

OAUTH = "auth_backends.1 = rabbit_auth_backend_oauth2\nauth_oauth2.resource_server_id = mq\n"


def test_a_stream_keeps_its_initial_offset():
    arguments = {"x-queue-type": "stream", "x-stream-initial-offset": 1000}
    settings, _ = converted(
        rabbit_version="4.4.2",
        vhosts=[{"name": "shop"}],
        queues=[{"vhost": "shop", "name": "log", "durable": True, "arguments": arguments}],
    )
    stream = settings.topology.vhosts["shop"].queues["log"]
    assert (stream.type, stream.arguments) == ("stream", {"x-stream-initial-offset": 1000})


@pytest.mark.parametrize(
    ("conf", "version", "is_named"),
    [(OAUTH, "4.3.9", True), (OAUTH, "4.4.2", False), ("", "4.3.9", False)],
)
def test_the_stricter_discovery_is_named_only_to_those_who_meet_it(conf, version, is_named):
    _, report = converted(conf, rabbit_version=version, vhosts=[{"name": "shop"}])
    assert ("auth_oauth2.discovery.verify_issuer" in report) is is_named
