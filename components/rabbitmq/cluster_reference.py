"""What a vhost needs to know about a cluster, also in another stack."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, cast

import pulumi
from pydantic import ValidationError

from warren.components.settings.keywords.providers import find_provider_outputs
from warren.components.settings.keywords.validation import (
    ArgumentError,
    build_argument_error,
    refuse_arguments,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.broker.service import Service
from warren.components.shared.client_settings import ClientOutputs
from warren.components.shared.context import Context
from warren.components.shared.inputs import apply_nested
from warren.components.shared.internals import HasInternals
from warren.components.types import Input

FORMAT = 1

FailoverKind = Literal["none", "replicated"]


@dataclass(frozen=True)
class ClusterFacts:
    """The part of a reference that the cluster's own program knows in every preview.

    Attributes:
        context: the identity of the cluster's own stack.
        region: the cluster's name there.
        failover: whether the cluster is fenced, and its queues are replicated.
        broker: the brokers' settings, without those of their Service.
        candidates: the clusters that can become primary in its place, and itself; empty without replicas.
    """

    context: Context
    region: str
    failover: FailoverKind
    broker: Broker
    candidates: Sequence[str] = ()

    def encode(self) -> Input[str]:
        """Returns the facts as JSON. A reference has only texts, which every language passes on intact."""
        without_service = self.broker.model_copy(update={"service": Service()})
        return apply_nested(self._encode_with, without_service)

    def _encode_with(self, broker: Broker) -> str:
        context = self.context
        identity = ("project", "stack", "domain", "namespace", "record", "prefix")
        given = broker.model_dump(mode="json", exclude_unset=True, exclude={"service"})
        facts = {
            "format": FORMAT,
            "context": {key: getattr(context, key) for key in identity},
            "region": self.region,
            "failover": self.failover,
            **({"candidates": sorted(self.candidates)} if self.candidates else {}),
            # Another release may have other defaults for these two.
            "broker": {**given, "image": broker.image, "version": broker.version},
        }
        return json.dumps(facts, sort_keys=True)


class ClusterHandle:
    """A cluster of this or another stack, as the vhosts and links in it see it."""

    def __init__(
        self,
        name: str,
        reference: Input[Mapping[str, Any]],
        provider: pulumi.ProviderResource | None,
    ) -> None:
        self.name = name
        self.provider = provider
        self.entries = reference
        self.resource: pulumi.Resource | None = None  # the cluster, if it is of this program
        self.parts: Sequence[pulumi.Resource] = ()  # its children, without those that a caller adds
        self.options = pulumi.ResourceOptions()  # those that the cluster adds to all its objects
        # The deployed settings for clients, in a failover of this program.
        self.held_client: ClientOutputs[str] | None = None
        # Tells this program's brokers from earlier ones, if their namespace outlasts them.
        self.guest_uid: pulumi.Output[str] | None = None
        self.facts = self.read("cluster").apply(self._decode_facts)

    def read(self, key: str) -> pulumi.Output[Any]:
        """Returns one entry. In the cluster's own program it is known whether or not the others are."""
        if isinstance(self.entries, Mapping):
            return pulumi.Output.from_input(self._select_entry(self.entries, key))
        whole = pulumi.Output.from_input(self.entries)
        return whole.apply(lambda known: self._select_entry(known, key))

    def build_options(self, parent: pulumi.Resource) -> pulumi.ResourceOptions:
        """Returns the options of a resource in the cluster."""
        providers = {} if self.provider is None else {"kubernetes": self.provider}
        own = pulumi.ResourceOptions(
            parent=parent, providers=providers, depends_on=list(self.parts)
        )
        return self.options.merge(own)

    def _select_entry(self, reference: object, key: str) -> Any:
        entries = cast("Mapping[str, Any]", reference if isinstance(reference, Mapping) else {})
        if "cluster" not in entries:
            raise self._build_error(
                "is no cluster's reference; export `cluster.reference`, or of an Estate "
                '`estate.reference["east"]`, and pass that'
            )
        return entries.get(key)

    def _decode_facts(self, text: str) -> ClusterFacts:
        facts = json.loads(text)
        try:
            if facts["format"] == FORMAT:
                broker = Broker.model_validate(facts["broker"])
                context = Context(**facts["context"])
                candidates = facts.get("candidates", ())
                return ClusterFacts(context, facts["region"], facts["failover"], broker, candidates)
        except ValidationError:
            pass  # a setting that only a later release has
        raise self._build_error("is of a later release of warren; upgrade warren in this program")

    def _build_error(self, text: str) -> ArgumentError:
        return build_argument_error("ClusterReference", self.name, [("reference", text)])


class ClusterReference(HasInternals[ClusterHandle]):
    """A cluster of another stack, for `VirtualHost`. This is not a resource.

        platform = pulumi.StackReference("acme/platform/prod")
        references = platform.require_output("reference")
        east = ClusterReference("east", references["east"], provider=my_provider)

    Args:
        name: what this program calls the cluster.
        reference: the `reference` of a `RabbitMQCluster`, or of one region of an `Estate`.
        provider: a Kubernetes provider for that cluster; that of the vhost's options by default.

    Raises:
        ArgumentError: `reference` is something else. For an Output, that is told once its value is known.
    """

    def __init__(
        self,
        name: str,
        reference: Input[Mapping[str, Any]],
        *,
        provider: pulumi.ProviderResource | None = None,
    ) -> None:
        refuse_arguments("ClusterReference", name, find_provider_outputs(("provider",), provider))
        self._internals = ClusterHandle(name, reference, provider)
