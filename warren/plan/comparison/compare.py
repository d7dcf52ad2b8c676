"""Compares two versions of program and config, resource by resource.

For pull requests, without credentials: both versions are planned offline from an empty state, and the
differences are listed, those that can lose data first.
"""

from __future__ import annotations

import secrets
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Literal, cast

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.load_balancer import (
    has_same_scheme,
    list_scheme_annotations,
)
from warren.plan.comparison.cloud_replacement import cloud_replacement_paths, inherit_changes
from warren.plan.comparison.consequences import (
    ChangeKind,
    Consequence,
    ResourceChange,
    describe_stack_changes,
    list_consequences,
)
from warren.plan.comparison.consequences.kubernetes import find_partner_inputs
from warren.plan.comparison.ignore_changes import apply_ignore_changes
from warren.plan.comparison.property_diff import diff_properties
from warren.plan.comparison.versions import checkout, describe_in_subprocess
from warren.plan.differences import PropertyChange
from warren.plan.existing_namespaces import list_released_namespaces
from warren.plan.policies import Violation
from warren.plan.replacement import paths_hidden_from_plan, replacement_paths
from warren.project.project import locate_stack_file
from warren.values import value_at

SCHEMA = "warren.comparison/3"

DiffStatus = Literal["same", "added", "removed", "changed"]

STACK_WIDE = "estate"
"""The place of resources that belong to no region, as `--json` names it."""
"""The `place` of resources without a region: the CA, users, links' certificates, DNS names."""

_OPTIONS = {"protect": "protected from deletion", "retain": "kept when it is deleted"}


@dataclass(frozen=True)
class Difference:
    """A resource that differs between the versions.

    Attributes:
        kind: what happens to it; "replaced" if the change can't be made in place, as far as that is known
            offline.
        place: the region that it belongs to, or `ESTATE`.
        changes: its changed properties, with secrets masked.
        reasons: paths of the changes that cause a replacement.
        dangerous: whether it may lose data, keys or names, or cause downtime.
        consequences: what a reviewer needs to know.
    """

    kind: ChangeKind
    urn: str
    type: str
    name: str
    place: str
    changes: Sequence[PropertyChange]
    reasons: Sequence[str]
    dangerous: bool
    consequences: Sequence[str]


@dataclass(frozen=True)
class RegionDiff:
    """A region in one version or both.

    Attributes:
        fate: "changed" if anything of it differs.
        changes: changes of its cloud, role and number of brokers.
    """

    name: str
    cloud: str
    role: str
    fate: DiffStatus
    changes: Sequence[PropertyChange] = ()


@dataclass(frozen=True)
class LinkDiff:
    """A link in one version or both."""

    name: str
    kind: str
    source: str
    target: str
    vhost: str
    fate: DiffStatus


@dataclass(frozen=True)
class UnchangedResource:
    """A resource that is the same in both versions."""

    urn: str
    type: str
    name: str
    place: str


@dataclass(frozen=True)
class ViolationDiff:
    """Policy violations, and inputs that SDKs refuse, by the version that has them.

    Attributes:
        new: introduced by the change.
        old: in both versions.
        mended: fixed by the change.
    """

    new: Sequence[Violation]
    old: Sequence[Violation]
    mended: Sequence[Violation]

    @property
    def has_mandatory_violation(self) -> bool:
        """Whether the newer version violates a mandatory policy."""
        return any(item.level == "mandatory" for item in (*self.new, *self.old))


@dataclass(frozen=True)
class Comparison:
    """All differences, the dangerous ones first.

    Attributes:
        facts: changes of the whole stack, such as its primary region.
        dangers: changes of the whole stack that may lose data or names, or stop brokers or clients.
        notes: other changes of the whole stack that a reviewer needs to know.
        same: resources that are the same in both versions.
        judgement: policy violations; None if policies were not checked.
        resources: number of resources in the newer version, without components.
        new: whether the older version does not have the stack.
    """

    stack: str
    base: str
    facts: Sequence[PropertyChange]
    differences: Sequence[Difference]
    regions: Sequence[RegionDiff]
    links: Sequence[LinkDiff]
    resources: int
    new: bool = False
    dangers: Sequence[str] = ()
    notes: Sequence[str] = ()
    same: Sequence[UnchangedResource] = ()
    judgement: ViolationDiff | None = None

    @property
    def is_empty(self) -> bool:
        changes = self.differences or self.facts or self.dangers or self.notes
        return not changes and all(item.fate == "same" for item in (*self.regions, *self.links))

    def to_json(self, *, unchanged: bool = False) -> dict[str, Any]:
        """Returns the document for `--json`, with secrets masked; `unchanged` adds the unchanged
        resources."""
        document: dict[str, Any] = {"schema": SCHEMA, **asdict(self), "nothing": self.is_empty}
        if not unchanged:
            del document["same"]
        if self.judgement is not None:
            document["judgement"]["violated"] = self.judgement.has_mandatory_violation
        return document


