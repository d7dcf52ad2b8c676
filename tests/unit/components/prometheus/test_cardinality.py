"""How many series there may be: known before anything runs, and told by the plan."""

from dataclasses import replace

from tests.support.monitored_estate import scope
from tests.unit.components.prometheus.stacks import registered, stack
from warren.components.prometheus.cardinality import MAX_SERIES_INPUT, estimate_max_series
from warren.plan.monitoring import describe_series_limits


def test_series_estimate_grows_with_brokers_queues_and_links() -> None:
    west = scope("west")
    most = estimate_max_series(west)
    assert estimate_max_series(replace(west, brokers=[*west.brokers, "rabbitmq-3"])) > most + 600
    assert estimate_max_series(replace(west, queues=[])) < most
    assert estimate_max_series(replace(west, links=[])) < most


def test_plan_shows_maximum_series_per_monitored_region() -> None:
    steps = registered(stack(kind="own")).steps()
    east, west = sorted(
        (x.name, f"{int(x.inputs[MAX_SERIES_INPUT]):,}")
        for x in steps
        if MAX_SERIES_INPUT in x.inputs
    )
    (line,) = describe_series_limits(steps)
    both = f"{east[0]} {east[1]}, {west[0]} {west[1]}"
    assert (
        line
        == f"monitoring: maximum time series: {both}; with clients' queues, without active alerts"
    )
    assert list(describe_series_limits(registered(stack()).steps())) == []
