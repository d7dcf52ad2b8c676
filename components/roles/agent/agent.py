"""`warren:warden:Warden`: the agent's code and configuration."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.broker.names import BROKER, BrokerNames
from warren.components.rabbitmq.broker.source_plugin import create_plugin_config_map
from warren.components.roles.agent.container import build_agent_sidecar
from warren.components.roles.agent.image_check import (
    announce_new_image,
    create_image_check_job,
    create_image_pull_job,
)
from warren.components.settings.models.broker.broker import Broker as BrokerSettings
from warren.components.shared.context import Context
from warren.components.shared.document_compression import MAX_OBJECT_BYTES, pack_document
from warren.components.shared.kubernetes import (
    Sidecar,
    SourcePlugin,
    Workload,
    pack_erlang_program,
)

AGENT = Workload("rabbitmq", "warden")


@dataclass(frozen=True)
class AgentArgs:
    """Arguments of a region's agents.

    Attributes:
        settings: the region's broker settings; the agent runs in the broker's image.
        configuration: the result of `build_agent_configuration`.
        fenced: whether brokers refuse connections until their agent allows them.
        plugin: the brokers' plugin. Its ConfigMap is created here, since the check of their image reads it
            before the brokers do.
    """

    context: Context
    region: str
    settings: BrokerSettings
    names: BrokerNames
    configuration: Mapping[str, Any]
    fenced: bool = False
    plugin: SourcePlugin | None = None


class Agent(pulumi.ComponentResource):
    """The agent's ConfigMaps. The process runs as a sidecar of the broker."""

    sidecar: Sidecar
    configuration: core.v1.ConfigMap

    def __init__(
        self, name: str, args: AgentArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:warden:Warden", name, None, opts)
        code, configuration_name = f"{args.names.name}-warden", f"{args.names.name}-warden-orders"
        document = json.dumps(args.configuration, sort_keys=True)
        child = pulumi.ResourceOptions(parent=self)

        def build_metadata(object_name: str) -> meta.v1.ObjectMetaArgs:
            return meta.v1.ObjectMetaArgs(
                name=object_name,
                namespace=args.names.namespace,
                labels=AGENT.labels(args.context, args.region),
            )

        program = core.v1.ConfigMap(
            f"{name}-warden",
            metadata=build_metadata(code),
            data=pack_erlang_program("warren_agent"),
            opts=child,
        )
        self.configuration = core.v1.ConfigMap(
            f"{name}-warden-orders",
            metadata=build_metadata(configuration_name),
            data={
                "orders.json": pack_document(document),
                # If every change is hidden, Pulumi prints the whole resource instead.
                "digest": hashlib.sha256(document.encode()).hexdigest()[:10],
            },
            # Pulumi would print all of the JSON in each region. `Declared` shows what has changed.
            opts=add_purpose(
                pulumi.ResourceOptions(parent=self, hide_diffs=['data["orders.json"]']),
                Purpose.DEFINITIONS,
            ),
        )
        dependencies: list[pulumi.Resource] = [program, self.configuration]
        plugin_source: list[pulumi.Resource] = []
        if args.plugin is not None:
            labels = BROKER.labels(args.context, args.region)
            plugin_source = [create_plugin_config_map(name, args.names, labels, args.plugin, child)]
        dependencies += plugin_source
        announce_new_image(name, args.settings)
        if args.fenced:
            dependencies.append(
                create_image_check_job(
                    name,
                    args.context,
                    args.region,
                    args.settings,
                    args.names,
                    child,
                    args.plugin,
                    plugin_source,
                )
            )
        else:
            dependencies.append(
                create_image_pull_job(name, args.context, args.region, args.settings, child)
            )
        sidecar = build_agent_sidecar(
            args.settings,
            args.names,
            code,
            configuration_name,
            fenced=args.fenced,
            large=len(document) > MAX_OBJECT_BYTES,
            has_plugin=args.plugin is not None,
        )
        self.sidecar = Sidecar(sidecar.container, sidecar.volumes, dependencies=dependencies)
        self.register_outputs({})