def compare_descriptions(
    stack: str, base_name: str, base: Mapping[str, Any], head: Mapping[str, Any]
) -> Comparison:
    """Compares two descriptions (`describe_project`) made with one salt."""
    before = {item["urn"]: item for item in base["resources"]}
    after = {item["urn"]: item for item in head["resources"]}
    inputs = ({urn: item["inputs"] for urn, item in side.items()} for side in (before, after))
    for urn in list_released_namespaces(*inputs):
        del before[urn]
    places = {**base["regions"], **head["regions"]}
    removed_regions = base["regions"].keys() - head["regions"].keys()
    differences: list[Difference] = []
    kind_by_urn: dict[str, ChangeKind] = {}
    # A resource is registered after those that it depends on.
    for urn in (*after, *(urn for urn in before if urn not in after)):
        old, new = before.get(urn), after.get(urn)
        if old is not None and new is not None:
            old, new = inherit_changes(old, new, kind_by_urn)
        partner = [find_partner_inputs(urn, side) for side in (before, after)]
        if (difference := _diff_resource(old, new, partner, places, removed_regions)) is not None:
            differences.append(difference)
            kind_by_urn[urn] = difference.kind
    kinds = {"removed": 0, "replaced": 1, "changed": 2, "added": 3}
    stack_level = list(describe_stack_changes(base, head))
    differences.sort(key=lambda x: (not x.dangerous, x.place, kinds[x.kind], x.type, x.name))
    return Comparison(
        stack,
        base_name,
        diff_properties(base["facts"], head["facts"]) if before else [],
        differences,
        _diff_regions(base["regions"], head["regions"], {item.place for item in differences}),
        _diff_links(base["links"], head["links"]),
        len(after),
        new=not before,
        dangers=[item.text for item in stack_level if item.is_dangerous],
        notes=[
            *(item.text for item in stack_level if not item.is_dangerous),
            *(
                text
                for text in dict.fromkeys(head["warnings"])
                if text not in base.get("warnings", ())
            ),
        ],
        same=[
            UnchangedResource(
                urn, after[urn]["type"], after[urn]["name"], _region_of(after[urn], places)
            )
            for urn in sorted(after.keys() - {item.urn for item in differences})
        ],
        judgement=_diff_violations(base.get("violations") or [], head["violations"])
        if head.get("violations") is not None
        else None,
    )


def _diff_violations(
    base: Sequence[Mapping[str, Any]], head: Sequence[Mapping[str, Any]]
) -> ViolationDiff:
    before, after = ([Violation(**item) for item in side] for side in (base, head))
    in_base = {_violation_identity(item) for item in before}
    in_head = {_violation_identity(item) for item in after}
    return ViolationDiff(
        new=[item for item in after if _violation_identity(item) not in in_base],
        old=[item for item in after if _violation_identity(item) in in_base],
        mended=[item for item in before if _violation_identity(item) not in in_head],
    )


def _violation_identity(violation: Violation) -> tuple[str, str, str]:
    return violation.rule, violation.urn, violation.message


