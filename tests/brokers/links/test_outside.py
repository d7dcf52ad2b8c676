"""Links with a stock RabbitMQ outside, which the real topology Job applies from a program's documents."""

import contextlib
import itertools
import json
import re
import shutil
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.brokers.broker import HOST, find_free_port
from tests.brokers.changes.deployment import compile_programs
from tests.brokers.cluster import Cluster, make_bodies
from tests.brokers.link import Link
from tests.brokers.links.certificates import Authority
from tests.brokers.waiting import wait_for_value, wait_until
from tests.erlang.toolchain import toolchain
from tests.monitoring import promtool
from tests.releases import COMMITS
from tests.support import outside_links as programs
from tests.support.baseline import update_by_baseline
from tests.support.outside_links import federate, fetch, send
from warren.components.state.deployed import DeployedState
from warren.values import reveal_secrets

FANOUTS = ("audit", "news", "prices")
VHOST = {
    "exchanges": {"jobs": {"type": "direct"}} | {name: {"type": "fanout"} for name in FANOUTS},
    "queues": {name: {"delivery_limit": -1} for name in ("work", "outbox", "arrived")},
    "bindings": [
        {"exchange": "jobs", "queue": "work", "routing_key": "new"},
        {"exchange": "news", "queue": "arrived"},
        {"exchange": "prices", "queue": "arrived"},
    ],
}
SOON = {"reconnect_delay": "1s"}
RELEASED = {
    "direct": send(source_exchange="jobs", destination_queue="copies", **SOON),
    "audit": send(source_exchange="audit", destination_queue="inbox", prefetch=1, **SOON),
    "outbox": send(source_queue="outbox", destination_queue="inbox", prefetch=1, **SOON),
    "parcels": fetch(source_queue="parcels", destination_queue="arrived", prefetch=1, **SOON),
    "news": federate("^news$", prefetch=1, **SOON),
}
"""With one message in flight, each link has a backlog during the upgrade."""

_PLUGINS = ("federation", "shovel")
_RUN_JOB = """
Client = warren_topology_http:connect(binary_to_list(Url), "guest", <<"guest">>, "/mnt/ca.crt"),
warren_topology_reconcile:run(Client, Document, 1000)
"""


def index_documents(update):
    """Returns the documents by their owners, in the order of their Jobs."""
    documents = DeployedState(reveal_secrets(update.outputs)).documents
    by_owner = {document.get("owner", {}).get("id", ""): document for _, document in documents}
    return dict(
        sorted(by_owner.items(), key=lambda item: (bool(item[0]), "/vhost/" not in item[0]))
    )


class Site:
    """Our broker, which reaches the hosted one through `network`."""

    def __init__(self, form, own, hosted, network):
        self.form = form
        self.own = own
        self.hosted = hosted
        self.network = network
        self.update = programs.deploy_by_release(COMMITS["0.8.0"], self._write_program(RELEASED))
        self._applied = {}

    def start(self):
        broker = self.own.broker
        shutil.copytree(compile_programs(None), broker.directory)
        (broker.directory / "ca.crt").write_bytes(Authority().pem)
        ends = ("", "_management", "_prometheus")
        broker.plugins += [f"rabbitmq_{name}{end}" for name in _PLUGINS for end in ends]
        broker.settings |= {
            "cluster_name": DeployedState(self.update.outputs).documents[0][0],
            "collect_statistics_interval": "500",
            "prometheus.tcp.ip": HOST,
            "prometheus.tcp.port": str(find_free_port()),
        }
        self.hosted.broker.plugins.append("rabbitmq_federation")
        for cluster in (self.own, self.hosted):
            cluster.start()
        for cluster in (self.own, self.hosted):
            cluster.wait_until_started()
        self.hosted.declare("copies", "inbox", "parcels")
        self._run_jobs()

    def deploy(self, links):
        self.update = self.update.prepare_next().run(self._write_program(links))
        self._run_jobs()

    def deploy_by_baseline(self, links):
        self.update = update_by_baseline(self.update, self._write_program(links))
        self._run_jobs()

    def _write_program(self, links):
        uri = f"amqp://{HOST}:{self.network.port}"
        return programs.write_program(self.form, links, uri=uri, vhost=VHOST)

    def _run_jobs(self):
        documents = index_documents(self.update)
        changed = [item for owner, item in documents.items() if self._applied.get(owner) != item]
        removals = [{"owner": {"id": owner}} for owner in self._applied.keys() - documents.keys()]
        url = f"http://{HOST}:{self.own.broker.ports['http']}"
        for document in (*changed, *removals):
            self.own.evaluate(_RUN_JOB, Url=url, Document=json.dumps(document))
        self._applied = documents

    def await_running_links(self, count):
        """Returns the broker's own metrics of its links."""

        def scrape():
            url = f"http://{HOST}:{self.own.broker.settings['prometheus.tcp.port']}/metrics"
            with urllib.request.urlopen(url) as page:
                pattern = r"^(rabbitmq_(?:shovel_dynamic|federation_links)\S+) (\d+)"
                series = dict(re.findall(pattern, page.read().decode(), re.M))
            running = sum(int(value) for name, value in series.items() if '"running"' in name)
            return [series] if running == count else None

        return wait_until(scrape, lambda: self.own.broker.read_log()[-3000:])[0]


