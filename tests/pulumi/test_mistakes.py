"""A mistake names its cause in plain `pulumi up`, and the last good program deploys again."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.lab.automatic.ledger import publishing_everywhere
from tests.lab.waiting import poll_until
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.mistakes import THREE, TO_ONE, Newcomer
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.small_team import UP, SmallTeam
from tests.support.patience import PATIENCE
from warren.brokers.brokers import Brokers
from warren.clients.kubernetes import Cluster
from warren.lab.api import Lab

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

RELEASE_0_8 = "8d7e81a3"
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


def test_a_wrong_image_a_partners_wrong_password_and_a_kept_queue_are_named(site):
    user = Newcomer(site)
    user.queues.append("spare")
    user.update()
    with user.keep_messages():
        pods = user.list_pods()
        with user.start_update(image="lab.local/rabbitmq:4.3.66"):
            poll_until(lambda: "correct `image`" in user.stack.warren("status", fails=None))
        user.last_lines = WRONG_PASSWORD
        assert "Login was refused" in user.update(fails=True)
        user.last_lines = ""
        user.queues.remove("spare")
        assert "KEPT queue" in user.update()
        assert user.list_pods() == pods


def test_a_stack_files_mistakes_stop_no_broker(tmp_path):
    with SmallTeam(tmp_path, Lab(tmp_path / "lab")).running({"east": 3}) as team:
        cluster = Cluster(str(team.lab.kubeconfig), "lab-east", tmp_path)
        east = Brokers("east", cluster, team.outputs.namespace, print, PATIENCE)
        with publishing_everywhere(team, ["east"]) as ledger:
            ledger.wait_for_confirms("east")
        with team.change_config({"regions.east.storage_class.name": "Premium_LRS"}):
            assert "lower-case" in team.run(UP, code=None)
        east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "1000000GB")
        poll_until(lambda: east.fetch_cluster_state().alarms)
        with team.change_config(
            {"regions.east.broker.replicas": 1, "accept_loss[0]": "brokers/east"}
        ):
            assert "rabbitmq-1 has a disk alarm" in team.run(UP, code=None)
        assert len(east.list_ready()) == 3
        team.run(UP)
        east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "100MB")
        poll_until(lambda: team.status_now()["verdict"] == "healthy", team.status_now)
        team.consume("east", {name for _, name in ledger.confirmed})


def test_what_0_8_has_left_of_a_region_recovers_by_the_revert(site):
    user = Newcomer(site, site.export_release(RELEASE_0_8), **THREE)
    user.update()
    with user.keep_messages():
        user.update(storage_class="Premium_LRS", fails=True)
        assert not site.kubectl("east", "get", "statefulsets", "--output", "name")
        user.release = None
        user.update()


def test_brokers_that_0_8_has_stopped_in_an_alarm_come_back_by_the_revert(site):
    user = Newcomer(site, site.export_release(RELEASE_0_8), **THREE)
    user.update()
    with user.keep_messages():
        user.raise_alarm()
        with user.start_update(**TO_ONE):
            poll_until(lambda: len(user.list_pods()) == 1)
        user.release = None
        user.update()


def test_a_killed_removal_of_brokers_is_undone_by_the_revert(site):
    user = Newcomer(site, **THREE)
    user.update()
    with user.keep_messages():
        with user.start_update(**TO_ONE, is_killed=True):
            poll_until(lambda: "warren/forgotten" in str(user.read_object("pvc/data-rabbitmq-2")))
        user.update()


def test_brokers_move_to_another_class(site):
    user = Newcomer(site, **THREE)
    user.update()
    user.add_class("fast")
    with user.keep_messages():
        user.update(storage_class="fast")
        for broker in ("rabbitmq-2", "rabbitmq-1", "rabbitmq-0"):
            user.stack.warren("forget", "--region", "east", broker, "--yes")
            assert user.read_object(f"pvc/data-{broker}")["spec"]["storageClassName"] == "fast"
        user.update(storage_class="fast")


def test_brokers_that_an_autoscaler_has_added_go_with_it(site):
    user = Newcomer(site, **THREE)
    user.update()
    with user.keep_messages():
        user.update(replicas=5, autoscaling={"max_replicas": 7})
        assert len(user.list_pods()) == 5
        user.update()
        assert len(user.list_pods()) == 3
    user.stack.assert_no_difference()


def test_a_broker_that_gets_its_node_after_three_minutes_deploys(site):
    user = Newcomer(site, placement={"node_selector": {"pool": "brokers"}})
    with ThreadPoolExecutor() as pool:
        update = pool.submit(user.update)
        user.await_warning("`placement.node_selector`")
        time.sleep(180)  # an autoscaler's delay
        site.kubectl("east", "label", "nodes", "--all", "pool=brokers")
    assert "`placement.node_selector`" in update.result()
    user.stack.await_healthy()
