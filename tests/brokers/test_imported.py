"""After an import, applications declare their queues as they did on the cluster that was exported."""

import contextlib
import json

import pytest
from pika.exceptions import AMQPError

from tests.brokers.regions import Region, Regions
from tests.unit.warren.setup.importing.brought_files import BROUGHT, Import
from tests.unit.warren.setup.importing.conversion import ONE_REGION, TARGET
from warren.components.settings import parse
from warren.components.topology import LinkDefinitions, build_definitions

EXPORTS = sorted(file for file in BROUGHT.parent.glob("*/*.json") if '"queues"' in file.read_text())


def list_declarations(export, queue):
    """Returns the arguments that an application may have sent. RabbitMQ 4 exports a type for every queue."""
    arguments = dict(queue.get("arguments") or {})
    kind = arguments.pop("x-queue-type", queue.get("type", "classic"))
    vhost = next(item for item in export["vhosts"] if item["name"] == queue["vhost"])
    default = (vhost | vhost.get("metadata", {})).get("default_queue_type", "classic")
    typed = arguments | {"x-queue-type": kind}
    return [typed, arguments] if kind == default.replace("undefined", "classic") else [typed]


def declare_again(cluster, file, settings):
    """Deploys an import's topology, declares the export's queues, and returns the refusals."""
    export, refusals = json.loads(file.read_text()), []
    document = build_definitions(settings.topology, {}, {}, LinkDefinitions())
    # These brokers have no federation.
    document["policies"] = [item for item in document["policies"] if "federation-" not in str(item)]
    status, answer = cluster.request("POST", "definitions", body=document)
    assert status < 300, answer
    for vhost in settings.topology.vhosts:
        cluster.put("permissions", vhost, "guest", configure=".*", write=".*", read=".*")
    for queue in export["queues"]:
        flags = {key: queue[key] for key in ("durable", "auto_delete")}
        for arguments in list_declarations(export, queue):
            with cluster.channel(queue["vhost"]) as channel:
                try:
                    channel.queue_declare(queue["name"], arguments=arguments, **flags)
                except AMQPError as error:
                    refusals.append(f"{file.name}, {arguments}: {error}")
    for vhost in settings.topology.vhosts:
        cluster.request("DELETE", "vhosts", vhost)
    return refusals


@pytest.mark.parametrize("target", [TARGET, ONE_REGION], ids=["plugin", "plain"])
def test_no_declaration_is_refused_after_an_import(tmp_path, target):
    # Imports with the same rabbitmq.conf share a broker.
    by_configuration, refusals = {}, []
    for file in EXPORTS:
        settings = parse(Import(file, target=target).values)
        keys = frozenset(settings.broker.configuration.additional.items())
        by_configuration.setdefault(keys, []).append((file, settings))
    assert by_configuration
    for number, (keys, imports) in enumerate(by_configuration.items()):
        with contextlib.closing(
            Region(f"imported{number}", tmp_path, plain=target is ONE_REGION)
        ) as region:
            region.broker.settings |= {key: json.dumps(value).strip('"') for key, value in keys}
            region.broker.settings["default_queue_type"] = "quorum"
            region.start()
            region.wait_until_started()
            for file, settings in imports:
                if target is TARGET:
                    vhosts = settings.topology.vhosts
                    converting = [name for name in vhosts if vhosts[name].convert_classic_queues]
                    alone = Regions([region], {})
                    alone.configure(region, converting=converting)
                    alone.tell_role(region)
                refusals += declare_again(region, file, settings)
    assert not refusals, "\n".join(refusals)
