"""A mistake names its cause in plain `pulumi up`, and the last good program deploys again."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.mistakes import THREE, TO_ONE, Newcomer
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.support.series import IMAGE

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

WRONG_PASSWORD = """
partner = mq.ExternalBroker("partner", uri=east.uri, ca=east.ca, user="app", password="wrong")
mq.FederationLink("in", source=partner, target=east, vhost=shop, exchanges="^orders$")
"""


@pytest.fixture
def site(start_site):  # noqa: F811
    return start_site("east")[1]


def test_a_newcomers_mistakes_are_named_and_undone(site):
    site.kubectl("east", "create", "namespace", "rabbitmq")
    user = Newcomer(site, existing_namespace=True, drain_timeout="10m")
    user.write_program()
    user.stack.pulumi("preview")
    said = user.update(replicas=3, storage_class="missing", fails=True)
    with user.start_update(replicas=3):
        user.await_warning("set `placement.host` to preferred")
        poll_until(user.brokers.list_ready)
    user.update()

    with user.keep_messages():
        user.stack.pulumi("destroy", "--yes", "--skip-preview")
        user.good |= THREE
        user.update()
        pods = user.list_pods()
        assert "lower-case" in user.update(storage_class="Premium_LRS", fails=True)
        user.raise_alarm()
        assert "rabbitmq-1 has a disk alarm" in user.update(**TO_ONE, fails=True)
        user.update()
        user.set_disk_limit("100MB")
        assert user.list_pods() == pods
    assert "Waiting: rabbitmq-0: it has no volume" in said
    assert "correct `storage_class`" in said
    user.stack.assert_no_difference()
    user.stack.pulumi("destroy", "--yes", "--skip-preview")


def deploy_without_a_node_for_three_minutes(user):
    with ThreadPoolExecutor() as pool:
        update = pool.submit(user.update)
        user.await_warning("`placement.node_selector`")
        time.sleep(180)  # an autoscaler's delay
        user.site.kubectl("east", "label", "nodes", "--all", "pool=brokers")
    return update.result()


def test_a_late_node_a_wrong_image_a_wrong_password_and_a_kept_queue_are_named(site):
    user = Newcomer(site, placement={"node_selector": {"pool": "brokers"}})
    user.queues.append("spare")
    assert "`placement.node_selector`" in deploy_without_a_node_for_three_minutes(user)
    with user.keep_messages():
        pods = user.list_pods()
        with user.start_update(image=f"{IMAGE}.66"):
            poll_until(lambda: "correct `image`" in user.stack.warren("status", fails=None))
        user.last_lines = WRONG_PASSWORD
        assert "Login was refused" in user.update(fails=True)
        user.last_lines = ""
        user.queues.remove("spare")
        assert "KEPT queue" in user.update()
        assert user.list_pods() == pods


def kill_removal_and_revert(user):
    with user.start_update(**TO_ONE, is_killed=True):
        poll_until(lambda: "warren/forgotten" in str(user.read_object("pvc/data-rabbitmq-2")))
    user.update()


def add_and_remove_autoscaler(user):
    user.update(replicas=5, autoscaling={"max_replicas": 7})
    assert len(user.list_pods()) == 5
    user.update()
    assert len(user.list_pods()) == 3
    user.stack.assert_no_difference()


def move_to_another_class(user):
    user.add_class("fast")
    user.update(storage_class="fast")
    for broker in ("rabbitmq-2", "rabbitmq-1", "rabbitmq-0"):
        user.stack.warren("forget", "--region", "east", broker, "--yes")
        assert user.read_object(f"pvc/data-{broker}")["spec"]["storageClassName"] == "fast"
    user.update(storage_class="fast")


def test_three_brokers_outlive_a_killed_removal_an_autoscaler_and_another_class(site):
    user = Newcomer(site, **THREE)
    user.update()
    for change in (kill_removal_and_revert, add_and_remove_autoscaler, move_to_another_class):
        with user.keep_messages():
            change(user)
