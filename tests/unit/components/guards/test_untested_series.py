"""The plugin moves to a RabbitMQ series that it was never tested with only on the stack's word."""

import pytest

from tests.support.projects import ignore_progress
from warren.components.guards import RefusedError

NEXT = {"broker.version": "4.4", "broker.image": "rabbitmq:4.4"}
REPLICATED = {**NEXT, "dr.replicate": "both"}


def test_an_untested_series_is_refused_until_it_is_accepted_and_stays_once_it_runs(deployed_stack):
    assert "never with 4.4" not in deployed_stack.list_warnings(NEXT)
    deployed_stack.engine(NEXT).up(ignore_progress)

    # The series runs, but not with the plugin.
    requests = [len(server.requests) for server in deployed_stack.servers.values()]
    with pytest.raises(RefusedError, match=r"(?s)west: .* never with 4\.4.*untested/4\.4"):
        deployed_stack.engine(REPLICATED).up(ignore_progress)
    assert [len(server.requests) for server in deployed_stack.servers.values()] == requests

    deployed_stack.engine({**REPLICATED, "accept_loss": ["untested/4.4"]}).up(ignore_progress)
    assert "regions.east.broker.version: warren's plugin" in deployed_stack.list_warnings(
        REPLICATED
    )

    later = {
        "broker.version": "4.5",
        "broker.image": "rabbitmq:4.5",
        "accept_loss": ["untested/4.4"],
    }
    with pytest.raises(RefusedError, match=r"never with 4\.5"):
        deployed_stack.engine(REPLICATED | later).preview(ignore_progress)
