"""What the tests ask of a region's agents."""

from __future__ import annotations

import contextlib
import http.client
import ssl
from typing import Any

from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from tests.lab.waiting import poll_until
from tests.support.erlang_programs import read_packed_modules
from warren.clients import agent
from warren.clients.agent import parse_pod_name
from warren.clients.objects import ObjectRef
from warren.clients.rabbitmq import Login
from warren.clients.stack.region import list_ready_pods
from warren.clients.streams import forward_port
from warren.components.shared.erlang_archive import ARCHIVE_SUFFIX, pack_modules

PODS = [f"rabbitmq-{number}" for number in range(3)]
_DECLARED = ("name", "namespace", "labels", "annotations")


def agent_login(estate: Estate, region: str) -> Login:
    return Login("", "", estate.outputs.ca, estate.outputs.regions[region].server_name)


def read_agent_state(estate: Estate, region: str) -> dict[str, Any] | None:
    namespace = estate.outputs.namespace
    found = agent.fetch_state(
        region_cluster(estate, region), namespace, PODS, agent_login(estate, region)
    )
    return dict(found) if found else None


def find_active_pod(estate: Estate, region: str) -> str:
    """Waits for an active agent, and returns its pod."""
    return parse_pod_name(poll_until(lambda: read_agent_state(estate, region))["warden"])


def fetch_agent_page(estate: Estate, region: str, pod: str, path: str) -> str:
    context = ssl.create_default_context(cadata=estate.outputs.ca)
    name = agent_login(estate, region).server_name
    namespace = estate.outputs.namespace
    with forward_port(region_cluster(estate, region), namespace, pod, agent.PORT) as raw:
        connection = http.client.HTTPConnection(name, agent.PORT, timeout=10)
        connection.sock = context.wrap_socket(raw, server_hostname=name)
        with contextlib.closing(connection):
            connection.request("GET", path)
            answer = connection.getresponse()
            return answer.read().decode() if answer.status == 200 else ""


def update_agent_code_and_back(estate: Estate, regions: list[str]) -> None:
    """Gives the agents other code and then their own, and waits each time until all of them run it."""
    namespace, module = estate.outputs.namespace, "warren_agent_metrics.erl"
    config = ObjectRef("v1", "ConfigMap", namespace, "rabbitmq-warden")
    apis = {region: region_cluster(estate, region) for region in regions}
    agents = [
        (region, pod) for region in regions for pod in list_ready_pods(apis[region], namespace)
    ]
    modules = read_packed_modules(apis[regions[0]].request("GET", config.path())["data"])
    source = modules[module]
    own, other = "Heartbeats sent.", "Heartbeats sent so far."
    assert own in source
    assert agents

    def deploy(help_text: str) -> None:
        archive = pack_modules("warren_agent", modules | {module: source.replace(own, help_text)})
        for api in apis.values():
            live = api.request("GET", config.path())
            kept = {
                key: text for key, text in live["data"].items() if not key.endswith(ARCHIVE_SUFFIX)
            }
            metadata = {key: live["metadata"][key] for key in _DECLARED if key in live["metadata"]}
            # As the engine does it. A later update would conflict with another manager's patch.
            api.apply(config, live | {"metadata": metadata, "data": kept | archive})
        # The kubelet looks at a mounted ConfigMap about once a minute.
        poll_until(
            lambda: all(help_text in fetch_agent_page(estate, *one, "/metrics") for one in agents)
        )

    try:
        deploy(other)
    finally:
        deploy(own)
