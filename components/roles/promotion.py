"""`warren:failover:Promotion`: the Job that declares new roles in the primary, and waits until it is open.

Commands and votes raise the epoch without the stack's state, so only the primary knows whether the declared
epoch counts. The Job ends when that region is open, or fails with the epoch to write
(`warren_topology_promotion.erl`). It brings its own program, so that it can be the first step of a failover.
"""

from __future__ import annotations

import json
import textwrap
from collections.abc import Mapping, Sequence
from typing import Literal, cast

import pulumi
from pulumi_kubernetes import batch, core, meta

from warren.components.hold.ending import describe_held_changes
from warren.components.hold.job_pods import hold_job_pod
from warren.components.hold.outage import ROLES_ANNOTATION, SUMMARY, get_outage
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.broker.job_pod import RETRIED, URGENT_CPU
from warren.components.rabbitmq.broker.names import PRIMARY_PORT, BrokerNames
from warren.components.settings import Settings
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.fence import fenced_regions
from warren.components.shared.context import Context
from warren.components.shared.erlang_archive import compute_digest
from warren.components.shared.kubernetes import Workload, pack_erlang_program
from warren.components.shared.sdk_internals import has_stack_resource
from warren.components.state.deployed import get_known_state
from warren.components.state.receipts import RECEIPT, build_receipt, read_receipt
from warren.components.state.resources import JOB, PROMOTION, ResourceKey
from warren.components.state.switchover import hold_until_checked
from warren.components.topology.job import build_job_spec, mount_annotation

type Step = Literal["switchover", "promotion"]

_JOB = Workload("rabbitmq", "promotion")


def list_modules(step: Step) -> list[str]:
    """Returns the part of the topology Job's program that a step needs, and compiles at its start."""
    names = ("reconcile", step, "document", "http", "log", "terms")
    return [f"warren_topology_{name}.erl" for name in names]


def needs_promotion(region: str, dr: Dr) -> bool:
    """Returns whether a region is the declared primary, by roles other than a stack's first."""
    return region == dr.primary and region in fenced_regions(dr) and (dr.epoch > 1 or bool(dr.lost))


class PromotionStep(pulumi.ComponentResource):
    """A Job in the declared primary, with its own program."""

    def __init__(
        self, name: str, context: Context, settings: Settings, opts: pulumi.ResourceOptions
    ) -> None:
        super().__init__(PROMOTION, name, None, add_purpose(opts, Purpose.NEEDED))
        self._name_in_state = name
        self._dr = settings.dr
        self._region = context.resource_name(settings.dr.primary)
        self._broker = settings.regions[settings.dr.primary].broker
        self._names = BrokerNames(context.namespace)
        self._labels = _JOB.labels(context, settings.dr.primary)

    def create_job(
        self, step: Step, document: str, after: Sequence[pulumi.Resource]
    ) -> tuple[batch.v1.Job | None, pulumi.Input[str]]:
        """Returns the Job and its receipt. A Job that has had this document, and has vanished, stays away."""
        name = f"{self._region}-{step}"
        earlier = read_receipt(get_known_state(), PROMOTION, self._name_in_state) or ""
        files = pack_erlang_program("warren_topology", only=list_modules(step))
        program = self._name_object(step, json.dumps(files))
        code = core.v1.ConfigMap(
            name,
            metadata=self._build_metadata(program),
            data=files,
            opts=pulumi.ResourceOptions(parent=self, delete_before_replace=True),
        )
        if (
            earlier == document
            and ResourceKey((PROMOTION, JOB), name) not in get_known_state().objects
        ):
            return None, earlier
        spec = build_job_spec(
            self._broker,
            self._names,
            self._labels,
            mount_annotation(ROLES_ANNOTATION),
            {ROLES_ANNOTATION: document},
            program=program,
            cpu=URGENT_CPU,
        )
        spec.backoff_limit = 0  # a refusal is final, and somebody waits for the answer
        opts = pulumi.ResourceOptions(
            parent=self, depends_on=[code, *after], delete_before_replace=True
        )
        job = batch.v1.Job(
            name,
            metadata=self._build_metadata(self._name_object(step, program + document), RETRIED),
            spec=hold_job_pod(self._region, spec),
            # While a third region is lost, nothing in `after` waits for the check of a switchover.
            opts=hold_until_checked(opts) if step == "promotion" else opts,
        )
        return job, build_receipt(job, document, earlier)

    def _name_object(self, step: Step, content: str) -> str:
        return f"{self._names.name}-{step}-{compute_digest(content)}"

    def _build_metadata(
        self, name: str, annotations: Mapping[str, str] | None = None
    ) -> meta.v1.ObjectMetaArgs:
        return meta.v1.ObjectMetaArgs(
            name=name, namespace=self._names.namespace, labels=self._labels, annotations=annotations
        )


class Promotion(PromotionStep):
    """The Job that declares the roles.

    Args:
        after: all that the region needs before it opens.
    """

    def __init__(
        self,
        name: str,
        context: Context,
        settings: Settings,
        after: Sequence[pulumi.Resource],
        opts: pulumi.ResourceOptions,
    ) -> None:
        super().__init__(name, context, settings, opts)
        job, receipt = self.create_job("promotion", _render_roles(self._dr), after)
        self.register_outputs({RECEIPT: receipt, **self._summarize_failover(job)})

    def _summarize_failover(self, job: batch.v1.Job | None) -> dict[str, pulumi.Input[str]]:
        """Exports the summary, and returns the component's outputs.

        Later updates with the same roles repeat the summary, so that their previews are empty.
        """
        state = get_known_state()
        text = _describe_result(self._dr)
        if job and get_outage().is_failover and self._dr.lost:
            # The status of a failed Job is unknown, and so is that in a preview.
            result = job.status.apply(
                lambda status: text if status and status.succeeded else cast("str", pulumi.UNKNOWN)
            )
            held = pulumi.Output.from_input(describe_held_changes(state))
            summary = pulumi.Output.all(result, held).apply(_split_lines)
        elif any(outputs.get(SUMMARY) == text for outputs in state.outputs.values()):
            result = text
            summary = _split_lines([text])
        else:
            return {}
        if has_stack_resource() and not state.skips_lost:
            pulumi.export(SUMMARY, summary)
        return {SUMMARY: result}


def _render_roles(dr: Dr) -> str:
    roles = {
        "primary": dr.primary,
        "epoch": dr.epoch,
        "lost": sorted(dr.lost),
        "port": PRIMARY_PORT,
    }
    return json.dumps({"promotion": roles})


def _describe_result(dr: Dr) -> str:
    lost = " and ".join(sorted(dr.lost))
    return (
        f"{dr.primary} has opened to applications, by the failover to epoch {dr.epoch}.\n"
        "Next: commit the roles, and follow the restore by `warren status`.\n"
        f"After the return of {lost}: remove `lost` from the roles, and update."
    )


def _split_lines(texts: Sequence[str]) -> list[str]:
    """Pulumi cuts a text in the outputs after 150 characters."""
    lines = "\n".join(texts).splitlines()
    return [part for line in lines for part in textwrap.wrap(line, 140, break_on_hyphens=False)]
