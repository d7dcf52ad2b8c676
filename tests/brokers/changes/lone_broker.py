"""One bare broker, to which the real topology job applies documents, and what is then in effect there."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Generator
from pathlib import Path

from tests.brokers.changes.deployment import compile_programs, configure_job, run_job
from tests.brokers.cluster import Cluster
from tests.brokers.links.certificates import Authority
from tests.support.vhost_programs import SECRETS, write_program
from tests.unit.components.guards.updates import deploy
from warren.components.topology.passwords import hash_password

_PLUGINS = ("consistent_hash", "random", "recent_history")

_LOAD_JOB = """
[begin code:purge(Module), {module, _} = code:load_file(Module) end
 || {Module, _} <- code:all_loaded(), lists:prefix("warren_topology_", atom_to_list(Module))], ok
"""
# RabbitMQ collects the garbage of all processes after each section of an import: most of a seed's CPU time.
_SKIP_COLLECTION = """
{ok, {_, [{_, {_, Forms}}]}} = beam_lib:chunks(code:which(rabbit_runtime), [abstract_code]),
Idle = fun({function, At, gc_all_processes, 0, _}) ->
               {function, At, gc_all_processes, 0, [{clause, At, [], [], [{atom, At, ok}]}]};
          (Form) -> Form
       end,
{ok, Module, Code} = compile:forms(lists:map(Idle, Forms)),
{module, _} = code:load_binary(Module, "", Code), ok
"""
_FORGET = """
[rabbit_vhost:delete(Vhost, <<"test">>) || Vhost <- rabbit_vhost:list_names()],
[rabbit_runtime_parameters:clear_global(Name, <<"test">>)
 || Parameter <- rabbit_runtime_parameters:list_global(), Name <- [proplists:get_value(name, Parameter)],
    lists:prefix("warren_", rabbit_data_coercion:to_list(Name))], ok
"""
_READ_RING = """
{ok, Ring} = rabbit_exchange_type_consistent_hash:ring_state(Vhost, Name),
[Buckets] = [Field || Field <- tuple_to_list(Ring), is_map(Field)],
[element(4, Destination) || {_, Destination} <- lists:sort(maps:to_list(Buckets))]
"""


@contextlib.contextmanager
def run_lone_broker(directory: Path) -> Generator[Cluster]:
    with contextlib.closing(Cluster("asia", directory, plain=True)) as cluster:
        configure_job(cluster, Authority())
        cluster.broker.plugins += [f"rabbitmq_{name}_exchange" for name in _PLUGINS]
        cluster.broker.environment["RABBITMQ_SERVER_START_ARGS"] = (
            "-rabbit stream_tick_interval 500"
        )
        cluster.broker.settings["log.console.level"] = "warning"
        cluster.start()
        cluster.wait_until_started()
        cluster.evaluate(_SKIP_COLLECTION)
        cluster.put("users", "admin", password="admin", tags="administrator")
        cluster.put("users", "monitoring", password="monitoring", tags="monitoring")
        yield cluster


def forget_deployment(cluster: Cluster) -> None:
    """Deletes all vhosts, and the Job's records."""
    cluster.evaluate(_FORGET)


@contextlib.contextmanager
def use_job_of(cluster: Cluster, release: str) -> Generator[None]:
    def load(commit: str | None) -> None:
        shutil.copytree(compile_programs(commit), cluster.broker.directory, dirs_exist_ok=True)
        cluster.evaluate(_LOAD_JOB)

    load(release)
    try:
        yield
    finally:
        load(None)


def render_document(form: str, vhost: dict) -> dict:
    """Returns what a whole program gives its Job for the vhost `shop`, with the tests' administrator."""
    document = deploy(write_program(form, vhost)).read_document(SECRETS[form])
    for user in document["users"]:
        user["password_hash"] = hash_password(user["name"], user["name"])
    return document


def apply_document(cluster: Cluster, document: dict) -> None:
    """Runs the Job, and lets the tests' client in."""
    run_job(cluster, document)
    for vhost in document["vhosts"]:
        cluster.put("permissions", vhost["name"], "guest", configure=".*", write=".*", read=".*")


def read_ring(cluster: Cluster, vhost: str, exchange: str) -> list[str]:
    """Returns the destination of each place on a consistent-hash exchange's ring."""
    return cluster.evaluate(_READ_RING, Vhost=vhost, Name=exchange)
