"""After plain `pulumi up`, the brokers are what the program says."""

import pytest

from tests.pulumi import second_year as steps
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.ledger import publish_all_along
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import consume
from warren.lab.monitoring import MONITORING

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]


def test_no_confirmed_message_is_lost_in_a_clusters_second_year(start_site):  # noqa: F811
    year = steps.SecondYear(*start_site("east", images=["4.2", "4.3"]), series="4.2")
    year.deploy()
    with publish_all_along(year.users, "orders", "") as ledger:
        ledger.await_confirms("east")
        year.update(replicas=3)
        year.assert_shape(3, "1Gi")
        steps.grow_during_an_alarm_with_a_new_cookie(year)
        steps.upgrade_series(year)
        year.update(replicas=5)
        steps.scale_in_after_a_refusal(year)
        steps.add_standby(year)
        steps.lose_first_volume(year)
        year.update("west", replicas=3, storage="3Gi")
        year.assert_shape(3, "3Gi", "west")
        ledger.await_confirms("east")
    year.stack.await_healthy()
    assert "went back in time" not in year.stack.warren("status", fails=None)
    year.stack.assert_no_difference()
    consume(year.users["east"], "east", "orders", set(ledger.confirmed))
    print(f"east has all {len(ledger.confirmed)} confirmed orders")


def test_drift_is_repaired_and_a_clients_queue_alerts(start_site):  # noqa: F811
    lab, site = start_site("east", images=[MONITORING])
    year = steps.SecondYear(lab, site)
    year.is_monitored = True
    year.deploy(replicas=3, storage="2Gi")
    year.stack.assert_no_difference()
    steps.fill_client_queues(year)
    steps.repair_drift(year)
    steps.await_client_alerts(year)
