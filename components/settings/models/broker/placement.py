"""Settings of where a region's pods are scheduled, with Kubernetes' own keys."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    Label,
    LabelKey,
    LabelValue,
    LabelValueInput,
    ObjectRefInput,
)

HOST = "kubernetes.io/hostname"
ZONE = "topology.kubernetes.io/zone"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"

# Both ranges are Kubernetes' own.
_Weight = Annotated[int, Field(ge=1, le=100)]
_Count = Annotated[int, Field(ge=1, lt=2**31)]


class Requirement(Model):
    """A condition on a label."""

    key: LabelKey = Field(description="Key of the label.")
    operator: Literal["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"] = Field(
        description="Gt and Lt are for nodes only."
    )
    values: list[str] | None = Field(default=None, description="Values to compare with.")

    def find_errors(self) -> Iterator[Finding]:
        """Reports a number of values that the API server refuses for the operator."""
        if self.operator in ("Exists", "DoesNotExist"):
            if self.values:
                yield "values", f"not allowed with operator: {self.operator}; remove them"
        elif not self.values:
            yield "values", f"missing; write at least one for operator: {self.operator}"
        elif self.operator in ("Gt", "Lt") and len(self.values) > 1:
            yield "values", f"write one number for operator: {self.operator}"


class LabelSelector(Model):
    """Selects pods or namespaces."""

    match_labels: dict[LabelKey, LabelValue] | None = Field(
        default=None, alias="matchLabels", description="Labels that they have."
    )
    match_expressions: list[Requirement] | None = Field(
        default=None, alias="matchExpressions", description="Conditions that they meet."
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports operators that only node selectors have."""
        for number, item in enumerate(self.match_expressions or ()):
            if item.operator in ("Gt", "Lt"):
                yield ("matchExpressions", number, "operator"), "for nodes only; write In or NotIn"


class NodeTerm(Model):
    """Selects the nodes that meet all conditions."""

    match_expressions: list[Requirement] | None = Field(
        default=None, alias="matchExpressions", description="Conditions on labels."
    )
    match_fields: list[Requirement] | None = Field(
        default=None, alias="matchFields", description="Conditions on metadata.name."
    )


class NodeSelector(Model):
    """Selects the nodes of any term."""

    terms: list[NodeTerm] = Field(
        min_length=1, alias="nodeSelectorTerms", description="The alternatives."
    )


class WeightedNodeTerm(Model):
    """Nodes that the scheduler prefers."""

    weight: _Weight = Field(description="Added to a matching node's score.")
    preference: NodeTerm = Field(description="The nodes.")


class NodeAffinity(Model):
    """Nodes of the brokers."""

    required: NodeSelector | None = Field(
        default=None, alias=REQUIRED, description="Brokers run on these only."
    )
    preferred: list[WeightedNodeTerm] | None = Field(
        default=None, alias=PREFERRED, description="Brokers run on these if they can."
    )


class _PodsByDomain(Model):
    topology_key: LabelKey = Field(
        alias="topologyKey", description="Label of nodes; those with the same value are one domain."
    )
    label_selector: LabelSelector | None = Field(
        default=None,
        alias="labelSelector",
        description="The pods; the region's brokers by default.",
    )
    match_label_keys: list[LabelKey] | None = Field(
        default=None,
        alias="matchLabelKeys",
        description="Labels in which the pods equal the broker.",
    )


class PodTerm(_PodsByDomain):
    """Selects the domains in which certain pods run."""

    mismatch_label_keys: list[LabelKey] | None = Field(
        default=None,
        alias="mismatchLabelKeys",
        description="Labels in which the pods differ from the broker.",
    )
    namespaces: list[Label] | None = Field(
        default=None, description="Namespaces of the pods; that of the brokers by default."
    )
    namespace_selector: LabelSelector | None = Field(
        default=None, alias="namespaceSelector", description="Further namespaces."
    )


class WeightedPodTerm(Model):
    """A term that the scheduler follows if it can."""

    weight: _Weight = Field(description="Its share in a node's score.")
    term: PodTerm = Field(alias="podAffinityTerm", description="The domains.")


class PodAffinity(Model):
    """Pods that brokers run beside, or apart from."""

    required: list[PodTerm] | None = Field(
        default=None, alias=REQUIRED, description="Terms that must hold."
    )
    preferred: list[WeightedPodTerm] | None = Field(
        default=None, alias=PREFERRED, description="Terms that should hold."
    )


