"""`warren:topology:OwnedDefinitions`: the objects that one vhost or link adds to one cluster.

A Job applies them beside those of other owners (`warren_topology_addition.erl`). Pulumi runs nothing when it
deletes a resource, and Helm does: so a Helm release holds the Job that removes the objects again.
"""

from __future__ import annotations

import functools
import hashlib
import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import pulumi
import pulumi_random as random
from pulumi_kubernetes import batch, core, helm, meta

from warren.components.hold.documents import (
    hold_owner_document,
    hold_secret_name,
)
from warren.components.hold.held_resources import is_deployed
from warren.components.hold.job_pods import hold_job_pod
from warren.components.hold.purposes import DECLARED_METADATA, Purpose, add_purpose
from warren.components.rabbitmq.broker.job_pod import RETRIED
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.cluster_reference import ClusterFacts, ClusterHandle
from warren.components.shared.context import shorten_name
from warren.components.shared.document_compression import pack_document
from warren.components.shared.erlang_archive import compute_digest
from warren.components.shared.inputs import drop_dependencies, mark_missing_as_unknown
from warren.components.shared.large_outputs import Opaque
from warren.components.state.deployed import get_known_state
from warren.components.state.origin import get_running_origin
from warren.components.state.receipts import (
    RECEIPT,
    build_receipt,
    read_applied_digest,
    read_pod_annotation,
    void_receipt_if_postponed,
)
from warren.components.state.resources import (
    DIGEST_ANNOTATION,
    OWNED_DEFINITIONS,
    SECRET,
    ResourceKey,
    read_property,
)
from warren.components.state.resources import JOB as JOB_TYPE
from warren.components.topology.chart_path import locate_chart
from warren.components.topology.document_secret import create_document_secret
from warren.components.topology.job import (
    JOB,
    build_job_spec,
    mount_annotation,
    mount_document,
)
from warren.components.topology.release_name import choose_release_name

_REMOVAL = "warren.dev/removal"
_DELETED_FIRST = "warren.dev/deleted-first"
_POD = (*DECLARED_METADATA, "spec.template.spec", "spec.template.metadata.labels")
"""All of the Job but the digest of its document."""
_LOG_SECONDS = 24 * 60 * 60
"""How long the Job that has removed an owner stays, for its log."""


@dataclass(frozen=True)
class OwnerName:
    """Identifies an owner by what it is in RabbitMQ, so that a renamed component keeps its objects.

    Attributes:
        kind: vhost, federation or shovel; notice for an owner that has only a revision.
        parts: what tells it from others of its kind in the stack; the last one is the most readable.
    """

    kind: str
    parts: Sequence[str]

    @functools.cached_property
    def id(self) -> str:
        """The name in the broker's record, and in refusals. It outlasts a rename of the stack."""
        for _, owner in get_known_state().owners:
            if owner["id"] == self._format_id(owner["id"].split("/")[:2]):
                return owner["id"]
        return self._format_id(get_running_origin())

    def _format_id(self, origin: Sequence[str]) -> str:
        # The record's name is an atom of up to 255 characters.
        return shorten_name("/".join([*origin, self.kind, *self.parts]), 200)

    @property
    def digest(self) -> str:
        return hashlib.sha256(json.dumps([self.id, *self.parts]).encode()).hexdigest()[:8]

    @property
    def object_name(self) -> str:
        """The name of its Kubernetes objects; short enough for a Helm release."""
        readable = re.sub("[^a-z0-9]+", "-", self.parts[-1].lower())[:20].strip("-")
        return "-".join(filter(None, ["rabbitmq", self.kind, readable, self.digest]))


@dataclass(frozen=True)
class OwnedDefinitionsArgs:
    """Arguments of an owner's definitions.

    The Job gets the key `owner` in its document, with the `id` and any of:

    - `shared`: the objects that other owners may declare too, as a document.
    - `awaited`: the `LinkStateProbe`s that must be healthy before the Job ends.
    - `links`: the `LinkOutputs` that `warren status` watches. The Job ignores them.
    - `operators`: the cluster's own users, who keep their permissions while a vhost stays.
    - `fetched`: `vhost` and `pattern` of the federation queues that go when no policy of the document
      matches them.
    - `regional`: whether other regions' stacks declare the same vhost, each with a record of its own.
    - `revision`: in a region that can become primary, the result of `owner_revision.py`.
    - `force_destroy`: the vhosts to delete with all their messages.
    - `salt`: random, so that nobody can try passwords against the public digest. The Job ignores it.

    Attributes:
        document: RabbitMQ definitions, which may have keys of `owner`.
        always: keys of `owner`, also for the removal.
        on_removal: keys of `owner` for the removal alone.
        agent_configuration: what the cluster's agents should also measure.
        has_given_password: whether the document has a password, or its hash, that could be guessed.
        needed_users: the users that a failover adds to the deployed document.
    """

    owner: OwnerName
    cluster: ClusterHandle
    document: pulumi.Output[Mapping[str, Any]]
    agent_configuration: Mapping[str, Any]
    always: Mapping[str, Any] = field(default_factory=dict[str, Any])
    on_removal: Mapping[str, Any] = field(default_factory=dict[str, Any])
    has_given_password: bool = False
    needed_users: pulumi.Input[Collection[str]] = ()


