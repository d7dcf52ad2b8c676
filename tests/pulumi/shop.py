"""A program like the README's beside another component, and an operator who follows the runbook with it."""

import contextlib
import itertools
import json
import re
import time

from tests.lab.waiting import poll_until
from tests.pulumi import application
from tests.pulumi.interruptions import start_update
from tests.pulumi.ledger import publish_all_along
from tests.pulumi.own_stacks import OwnStack, consume, name_messages, open_channel, publish

_PROGRAM = """
import pulumi
import pulumi_kubernetes as kubernetes

import warren.components as mq

dr = mq.Failover(**{roles})
clusters, providers, authority = {{}}, {{}}, None
for name, more in {clusters}.items():
    providers[name] = kubernetes.Provider(name, context=name)
    clusters[name] = mq.RabbitMQCluster(
        name, failover=None if name == "asia" else dr, authority=authority, allowed_sources=["10.0.0.0/8"],
        opts=pulumi.ResourceOptions(provider=providers[name]), **more,
    )
    authority = clusters[name].authority
shop = mq.VirtualHost(
    "shop",
    clusters=list(clusters.values()),
    exchanges={{"orders": {{"type": "fanout"}}, "billing": {{"type": "fanout"}}}},
    queues={queues},
    bindings=[{{"exchange": name, "queue": f"{{name}}.work"}} for name in ("orders", "billing")],
    users={{"app": {{"role": "application", "permissions": {{"shop": {permissions}}}}}}},
)
ends = {{"source": dr, "target": clusters["asia"], "vhost": shop}}
if "orders" in {links}:
    mq.FederationLink("orders", exchanges="^orders$", **ends)
if "billing" in {links}:
    mq.ShovelLink(
        "billing", mode="copy", source_exchange="billing", destination_queue="billing.work", **ends
    )
pulumi.export("credentials", shop.user_credentials)
"""
_FOREIGN = """
application = pulumi.ComponentResource("acme:index:Application", "application")
secret = kubernetes.core.v1.Secret(
    "rabbitmq",
    string_data=shop.credentials("app", clusters["asia"]),
    opts=pulumi.ResourceOptions(parent=application, provider=providers["asia"]),
)
application.register_outputs({"secret": secret})
"""
_PUBLISHERS = """
for name, cluster in clusters.items():
    deploy_application(name, shop.credentials("app", cluster), cluster.resource_options())
"""
LEFT = "Left for the next update"
TOO_MANY_CORES = {"cpu_request": "900", "memory": "768Mi"}