class Affinity(Model):
    """A pod's `affinity`, as in Kubernetes."""

    node_affinity: NodeAffinity | None = Field(
        default=None, alias="nodeAffinity", description="Nodes to run on."
    )
    pod_affinity: PodAffinity | None = Field(
        default=None, alias="podAffinity", description="Pods to run beside."
    )
    pod_anti_affinity: PodAffinity | None = Field(
        default=None, alias="podAntiAffinity", description="Pods to run apart from."
    )


class SpreadConstraint(_PodsByDomain):
    """One of a pod's `topologySpreadConstraints`, as in Kubernetes."""

    max_skew: _Count = Field(
        default=1, alias="maxSkew", description="Largest difference in pods between two domains."
    )
    when_unsatisfiable: Literal["DoNotSchedule", "ScheduleAnyway"] = Field(
        default="DoNotSchedule",
        alias="whenUnsatisfiable",
        description="Whether a broker waits for a node that fits.",
    )
    min_domains: _Count | None = Field(
        default=None, alias="minDomains", description="Domains that there must be."
    )
    node_affinity_policy: Literal["Honor", "Ignore"] | None = Field(
        default=None,
        alias="nodeAffinityPolicy",
        description="Whether only nodes of the affinity count.",
    )
    node_taints_policy: Literal["Honor", "Ignore"] | None = Field(
        default=None, alias="nodeTaintsPolicy", description="Whether only tolerated nodes count."
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports minDomains where the API server refuses it."""
        if self.min_domains is not None and self.when_unsatisfiable != "DoNotSchedule":
            yield "minDomains", "only allowed with whenUnsatisfiable: DoNotSchedule; remove it"


class Toleration(Model):
    """A toleration of broker pods, as in Kubernetes."""

    key: LabelKey | None = Field(
        default=None, description="Key of the taint; all keys if left out."
    )
    operator: Literal["Equal", "Exists"] = Field(
        default="Equal", description="Exists matches any value, and `value` must then be left out."
    )
    value: LabelValue | None = Field(default=None, description="Value of the taint.")
    effect: Literal["NoSchedule", "PreferNoSchedule", "NoExecute"] | None = Field(
        default=None, description="Effect of the taint; all effects by default."
    )
    # Kubernetes reads a negative number as 0. The maximum is 68 years.
    toleration_seconds: Annotated[int, Field(ge=0, le=2**31)] | None = Field(
        default=None,
        alias="tolerationSeconds",
        description="How long a NoExecute taint is tolerated; forever by default.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports what the API server refuses (k8s.io/kubernetes, validation.ValidateTolerations)."""
        if self.key is None and self.operator != "Exists":
            yield "operator", "without a key it must be Exists; write operator: Exists"
        if self.operator == "Exists" and self.value:
            yield "value", "not allowed with operator: Exists; remove it, or write operator: Equal"
        if self.toleration_seconds is not None and self.effect != "NoExecute":
            yield (
                "tolerationSeconds",
                "only allowed with effect: NoExecute; remove it, or write that effect",
            )


class Placement(Model):
    """Scheduling of broker pods."""

    host: Literal["required", "preferred"] = Field(
        default="required",
        description="Anti-affinity by node: `required` never puts two brokers on one node.",
    )
    zone: Literal["required", "preferred"] = Field(
        default="preferred", description="Even spread over zones (topology.kubernetes.io/zone)."
    )
    node_selector: dict[LabelKey, LabelValueInput] = Field(
        default_factory=dict, description="Labels that nodes must have."
    )
    tolerations: list[Toleration] = Field(
        default_factory=list[Toleration], description="Tolerations, as in Kubernetes."
    )
    priority_class: ObjectRefInput | None = Field(
        default=None, description="Name of an existing PriorityClass."
    )
    affinity: Affinity = Field(
        default_factory=Affinity,
        description="Affinity of brokers, as in Kubernetes, in addition to `host`.",
    )
    spread: list[SpreadConstraint] = Field(
        default_factory=list[SpreadConstraint],
        description="Topology spread constraints of brokers, as in Kubernetes. One for zones replaces "
        "`zone`.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports constraints that the API server takes for duplicates."""
        keys = [(item.topology_key, item.when_unsatisfiable) for item in self.spread]
        for number, key in enumerate(keys):
            if key in keys[:number]:
                yield (
                    ("spread", number),
                    "an earlier one has the same topologyKey and whenUnsatisfiable; remove one",
                )