class OwnedDefinitions(pulumi.ComponentResource):
    """The applied definitions of one owner.

    Attributes:
        job: ends when the brokers have the definitions.
        applied: resolves after the Job, also in a preview. A resource that uses it is deleted before the
            definitions are removed, and is not replaced together with the Job.
    """

    job: batch.v1.Job
    applied: pulumi.Output[object]

    def __init__(
        self, name: str, args: OwnedDefinitionsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(OWNED_DEFINITIONS, name, None, add_purpose(opts, Purpose.DEFINITIONS))
        self._args, facts = args, args.cluster.facts
        self._namespace = facts.apply(lambda known: known.context.namespace)
        self._labels = facts.apply(lambda known: JOB.labels(known.context, known.region))
        owner = {"id": args.owner.id, **args.always}
        salt = {"salt": self._create_salt(name)} if args.has_given_password else {}
        self._wanted = pulumi.Output.all(args.document.apply(Opaque), salt).apply(
            lambda known: _render_document(known[0].value, {**owner, **known[1]})
        )
        text = hold_owner_document(name, self._wanted, args.needed_users)
        self._secret_name = hold_secret_name(name, args.owner.object_name)
        secret = create_document_secret(
            name,
            self._build_metadata(name=self._secret_name),
            text,
            add_purpose(pulumi.ResourceOptions(parent=self), Purpose.FOLLOWS_ROLES),
        )
        # Before the Job, so that what a failed Job has created is removed too.
        removal = self._create_removal(name, json.dumps({"owner": {**owner, **args.on_removal}}))
        digest = pulumi.Output.unsecret(text.apply(compute_digest))
        self.job = self._create_job(name, digest, [secret, removal])
        self.applied = pulumi.Output.all(removal.urn, drop_dependencies(self.job.urn))
        self._add_agent_configuration(name)
        done = self.job.spec.apply(lambda spec: read_pod_annotation(spec, DIGEST_ANNOTATION))
        earlier = void_receipt_if_postponed(read_applied_digest(get_known_state(), name), secret)
        self.register_outputs({RECEIPT: build_receipt(self.job, done, earlier)})

    def add_users(
        self, name: str, users: Collection[str], after: Sequence[pulumi.Resource]
    ) -> None:
        """Applies a failover's document again, with users that were asked for too late for the first Job.

        That Job can't wait for the request, which may itself wait for the Job. `name` tells the calls apart.
        """
        own = self.pulumi_resource_name
        name = _name_job(f"{own}-{name}", self._args.owner)
        needed = add_purpose(pulumi.ResourceOptions(parent=self), Purpose.NEEDED)
        part = pulumi.ComponentResource("warren:topology:AddedUsers", name, None, needed)
        text = hold_owner_document(own, self._wanted, users)
        secret = create_document_secret(
            name, self._build_metadata(), text, pulumi.ResourceOptions(parent=part)
        )
        digest = pulumi.Output.unsecret(text.apply(compute_digest))
        self.job = batch.v1.Job(
            name,
            metadata=self._build_metadata(annotations=RETRIED),
            spec=pulumi.Output.all(self._args.cluster.facts, digest, secret.metadata.name).apply(
                lambda known: _build_applying_spec(*known)
            ),
            opts=pulumi.ResourceOptions(
                parent=part, depends_on=[self.job, *after], delete_before_replace=True
            ),
        )
        self.applied = pulumi.Output.all(self.applied, drop_dependencies(self.job.urn))

    def _create_job(
        self, name: str, digest: pulumi.Output[str], after: Sequence[pulumi.Resource]
    ) -> batch.v1.Job:
        job = _name_job(name, self._args.owner)
        opts = pulumi.ResourceOptions(
            parent=self, depends_on=after, delete_before_replace=_can_delete_first(job)
        )
        # It runs in a failover wherever its document is deployed, also after it has vanished.
        if is_deployed(ResourceKey((OWNED_DEFINITIONS, SECRET), name), get_known_state()):
            opts = add_purpose(opts, Purpose.NEEDED, held=_POD)
        return batch.v1.Job(
            job,
            metadata=self._build_metadata(annotations={**RETRIED, _DELETED_FIRST: "true"}),
            # With a new password the digest is unknown. If the whole spec were, a preview would list its
            # fields as deleted.
            spec=self._args.cluster.facts.apply(
                lambda facts: _build_applying_spec(facts, digest, self._secret_name)
            ),
            opts=opts,
        )

    def _create_salt(self, name: str) -> pulumi.Output[str]:
        options = pulumi.ResourceOptions(parent=self)
        salt = random.RandomPassword(f"{name}-digest-salt", length=32, special=False, opts=options)
        return mark_missing_as_unknown(salt.result)

    def _build_metadata(self, **fields: Any) -> meta.v1.ObjectMetaArgs:
        return meta.v1.ObjectMetaArgs(namespace=self._namespace, labels=self._labels, **fields)

    def _create_removal(self, name: str, document: str) -> helm.v3.Release:
        """Creates the release. Its Job needs no other object."""

        def build_values(facts: ClusterFacts) -> dict[str, Any]:
            spec = _build_spec(facts, mount_annotation(_REMOVAL), {_REMOVAL: document})
            spec.ttl_seconds_after_finished = _LOG_SECONDS
            return {"spec": spec}

        return helm.v3.Release(
            name,
            name=choose_release_name(self._args.owner.object_name, self._args.cluster),
            namespace=self._namespace,
            chart=locate_chart(),
            values=self._args.cluster.facts.apply(build_values),
            timeout=660,  # longer than the Job's own deadline
            max_history=2,
            opts=pulumi.ResourceOptions(parent=self, deleted_with=self._args.cluster.resource),
        )

    def _add_agent_configuration(self, name: str) -> None:
        args = self._args
        key = f"owner.{args.owner.digest}"
        text = args.cluster.facts.apply(
            lambda facts: json.dumps(
                {**args.agent_configuration, "region": facts.region}, sort_keys=True
            )
        )
        core.v1.ConfigMapPatch(
            name,
            metadata=build_patch_metadata(
                args.owner,
                "rabbitmq-warden-orders",
                self._namespace,
                args.cluster.read("agent_config"),
            ),
            # If every change is hidden, Pulumi prints the whole resource instead.
            data={
                f"{key}.json": text.apply(pack_document),
                f"{key}.digest": text.apply(compute_digest),
            },
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=[self.job],
                # Pulumi compares its lists by position, so a new queue would read as a renamed one.
                hide_diffs=[f'data["{key}.json"]'],
                deleted_with=args.cluster.resource,
            ),
        )


