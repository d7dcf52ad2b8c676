"""A program with one cluster, and the edits of its second year. Each is deployed by plain `pulumi up`."""

import sys
import time

from tests.lab.waiting import poll_until
from tests.pulumi.own_stacks import OwnStack, consume, name_messages, open_channel, publish
from tests.support.patience import PATIENCE
from warren.brokers.brokers import Brokers
from warren.brokers.cluster_state import broker_names
from warren.clients.kubernetes import Cluster
from warren.clients.prometheus import open_prometheus

_PROGRAM = """
import pulumi
import pulumi_kubernetes as kubernetes

import warren.components as mq

authority, roles = mq.CertificateAuthority("ca"), {roles}
dr = roles and mq.Failover(**roles)
clusters = [
    mq.RabbitMQCluster(
        name, failover=dr, authority=authority, allowed_sources=["10.0.0.0/8"],
        placement={{"host": "preferred"}}, service={{"deregistration_delay": "0s"}},
        opts=pulumi.ResourceOptions(provider=kubernetes.Provider(name, context=name)), **more,
    )
    for name, more in {clusters}.items()
]
shop = mq.VirtualHost(
    "shop",
    clusters=clusters,
    exchanges={{"orders": {{"type": "fanout"}}}},
    queues={{"orders": {{}}, "audit": {{}}, "log": {{"type": "stream"}}}},
    bindings=[{{"exchange": "orders", "queue": name}} for name in ("orders", "audit", "log")],
    users={{"app": {{"role": "application", "permissions": {{"shop": {permissions}}}}}}},
)
if {is_monitored}:
    alerts = {{"QueueDeep": {{"for": "0s"}}}}
    mq.Monitoring("east", cluster=clusters[0], thresholds={{"queue_ready": 10}}, alerts=alerts)
pulumi.export("credentials", shop.user_credentials)
"""


def name_series(series):
    return {"image": f"lab.local/rabbitmq:{series}", "version": series}


class SecondYear:
    def __init__(self, lab, site, series="4.3"):
        self.lab, self.site, self.stack = lab, site, OwnStack(site, "shop")
        self.clusters, self.roles, self.is_monitored = {"east": name_series(series)}, None, False

    def write_program(self):
        permissions = dict.fromkeys(("configure", "write", "read"), "^(?!warren[.]).*")
        self.stack.write_text(_PROGRAM.format(**vars(self), permissions=permissions))

    def update(self, region="east", *, fails=False, **arguments):
        self.clusters[region] |= arguments
        self.write_program()
        return self.stack.up(fails=fails)

    def deploy(self, **arguments):
        self.update(**arguments)
        self.users = {
            name: one["app"] for name, one in self.stack.read_outputs()["credentials"].items()
        }

    def reach(self, region="east"):
        cluster = Cluster(self.site.environment["KUBECONFIG"], region, self.site.directory)
        return Brokers(region, cluster, "rabbitmq", print, PATIENCE)

    def list_pods(self):
        return {pod["metadata"]["uid"] for pod in self.reach().fetch_pods().values()}

    def assert_shape(self, count, size, region="east"):
        """Looks once, since the update has promised it."""
        brokers, names = self.reach(region), set(broker_names(count))
        state = brokers.fetch_cluster_state()
        assert state.members == state.running.keys() == names
        assert {queue.type for queue in state.replicated_queues} == {"quorum", "stream"}
        assert [queue for queue in state.replicated_queues if queue.members != names] == []
        claims = [brokers.cluster.get(brokers.claim_ref(name)) for name in names]
        assert {claim["status"]["capacity"]["storage"] for claim in claims} == {size}


def grow_during_an_alarm_with_a_new_cookie(year):
    east, pods = year.reach(), year.list_pods()

    def read_cookies():
        return {
            east.run_command(name, "sh", "-c", "sha256sum ~/.erlang.cookie")
            for name in east.list_ready()
        }

    old = read_cookies()
    east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "1000000GB")
    poll_until(lambda: east.fetch_cluster_state().alarms)
    year.update(storage="2Gi", cookie_generation=2)
    east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "100MB")
    year.assert_shape(3, "2Gi")
    (new,) = read_cookies()
    assert new not in old
    assert year.list_pods() == pods


