"""`warren:warden:Warden`: the agent's code and configuration."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.agent.container import build_agent_sidecar
from warren.components.agent.image_check import MODULE, create_image_check_job
from warren.components.broker.names import BrokerNames
from warren.components.context import Context
from warren.components.kubernetes import (
    Sidecar,
    SourcePlugin,
    Workload,
    read_copies_modules,
    read_erlang_program,
)
from warren.components.packing import MAX_OBJECT_BYTES, pack_document
from warren.components.settings.models.broker.broker import Broker as BrokerSettings

AGENT = Workload("rabbitmq", "warden")


@dataclass(frozen=True)
class AgentArgs:
    """Arguments of a region's agents.

    Attributes:
        settings: the region's broker settings; the agent runs in the broker's image.
        orders: the agents' configuration (`agent_configuration`).
        fenced: whether brokers refuse connections until their agent allows them.
        plugin: the brokers' plugin, which the check of their image covers too.
    """

    context: Context
    region: str
    settings: BrokerSettings
    names: BrokerNames
    orders: Mapping[str, Any]
    fenced: bool = False
    plugin: SourcePlugin | None = None


class Agent(pulumi.ComponentResource):
    """The agent's ConfigMaps. The process runs as a sidecar of the broker."""

    sidecar: Sidecar

    def __init__(
        self, name: str, args: AgentArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:warden:Warden", name, None, opts)
        code, orders = f"{args.names.name}-warden", f"{args.names.name}-warden-orders"
        program = dict(read_erlang_program("warren_agent"))
        if args.orders.get("copies"):
            program.update(read_copies_modules("warren_agent"))
        document = json.dumps(args.orders, sort_keys=True)
        contents: Mapping[str, Mapping[str, str]] = {
            code: program,
            orders: {"orders.json": pack_document(document)},
        }
        dependencies: list[pulumi.Resource] = [
            core.v1.ConfigMap(
                f"{name}-{config.removeprefix(f'{args.names.name}-')}",
                metadata=meta.v1.ObjectMetaArgs(
                    name=config,
                    namespace=args.names.namespace,
                    labels=AGENT.labels(args.context, args.region),
                ),
                data=data,
                opts=pulumi.ResourceOptions(parent=self),
            )
            for config, data in contents.items()
        ]
        if args.fenced:
            dependencies.append(
                create_image_check_job(
                    name,
                    args.context,
                    args.region,
                    args.settings,
                    args.names,
                    program[f"{MODULE}.erl"],
                    pulumi.ResourceOptions(parent=self),
                    args.plugin,
                )
            )
        sidecar = build_agent_sidecar(
            args.settings,
            args.names,
            code,
            orders,
            fenced=args.fenced,
            large=len(document) > MAX_OBJECT_BYTES,
        )
        self.sidecar = Sidecar(sidecar.container, sidecar.volumes, dependencies=dependencies)
        self.register_outputs({})