def _render_document(document: Mapping[str, Any], owner: Mapping[str, Any]) -> str:
    return json.dumps({**document, "owner": {**owner, **document.get("owner", {})}}, sort_keys=True)


def build_patch_metadata(
    owner: OwnerName, name: str, namespace: pulumi.Input[str], uid: pulumi.Output[str | None]
) -> meta.v1.ObjectMetaPatchArgs:
    """Returns the metadata of an owner's patch. With the object's UID, a replaced object is patched anew."""
    annotations = {
        f"warren.dev/patch-{owner.digest}": uid.apply(lambda known: known or ""),
        # Its keys are this owner's alone, but a killed update may have set them under another manager.
        "pulumi.com/patchForce": "true",
    }
    return meta.v1.ObjectMetaPatchArgs(name=name, namespace=namespace, annotations=annotations)


def _can_delete_first(job: str) -> bool:
    """Returns whether Pulumi may delete a Job before it creates the next.

    Otherwise an update that fails leaves the old Job to be deleted by the caller's provider, which can't do
    that once the region is lost. But in a region that has been lost since 0.7.0, the state has applications'
    Secrets depend on the Job, and Pulumi would delete those with it.
    """
    state = get_known_state()
    urn = state.objects.get(ResourceKey((OWNED_DEFINITIONS, JOB_TYPE), job))
    return urn is None or bool(
        read_property(state.outputs[urn], "metadata", "annotations", _DELETED_FIRST)
    )


def _name_job(name: str, owner: OwnerName) -> str:
    """Returns a name from which Pulumi can make the Job's."""
    valid = re.sub("[^a-z0-9]+", "-", name.lower()).strip("-")
    return shorten_name(name if valid == name else f"{valid}-{owner.digest}".lstrip("-"), 54)


def _build_applying_spec(
    facts: ClusterFacts, digest: pulumi.Input[str], secret: str
) -> batch.v1.JobSpecArgs:
    spec = _build_spec(facts, mount_document(secret), {DIGEST_ANNOTATION: digest})
    spec.backoff_limit = 1  # each attempt may wait minutes for a link
    return hold_job_pod(facts.context.resource_name(facts.region), spec)


def _build_spec(
    facts: ClusterFacts, document: core.v1.VolumeArgs, annotations: Mapping[str, pulumi.Input[str]]
) -> batch.v1.JobSpecArgs:
    labels = JOB.labels(facts.context, facts.region)
    names = BrokerNames(facts.context.namespace)
    return build_job_spec(facts.broker, names, labels, document, annotations)