class Shop:
    """East and west are members, and asia federates from their primary. The first cluster owns the CA.

    Attributes:
        roles: the program's. `primary` and `standby` are the regions' own, which commands change.
        epoch: that of the last failback. The operator does not know of other switchovers.
        clusters: further arguments of each cluster.
        release: a checkout that the program imports in place of this one.
        has_application: whether the program has the other component.
        has_publishers: whether each cluster has an application that publishes.
    """

    def __init__(self, lab, site, release=None):
        self.lab, self.site, self.release, self.stack = lab, site, release, OwnStack(site, "shop")
        self.primary, self.standby = "east", "west"
        self.has_application, self.has_publishers = True, False
        self.roles = {"primary": "east", "standby": ["west"], "epoch": 1}
        self.clusters = {"east": {}, "west": {}, "asia": {}}
        self.queues = {"orders.work": {}, "billing.work": {}, "backlog": {}}
        self.links = ["orders"]
        self.epoch, self._numbers = 1, itertools.count()

    def write_program(self):
        permissions = dict.fromkeys(("configure", "write", "read"), "^(?!warren[.]|federation: ).*")
        foreign = _FOREIGN if self.has_application else ""
        foreign += application.PROGRAM + _PUBLISHERS if self.has_publishers else ""
        self.stack.write_text(
            _PROGRAM.format(**vars(self), permissions=permissions) + foreign, self.release
        )

    def update(self, *, fails=False):
        self.write_program()
        return self.stack.up(fails=fails)

    def start_update(self, *, is_killed=False):
        self.write_program()
        return start_update(self.stack.directory, self.site.environment, is_killed=is_killed)

    def deploy(self):
        self.update()
        self.users = {
            name: one["app"] for name, one in self.stack.read_outputs()["credentials"].items()
        }

    def add_publishers(self):
        self.has_publishers = True
        self.queues[application.QUEUE] = {}

    def await_publishers(self):
        for name in (self.primary, "asia") if self.has_publishers else ():
            application.await_publishing(self.site, self.users[name], name, "app")

    def add_queue(self):
        self.queues[name := f"queue{next(self._numbers)}"] = {}
        return name

    def switch_over(self, command="switchover"):
        def is_allowed():
            return self.read_status()["failover"].get(self.standby, {}).get("ready")

        poll_until(is_allowed, lambda: self.stack.warren("status", fails=None))
        self.stack.warren(command, "--to", self.standby, "--yes")
        self.primary, self.standby = self.standby, self.primary

    def fail_back(self):
        self.switch_over("failback")
        self.epoch = self.roles["epoch"] + 1

    def break_primary(self, *, is_killed=False):
        """Ends an update after which no machine has room for the broker, and takes the change back."""
        self.clusters[self.primary] = {"resources": TOO_MANY_CORES}
        with self.start_update(is_killed=is_killed):
            self.site.await_unschedulable(self.primary)
        self.clusters[self.primary] = {}

    def swap_roles(self, *lost):
        self.primary, self.standby, epoch = (
            self.standby,
            self.primary,
            max(self.epoch, self.roles["epoch"]) + 1,
        )
        self.roles = {
            "primary": self.primary,
            "standby": [self.standby],
            "epoch": epoch,
            "lost": [*lost],
        }
        self.write_program()

    def promote_standby(self, *lost):
        self.swap_roles(*lost)
        return self.apply_roles()

    def apply_roles(self):
        """Updates, if need be again with the epoch that the update asks for. Returns the refusal, if any."""
        try:
            self.update()
        except AssertionError as error:
            if not (
                asked := re.search(rf"to promote {self.primary}, write epoch (\d+)", str(error))
            ):
                raise
            self.roles["epoch"] = int(asked[1])
            self.update()
            return str(error)
        return ""

    def fail_over(self):
        self.lab.cut(self.primary)
        refusal = self.promote_standby(self.primary)
        self.assert_primary_open()
        return refusal

    def apply_held_changes(self):
        """Updates once more if the failover has asked for that."""
        if LEFT in " ".join(self.stack.read_outputs().get("warren_failover", ())):
            self.update()

    def assert_primary_open(self):
        """Tries once, since the update has promised it."""
        with open_channel(self.users[self.primary], self.primary) as channel:
            channel.queue_declare("backlog", passive=True)

    def bring_back(self):
        self.lab.heal(self.standby)
        self.roles["lost"] = []
        self.update()

    def read_status(self):
        return json.loads(self.stack.warren("status", "--json", fails=None))

    def publish_backlog(self):
        """Returns messages that the standby's replica has."""
        bodies = name_messages(f"backlog {next(self._numbers)}")
        publish(self.users[self.primary], self.primary, "", "backlog", bodies)
        now = time.time() * 1000
        poll_until(
            lambda: (
                (self.read_status()["failover"].get(self.standby, {}).get("copied_until") or 0)
                > now
            ),
            self.read_status,
        )
        return bodies

    def consume_backlog(self, bodies):
        consume(self.users[self.primary], self.primary, "backlog", bodies)

    def assert_linked(self, exchange):
        bodies = {f"{exchange} {next(self._numbers)}" for _ in range(100)}
        publish(self.users[self.primary], self.primary, exchange, "", bodies)
        consume(self.users["asia"], "asia", f"{exchange}.work", bodies)

    @contextlib.contextmanager
    def keep_ledger(self):
        """Publishes orders during the block. Then the primary and asia have all that were confirmed."""
        members = {name: self.users[name] for name in (self.primary, self.standby)}
        with publish_all_along(members, "orders", "", f"order {next(self._numbers)}") as ledger:
            ledger.await_confirms(self.primary)
            yield
            ledger.await_confirms(self.primary)
        for name in (self.primary, "asia"):
            consume(self.users[name], name, "orders.work", set(ledger.confirmed))
        print(
            f"{self.primary} and asia have all {len(ledger.confirmed)} confirmed orders", flush=True
        )
