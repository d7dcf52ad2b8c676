"""Three bare regions, to which the real topology job applies the documents that the program generates."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import itertools
import json
import shutil
import subprocess
from collections.abc import Collection, Generator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pika

from tests.brokers.broker import HOST, RELEASE
from tests.brokers.changes.stacks import CHOICES, USER, Stack
from tests.brokers.cluster import Cluster
from tests.brokers.image import ROOT, build_command, unpack_image
from tests.brokers.link import Link
from tests.brokers.links.certificates import Authority
from tests.brokers.links.linked import CONTEXT, configure_brokers
from tests.brokers.regions import Region, Regions
from tests.brokers.waiting import wait_for_value, wait_until
from warren.components.link_definitions import Upstream, build_link_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.rabbitmq.broker.names import LINKS_DIRECTORY
from warren.components.roles.revision import build_region_revision
from warren.components.settings.models.links import certificate_file_stem, link_user_name
from warren.components.topology import build_definitions
from warren.components.topology.users import add_builtin_users
from warren.lab.parts import build_cached, cache_root
from warren.plan.comparison.versions import checkout

DELAY = 0.02
"""Seconds each way between regions, so that a moment without a binding lasts for several messages."""

_STATISTICS_MS = 500
_AGENT_MODULES = (
    "backlogs",
    "broker",
    "cache",
    "dead_letters",
    "leaked_links",
    "log",
    "reasons",
    "spare_exchanges",
    "text",
)

_RUN_JOB = """
Client = warren_topology_http:connect(binary_to_list(Url), "admin", <<"admin">>, "/mnt/ca.crt"),
warren_topology_reconcile:run(Client, Document, Pause)
"""
# Two turns of the agent. An earlier release has no such module.
_UPDATE_SPARES = """
Update = fun(Name, Seen) -> warren_agent_spare_exchanges:update_spare(node(), {<<"/">>, Name}, Seen) end,
[Update(Name, Update(Name, none))
 || code:which(warren_agent_spare_exchanges) =/= non_existing,
    {resource, _, _, <<"federation: ", _/binary>> = Name} <- rabbit_amqqueue:list_names()], ok
