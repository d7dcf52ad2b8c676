"""`warren:topology:Topology`: applies a region's definitions document to its running brokers.

A Kubernetes Job does it inside the cluster, so the management port is not exposed. If the broker refuses the
document, the Job and `up` fail. The Job's name contains a digest of the document, so it only runs if that
changes.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi_kubernetes import batch, core, meta

from warren.components.hold.job_pods import hold_job_pod
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.rabbitmq.broker.broker import Broker
from warren.components.rabbitmq.broker.job_pod import RETRIED
from warren.components.settings.models.broker.broker import Broker as BrokerSettings
from warren.components.settings.models.topology.users import ADMIN
from warren.components.shared.client_settings import ClientOutputs
from warren.components.shared.context import Context
from warren.components.shared.erlang_archive import compute_digest
from warren.components.shared.kubernetes import (
    pack_erlang_program,
)
from warren.components.state.deployed import get_known_state, read_document_text
from warren.components.state.placeholders import is_postponed
from warren.components.state.receipts import (
    RECEIPT,
    build_receipt,
    read_receipt,
    void_receipt_if_postponed,
)
from warren.components.state.resources import JOB as JOB_TYPE
from warren.components.state.resources import SECRET, TOPOLOGY, ResourceKey, read_property
from warren.components.topology.document_secret import create_document_secret
from warren.components.topology.job import JOB, PROGRAM_CONFIG_MAP, build_job_spec, mount_document
from warren.components.topology.user_secrets import (
    UserSecretsArgs,
    build_secret_entries,
    create_user_secrets,
    hold_brokers_settings,
)


def read_topology_program() -> Mapping[str, str]:
    """Returns the Job's program by file name: an escript, and the Erlang modules that it compiles when it
    starts.
    """
    return pack_erlang_program("warren_topology")


@dataclass(frozen=True)
class TopologyArgs:
    """Arguments of the topology.

    Attributes:
        settings: the region's broker settings; the job runs in the broker's image.
        broker: the running cluster.
        document: the definitions (JSON, secret).
        passwords: the passwords of the users, by name; each user gets a Secret in the region.
        certificate_authority: CA certificate (PEM), for the users' Secrets.
        vhosts: names of the declared vhosts, for the users' Secrets.
        applications: vhosts that each application's user has permissions in, by user.
        client: connection settings for clients, for the users' Secrets.
        hashed: users whose password only the applications know; their Secrets have none.
        held_client: the deployed settings for clients, in a failover.
    """

    context: Context
    region: str
    settings: BrokerSettings
    broker: Broker
    document: pulumi.Output[str]
    passwords: Mapping[str, pulumi.Output[str]]
    certificate_authority: pulumi.Output[str]
    vhosts: tuple[str, ...]
    applications: Mapping[str, Sequence[str]]
    client: pulumi.Output[ClientOutputs[str]]
    hashed: Sequence[str] = ()
    held_client: ClientOutputs[str] | None = None


class Topology(pulumi.ComponentResource):
    """The applied definitions.

    Attributes:
        job: ends when the brokers have the definitions.
        digest: first half of the document's SHA-256; not secret.
        credentials: the content of each user's Secret, by user. Pods can only mount Secrets of their own
            namespace, so copy it to a Secret of type `CREDENTIALS` for an application in another one.
    """

    job: batch.v1.Job
    digest: pulumi.Output[str]
    credentials: Mapping[str, Mapping[str, pulumi.Input[str]]]

    def __init__(
        self, name: str, args: TopologyArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(TOPOLOGY, name, None, opts)
        self._args = args
        self._labels = JOB.labels(args.context, args.region)
        for_roles = add_purpose(pulumi.ResourceOptions(parent=self), Purpose.NEEDED)
        sources = read_topology_program()
        self.digest = pulumi.Output.unsecret(args.document.apply(_compute_digest))
        secrets = self._build_user_secrets_args()
        self.credentials = build_secret_entries(secrets)
        # Applications must not get another name or CA before the brokers have its certificate.
        serving = args.broker.ready if args.settings.certificate else []
        users = create_user_secrets(
            name, secrets, self.credentials, pulumi.ResourceOptions(parent=self, depends_on=serving)
        )
        document = create_document_secret(
            f"{name}-definitions",
            self._build_metadata("rabbitmq-definitions"),
            args.document,
            for_roles,
        )
        script = core.v1.ConfigMap(
            f"{name}-reconcile",
            metadata=self._build_metadata(PROGRAM_CONFIG_MAP),
            data=sources,
            opts=for_roles,
        )
        self.job = self._create_job(
            name,
            for_roles.merge(
                pulumi.ResourceOptions(
                    depends_on=[*args.broker.ready, document, script, users[ADMIN]],
                    # Delete the old Job first, since its name returns with an old document.
                    delete_before_replace=True,
                )
            ),
        )
        self.register_outputs({"digest": self.digest, RECEIPT: self._build_receipt(name, document)})

    def _build_receipt(self, name: str, secret: core.v1.Secret) -> pulumi.Output[str]:
        """The Job of a lost region is that of an earlier document."""

        def digest_document(values: list[Any]) -> str | None:
            metadata, document = values
            is_current = _compute_digest(document) in (read_property(metadata, "name") or "")
            return compute_digest(document) if is_current else None

        done = pulumi.Output.all(self.job.metadata, self._args.document).apply(digest_document)
        state = get_known_state()
        earlier = read_receipt(state, TOPOLOGY, name)
        if is_postponed(state.find_outputs(_locate_secret(name))):
            # The receipt is that of a cluster that was given up.
            earlier = ""
        elif earlier is None:
            earlier = (
                compute_digest(_read_deployed_document(name))
                if state.has_succeeded(_locate_job(name))
                else ""
            )
        kept = void_receipt_if_postponed(earlier, secret)
        return pulumi.Output.unsecret(build_receipt(self.job, done, kept))

    def _build_metadata(
        self, name: pulumi.Input[str], annotations: Mapping[str, str] | None = None
    ) -> meta.v1.ObjectMetaArgs:
        return meta.v1.ObjectMetaArgs(
            name=name,
            namespace=self._args.context.namespace,
            labels=self._labels,
            annotations=annotations,
        )

    def _build_user_secrets_args(self) -> UserSecretsArgs:
        args = self._args
        secrets = UserSecretsArgs(
            namespace=args.context.namespace,
            labels=self._labels,
            host=f"{args.broker.names.client_service}.{args.context.namespace}.svc",
            heartbeat=args.settings.configuration.heartbeat,
            passwords=args.passwords,
            certificate_authority=args.certificate_authority,
            vhosts=args.vhosts,
            applications=args.applications,
            client=args.client,
            hashed=args.hashed,
            global_ca=args.settings.certificate.ca if args.settings.certificate else None,
        )
        return hold_brokers_settings(secrets, args.held_client, args.region)

    def _create_job(self, name: str, opts: pulumi.ResourceOptions) -> batch.v1.Job:
        args = self._args
        document = mount_document("rabbitmq-definitions")
        spec = build_job_spec(args.settings, args.broker.names, self._labels, document)
        return batch.v1.Job(
            f"{name}-topology",
            metadata=self._build_metadata(
                self.digest.apply(lambda digest: f"rabbitmq-topology-{digest}"),
                RETRIED,
            ),
            spec=hold_job_pod(name, spec),
            opts=opts,
        )


def _locate_job(region: str) -> ResourceKey:
    return ResourceKey((TOPOLOGY, JOB_TYPE), f"{region}-topology")


def _locate_secret(region: str) -> ResourceKey:
    return ResourceKey((TOPOLOGY, SECRET), f"{region}-definitions")


def _read_deployed_document(region: str) -> str:
    return read_document_text(get_known_state().find_outputs(_locate_secret(region)))


def _compute_digest(document: str) -> str:
    code = json.dumps(dict(read_topology_program()))
    return hashlib.sha256((code + document).encode()).hexdigest()[:10]
