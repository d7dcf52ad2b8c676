"""Runs the program as far as its guards. The event loop never starts, which saves most of a plan's time."""

from __future__ import annotations

import asyncio
import contextvars
import warnings
from collections.abc import Coroutine, Mapping
from dataclasses import dataclass, field
from typing import Any
from unittest import mock

import pulumi
from pulumi.runtime.stack import Stack

from warren.components.guards import RefusedError
from warren.components.program import build
from warren.components.state import deployed
from warren.components.state.deployed import DeployedState
from warren.plan.offline import PlanHandler
from warren.plan.sdk import direct
from warren.plan.sdk.monitor import Monitor
from warren.project import passwords
from warren.project.project import Project

GUARDED = (
    "pulumi:providers:kubernetes",  # without it, a region leaves its cluster
    "kubernetes:core/v1:Namespace",
    "kubernetes:apps/v1:StatefulSet",
    "kubernetes:core/v1:PersistentVolumeClaim",
    "random:index/randomPassword:RandomPassword",
)
AUTHORITY = "warren:certificates:CertificateAuthority"
AUTOSCALER = "kubernetes:autoscaling/v2:HorizontalPodAutoscaler"


@dataclass
class Construction:
    """What a program has constructed.

    Attributes:
        fingerprint: the vhosts, and all plain inputs of the guarded resources besides pod templates.
        refusal: of the guards; empty if there is none.
    """

    fingerprint: dict[str, Any] = field(default_factory=dict)
    refusal: str = ""


class _IdleLoop(asyncio.SelectorEventLoop):
    """Drops the work that it is given."""

    def create_task(self, coro: Coroutine[Any, Any, Any], **_: Any) -> Any:  # pyright: ignore[reportIncompatibleMethodOverride]
        coro.close()
        return self.create_future()


def _strip_outputs(value: Any) -> Any:
    if isinstance(value, pulumi.Output):
        return "(output)"
    if isinstance(value, list | tuple):
        return [_strip_outputs(item) for item in value]
    fields = value if isinstance(value, Mapping) else getattr(value, "__dict__", None)
    if fields is None:
        return value
    return {key: _strip_outputs(item) for key, item in fields.items() if key != "template"}


def construct_resources(project: Project, state: DeployedState | None) -> Construction:
    """Constructs a stack's resources, and lets the guards compare them with a state."""
    with (
        mock.patch.object(deployed, "read_state", lambda: state),
        warnings.catch_warnings(),
    ):
        warnings.filterwarnings("ignore", "coroutine .* was never awaited")
        return contextvars.copy_context().run(_construct, project)


def _construct(project: Project) -> Construction:
    found = Construction({"vhosts": sorted((project.section("topology") or {}).get("vhosts", ()))})
    dr = project.section("dr") or {}
    if dr.get("standby") and dr.get("shape") != "none":
        found.fingerprint["vhosts"].append("warren.replication")
    types: dict[int, str] = {}

    def note(args: pulumi.ResourceTransformationArgs) -> None:
        parent = types.get(id(args.opts.parent), "")
        types[id(args.resource)] = path = f"{parent}${args.type_}"
        if args.type_ in (*GUARDED, AUTOSCALER) or parent.endswith(AUTHORITY):
            found.fingerprint[f"{path}::{args.name}"] = _strip_outputs(args.props)

    loop = _IdleLoop()
    loop.set_exception_handler(lambda _loop, _context: None)
    # As the running loop it leaves the thread's own in place, which other tests use.
    asyncio._set_running_loop(loop)
    try:
        direct.connect_monitor(
            Monitor(PlanHandler({}), project.name, project.stack), project, dry_run=True
        )
        secrets = passwords.read_secrets(project, {}, needed=False)
        pulumi.runtime.set_all_config({**project.runtime_config(), **secrets}, list(secrets))
        Stack()
        pulumi.runtime.register_stack_transformation(note)
        build()
    except RefusedError as error:
        found.refusal = str(error)
    finally:
        asyncio._set_running_loop(None)
        loop.close()
    return found