def _list_replacing(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[str]:
    """Returns `replace_on_changes` as an update has it. With a state, the program leaves out the annotations
    of a load balancer that stays internal, or stays public."""
    paths: list[str] = list(after.get("replacing", ()))
    if after["type"] != "kubernetes:core/v1:Service":
        return paths
    old, new = (
        value_at(item["inputs"], "metadata", "annotations") or {} for item in (before, after)
    )
    values = [side.get(key, "") for side in (old, new) for key in list_scheme_annotations()]
    if not all(isinstance(value, str) for value in values):
        return paths
    kept = list_scheme_annotations() if has_same_scheme(old, new) else []
    return [path for path in paths if not any(f'["{key}"]' in path for key in kept)]


def _diff_resource(
    before: Mapping[str, Any] | None,
    after: Mapping[str, Any] | None,
    partner: Sequence[Mapping[str, Any]],
    places: Mapping[str, Any],
    removed_regions: Collection[str],
) -> Difference | None:
    item = cast("Mapping[str, Any]", after or before)
    changes: list[PropertyChange] = []
    reasons: list[str] = []
    kind: ChangeKind = "added" if before is None else "removed"
    if before is not None and after is not None:
        ignored = after.get("ignored", ())
        changes = [
            *diff_properties(
                before["inputs"],
                apply_ignore_changes(
                    before["inputs"], after["inputs"], paths_hidden_from_plan(ignored)
                ),
            ),
            *(
                PropertyChange(text, "change", before[key], after[key])
                for key, text in _OPTIONS.items()
                if before[key] != after[key]
            ),
        ]
        if not changes:
            return None
        reasons = [
            *replacement_paths(item["type"], changes, ignored, _list_replacing(before, after)),
            *cloud_replacement_paths(item["type"], [change.path for change in changes]),
        ]
        kind = "replaced" if reasons else "changed"
    place = _region_of(item, places)
    effects: list[Consequence] = list_consequences(
        ResourceChange(
            kind,
            item["type"],
            item["name"],
            before or {},
            after or {},
            changes,
            place in removed_regions,
            partner,
        )
    )
    return Difference(
        kind,
        item["urn"],
        item["type"],
        item["name"],
        place,
        changes,
        reasons,
        dangerous=any(consequence.is_dangerous for consequence in effects),
        consequences=list(dict.fromkeys(consequence.text for consequence in effects)),
    )


def _region_of(item: Mapping[str, Any], places: Mapping[str, Any]) -> str:
    """Returns the region of a resource's provider, or else the region that its name begins with."""
    if item["provider"] in places:
        return item["provider"]
    name = str(item["name"])
    return max(
        (place for place in places if name == place or name.startswith(f"{place}-")),
        key=len,
        default=STACK_WIDE,
    )


def _diff_regions(
    base: Mapping[str, Any], head: Mapping[str, Any], touched: set[str]
) -> list[RegionDiff]:
    def status_of(name: str) -> DiffStatus:
        if name not in base or name not in head:
            return "added" if name in head else "removed"
        return "changed" if name in touched or base[name] != head[name] else "same"

    return [
        RegionDiff(
            name,
            str(spec["cloud"]),
            str(spec["role"]),
            status_of(name),
            diff_properties(base[name], head[name]) if name in base and name in head else (),
        )
        for name, spec in sorted({**base, **head}.items())
    ]


def _diff_links(
    base: Sequence[Mapping[str, Any]], head: Sequence[Mapping[str, Any]]
) -> list[LinkDiff]:
    before, after = ({item["name"]: item for item in side} for side in (base, head))
    return [
        LinkDiff(
            name,
            item["kind"],
            item["from"],
            item["to"],
            item["vhost"],
            "removed" if name not in after else "same" if name in before else "added",
        )
        for name, item in sorted({**before, **after}.items())
    ]


def compare_with_reference(
    directory: Path, stack: str, reference: str, *, policies: bool = False
) -> Comparison:
    """Compares a stack in the working tree with the same stack at a git reference.

    Args:
        policies: whether to check both versions with the policies and the SDKs.

    Raises:
        WarrenError: there is no such reference, or one of the two can't be planned.
    """
    salt, addresses = secrets.token_hex(16), registry.address_types()
    with checkout(directory, reference) as base_directory, ThreadPoolExecutor() as pool:
        head = pool.submit(
            describe_in_subprocess,
            directory,
            stack,
            "the working tree",
            salt,
            addresses,
            check_policies=policies,
        )
        base: dict[str, Any] = {"facts": {}, "resources": [], "regions": {}, "links": []}
        base["violations"] = []
        if locate_stack_file(base_directory, stack).exists():
            base = describe_in_subprocess(
                base_directory,
                stack,
                reference,
                salt,
                addresses,
                check_policies=policies,
                is_base=True,
            )
        return compare_descriptions(stack, reference, base, head.result())