@pytest.fixture(params=programs.FORMS)
def site(request, tmp_path):
    with (
        contextlib.closing(Cluster("own", tmp_path, plain=True)) as own,
        contextlib.closing(Cluster("hosted", tmp_path, plain=True)) as hosted,
        contextlib.closing(Link(lambda: hosted.broker.ports["amqp"])) as network,
    ):
        site = Site(request.param, own, hosted, network)
        site.start()
        yield site


def publish_until(stop, cluster, routes, confirmed):
    with cluster.channel() as channel:
        channel.confirm_delivery()
        for number, (exchange, key) in enumerate(itertools.cycle(routes)):
            body = f"{exchange}{key} {number}".encode()
            channel.basic_publish(exchange, key, body)
            confirmed.add(body)
            if stop.wait(0.02):
                return


def await_arrival(cluster, queue, bodies):
    missing = set(bodies)

    def has_all():
        missing.difference_update(cluster.consume(queue))
        return not missing

    wait_until(has_all, lambda: f"{len(missing)} of {len(bodies)} missing: {sorted(missing)[:9]}")


def upgrade_under_a_ledger(site):
    site.await_running_links(len(RELEASED))
    stop = threading.Event()
    sent = set()
    fetched = set()
    site.network.delay = 0.1
    with ThreadPoolExecutor() as pool:
        publishers = [
            pool.submit(publish_until, stop, site.own, [("audit", ""), ("", "outbox")], sent),
            pool.submit(publish_until, stop, site.hosted, [("news", ""), ("", "parcels")], fetched),
        ]
        try:
            wait_until(lambda: min(len(sent), len(fetched)) > 100)
            site.deploy_by_baseline(RELEASED)
            site.deploy(RELEASED)
        finally:
            stop.set()
    for publisher in publishers:
        publisher.result()
    site.network.heal()
    await_arrival(site.hosted, "inbox", sent)
    await_arrival(site.own, "arrived", fetched)
    print(f"{site.form}: {len(sent)} sent and {len(fetched)} fetched during the upgrade")


def assert_alerts(site, series, carriers):
    labels = '{job="warren-broker",namespace="rabbitmq",region="east",'
    given = {name.replace("{", labels): f"{value}x60" for name, value in series.items()}
    test = promtool.trial("links", given, {})
    test["promql_expr_test"] = [
        {
            "expr": 'count by (carrier) (ALERTS{alertname="LinkDown",alertstate="firing"})',
            "eval_time": "3m",
            "exp_samples": [{"labels": f'{{carrier="{name}"}}', "value": 1} for name in carriers],
        }
    ]
    rules = promtool.select_rules(programs.read_rule_groups(site.update), "LinkDown")
    done = promtool.run(toolchain(), ([test], {"groups": [{"name": "links", "rules": rules}]}))
    assert done.code == 0, done


def copy_a_direct_exchange_across_an_outage(site):
    bodies = make_bodies("job", 100)
    assert_alerts(site, site.await_running_links(len(RELEASED)), [])
    site.own.publish("new", bodies[:50], "jobs")
    wait_for_value(lambda: site.hosted.count("copies"), 50)
    site.network.cut()
    assert_alerts(site, site.await_running_links(0), _PLUGINS)
    site.own.publish("new", bodies[50:], "jobs")
    site.network.heal()
    await_arrival(site.hosted, "copies", bodies)


def add_and_remove_a_federation(site):
    site.deploy(RELEASED | {"prices": federate("^prices$")})
    site.await_running_links(len(RELEASED) + 1)
    site.deploy(RELEASED)
    site.await_running_links(len(RELEASED))
    (name,) = re.findall("leaves the queue '(.+?)'", "\n".join(site.update.warnings))
    queue = site.hosted.get("queues", "/", name)
    assert "x-message-ttl" not in queue["arguments"]
    assert queue["type"] == "quorum"


def test_released_links_are_upgraded_without_loss_and_then_are_as_safe_as_our_own(site):
    upgrade_under_a_ledger(site)
    copy_a_direct_exchange_across_an_outage(site)
    add_and_remove_a_federation(site)