"""
_CLOSE_LEAKED = """
code:which(warren_agent_leaked_links) =:= non_existing
    orelse is_map(warren_agent_leaked_links:close_leaked(node(), #{}))
"""
_RESTART_LINK = """
[rabbit_federation_link_sup:adjust(Supervisor, rabbit_federation_exchange_link, Exchange, everything)
 || {Exchange, Supervisor, _, _}
        <- mirrored_supervisor:which_children(rabbit_federation_exchange_link_sup_sup),
    element(4, element(2, Exchange)) =:= Name], ok
"""


@functools.cache
def compile_programs(release: str | None) -> Path:
    """Returns a directory with the topology job, and the agent's part that tends federation links."""
    with checkout(ROOT, release) if release else contextlib.nullcontext(ROOT) as root:
        apps = root / "components/erlang/apps"
        agent = (apps / f"warren_agent/src/warren_agent_{name}.erl" for name in _AGENT_MODULES)
        files = [*apps.glob("warren_topology/src/*.erl"), *filter(Path.exists, agent)]
        sources = {file.name: file.read_text() for file in files}

    def make(target: Path, _log: Path) -> None:
        for name, text in sources.items():
            (target / name).write_text(text)
        subprocess.run(build_command(target, "sh", "-ec", "erlc *.erl; rm *.erl"), check=True)

    key = hashlib.sha256(repr((unpack_image(), sorted(sources.items()))).encode()).hexdigest()[:16]
    return build_cached(cache_root(), f"topology-{key}", make, print, "the topology job")


class Deployment:
    """The test stands in for the engine and the agents. A region that no stack has is not running."""

    def __init__(self, clusters: dict[str, Cluster], networks: dict[tuple[str, str], Link]) -> None:
        self.clusters, self._networks = clusters, networks

    def apply(self, stack: Stack, order: Collection[str] = (), away: Collection[str] = ()) -> None:
        """Runs the regions' Jobs: one after another in this order, or all at once."""
        regions = [name for name in order or stack.regions if name not in away]
        self._start(regions)
        with ThreadPoolExecutor(1 if order else len(regions)) as pool:
            list(pool.map(functools.partial(self._run_job, stack), regions))
        if not stack.standby:
            self.empty("west")
            return
        roles = Regions([self.clusters["east"], self.clusters["west"]], {})
        for region in roles.all:
            if region.name in regions:
                roles.tell_role(region)

    def connect(self, region: str) -> pika.BlockingConnection:
        parameters = self.clusters[region].broker.describe_client()
        parameters.credentials = pika.PlainCredentials(USER, USER)
        return pika.BlockingConnection(parameters)

    def cut(self, region: str) -> None:
        for ends, network in self._networks.items():
            if region in ends:
                network.cut()

    def update_spare_exchanges(self) -> None:
        for name in ("east", "asia"):
            self.clusters[name].evaluate(_UPDATE_SPARES)

    def close_leaked_links(self) -> None:
        for name in ("east", "asia"):
            self.clusters[name].evaluate(_CLOSE_LEAKED)

    def heal(self) -> None:
        for network in self._networks.values():
            network.heal()
            network.delay = DELAY

    def empty(self, region: str) -> None:
        """Ends a region's broker, and deletes its disk."""
        broker = self.clusters[region].broker
        broker.kill()
        shutil.rmtree(broker.directory / "data", ignore_errors=True)

    def bind_by(self, letter: str) -> None:
        """Restarts asia's link of `orders` until its queue in east is bound by the exchange A, or by B."""

        def list_letters() -> str:
            bindings = self.clusters["east"].get("exchanges", "/", "orders", "bindings", "source")
            names = {item["destination"] for item in bindings}
            return "".join(name[-1] for name in names if name.endswith((" A", " B")))

        if wait_until(lambda: {"A": "A", "B": "B"}.get(list_letters())) != letter:
            self.clusters["asia"].evaluate(_RESTART_LINK, Name="orders")
            wait_for_value(list_letters, letter)

    def _start(self, regions: Collection[str]) -> None:
        new = [self.clusters[name] for name in regions if not self.clusters[name].broker.is_running]
        for cluster in new:
            cluster.start()
        for cluster in new:
            cluster.wait_until_started()
            # As the definitions that a new cluster imports when it boots.
            cluster.put("users", "admin", password="admin", tags="administrator")

    def _run_job(self, stack: Stack, region: str) -> None:
        settings, cluster = stack.build_settings(), self.clusters[region]
        upstreams = {
            source: Upstream((HOST,), network.port, CONTEXT.host(source))
            for (source, target), network in self._networks.items()
            if target == region
        }
        context = build_link_context(CONTEXT, settings, upstreams)
        links = build_link_definitions(region, settings.links, context)
        users = add_builtin_users(settings.topology.users)
        passwords = {name: name for name in users}
        document = build_definitions(settings.topology, users, passwords, links)
        revision = build_region_revision(region, CONTEXT, settings, passwords, {})
        # An earlier release's Job does not know this key.
        document |= {"revision": revision} if revision and not RELEASE else {}
        run_job(cluster, document)


def run_job(cluster: Cluster, document: dict) -> None:
    cluster.evaluate(
        _RUN_JOB,
        Url=f"http://{HOST}:{cluster.broker.ports['http']}",
        Document=json.dumps(document).replace(LINKS_DIRECTORY, "/mnt"),
        Pause=2 * _STATISTICS_MS,
    )


def configure_job(cluster: Cluster, authority: Authority) -> None:
    configure_brokers(cluster, authority, Stack().build_settings())
    broker = cluster.broker
    broker.plugins += ["warren_replication"] * isinstance(cluster, Region)
    broker.settings["collect_statistics_interval"] = str(_STATISTICS_MS)
    shutil.copytree(compile_programs(RELEASE), broker.directory, dirs_exist_ok=True)
    pairs = {link.pair for link in Stack(orders_from="primary").build_settings().links}
    for pair, generation in itertools.product(pairs, CHOICES["link_generation"]):
        stem = broker.directory / certificate_file_stem(pair, generation)
        authority.write_certificate(stem, link_user_name(pair, generation))


@contextlib.contextmanager
def run_deployment(directory: Path) -> Generator[Deployment]:
    """Yields regions that start with the first stack that has them."""
    with contextlib.ExitStack() as stack:

        def close_later(thing):
            return stack.enter_context(contextlib.closing(thing))

        clusters: dict[str, Cluster] = {
            name: close_later(Region(name, directory, release=RELEASE)) for name in ("east", "west")
        }
        clusters["asia"] = close_later(Cluster("asia", directory, plain=True))
        networks = {
            (source, target): close_later(
                Link(lambda source=source: clusters[source].broker.ports["amqps"])
            )
            for source, target in itertools.permutations(clusters, 2)
        }
        authority = Authority()
        for cluster in clusters.values():
            configure_job(cluster, authority)
        yield Deployment(clusters, networks)