def upgrade_series(year):
    year.update(**name_series("4.3"))
    assert {one[:4] for one in year.reach().fetch_cluster_state().running.values()} == {"4.3."}


def scale_in_after_a_refusal(year):
    east, pods = year.reach(), year.list_pods()
    declare = (
        'rabbit_amqqueue:declare(rabbit_misc:r(<<"shop">>, queue, <<"local">>), true, false, '
        '[{<<"x-queue-type">>, longstr, <<"classic">>}, '
        '{<<"x-queue-leader-locator">>, longstr, <<"client-local">>}], none, <<"test">>).'
    )
    east.run_command("rabbitmq-4", "rabbitmqctl", "eval", declare)
    assert "classic queue shop/local is only on rabbitmq-4" in year.update(replicas=3, fails=True)
    assert year.list_pods() == pods
    year.assert_shape(5, "2Gi")
    east.run_command("rabbitmq-4", "rabbitmqctl", "delete_queue", "--vhost", "shop", "local")
    year.update()
    year.assert_shape(3, "2Gi")


def add_standby(year):
    year.lab.up(["west"])
    year.site.copy_kubeconfig(year.lab.kubeconfig)
    year.roles, year.clusters["west"] = {"primary": "east", "standby": ["west"]}, {"storage": "2Gi"}
    year.deploy()


def lose_first_volume(year):
    east = year.reach()
    name = east.cluster.get(east.claim_ref("rabbitmq-0"))["spec"]["volumeName"]
    (disk,) = year.lab.region("east").volumes.glob(f"*{name}")
    disk.rename(disk.with_name("lost"))
    east.cluster.delete(east.object_ref("Pod", "rabbitmq-0"))
    poll_until(
        lambda: (
            "forget --region east rabbitmq-0" in year.stack.warren("status", "--json", fails=None)
        )
    )
    year.stack.warren("forget", "--region", "east", "rabbitmq-0", "--yes")
    year.assert_shape(3, "2Gi")


def repair_drift(year):
    east = year.reach()
    year.site.environment |= {"STACK": "dev", "RUNNER_TEMP": str(year.site.directory)}
    check = (sys.executable, "-m", "warren.deploy.pipeline", "check-brokers")
    with open_channel(year.users["east"], "east") as channel:
        for key in ("", "#"):
            channel.queue_unbind("audit", "orders", key)
    member = ("--vhost", "shop", "audit", east.node_name("rabbitmq-2"))
    east.run_command("rabbitmq-0", "rabbitmq-queues", "delete_member", *member)
    said = year.site.run(*check, cwd=year.stack.directory, fails=True)
    assert "binding" in said
    assert "shop/audit has 2 of 3 members" in said
    assert "HEALTHY" in year.stack.warren("up")
    year.site.run(*check, cwd=year.stack.directory)
    publish(year.users["east"], "east", "orders", "", bodies := name_messages("repaired"))
    consume(year.users["east"], "east", "audit", bodies)


def fill_client_queues(year):
    with open_channel(year.users["east"], "east") as channel:
        channel.queue_declare("celery", durable=True, arguments={"x-queue-type": "quorum"})
        for name in ("mail", "replies"):
            channel.queue_declare(
                name,
                durable=True,
                auto_delete=name == "replies",
                arguments={"x-queue-type": "classic"},
            )
        channel.queue_declare("result", durable=True, arguments={"x-expires": 3_600_000})
    for name in ("result", "replies", "celery", "mail"):
        publish(year.users["east"], "east", "", name, name_messages(name))


def await_client_alerts(year):
    def list_queues(expression):
        with open_prometheus(
            year.reach().cluster, "rabbitmq", year.users["east"]["ca.crt"]
        ) as server:
            found = server.query_instant(expression, time.time())
        return {one.labels["queue"] for one in found} & {"celery", "mail", "replies", "result"}

    poll_until(lambda: len(list_queues('ALERTS{alertname="QueueDeep",alertstate="firing"}')) >= 2)
    assert list_queues("warren_client_queue_consumers == 0") == {"celery", "mail"}
    assert list_queues("warren:queue_oldest_message_age_seconds > 0") == {"celery"}
