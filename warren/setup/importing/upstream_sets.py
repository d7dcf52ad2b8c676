"""Replaces upstream sets, which a stack does not have, by upstreams and by policies that name them."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from warren.components.settings.models.topology.parameters import UPSTREAM_KEY, UPSTREAM_PATTERN_KEY
from warren.components.settings.validation.model import Loc
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.setup.importing.policies import find_matching_names
from warren.setup.importing.users import exclude_link_queues
from warren.values import mapping_at

UPSTREAM_SET = "federation-upstream-set"
"""The key of a policy that names a set, and the component of a set's parameter."""


class UpstreamSets:
    """The upstream sets of one vhost.

    The keys of a set's member override those of its upstream (RabbitMQ, "Federation Reference"), so such a
    member becomes an upstream of its own.

    Attributes:
        added: the parameters of those upstreams.
    """

    def __init__(
        self,
        parameters: Sequence[JsonObject],
        policies: Sequence[JsonObject],
        loc: Loc,
        notes: Notes,
    ) -> None:
        self._loc, self._notes = loc, notes
        self._upstreams = {x["name"]: x for x in parameters if x["component"] == UPSTREAM_KEY}
        self._members = {"all": list(self._upstreams)}
        self.added: list[JsonObject] = []
        used = [policy["definition"].get(UPSTREAM_SET) for policy in policies]
        for item in (item for item in parameters if item["component"] == UPSTREAM_SET):
            name, members = item["name"], item.get("value")
            if name in used and name != "all" and isinstance(members, list):
                names = (self._add_member(name, mapping_at(member)) for member in members)
                self._members[name] = [member for member in names if member is not None]
            else:
                notes.add_omission(
                    f"upstream set '{name}' in vhost '{loc[2]}'", "no policy federates with it"
                )

    def _add_member(self, group: str, member: JsonObject) -> str | None:
        """Returns the name of the upstream that stands for a member; None if it names no upstream."""
        base = str(member.get("upstream"))
        if base not in self._upstreams:
            self._notes.add_omission(
                f"member '{base}' of upstream set '{group}' in vhost '{self._loc[2]}'",
                "the vhost has no upstream of this name",
            )
            return None
        own = {key: value for key, value in member.items() if key != "upstream"}
        inherited = mapping_at(self._upstreams[base], "value")
        if inherited | own == inherited:
            return base
        stem = f"{base}-{own.get('exchange') or own.get('queue') or group}"
        name, number = stem, 1
        while name in self._upstreams or any(item["name"] == name for item in self.added):
            number += 1
            name = f"{stem}-{number}"
        self.added.append({"component": UPSTREAM_KEY, "name": name, "value": inherited | own})
        self._notes.add_change(
            (*self._loc, "upstreams", name),
            f"stands for a member of the upstream set '{group}': '{base}' with its own {', '.join(own)}",
        )
        return name

    def rewrite_policy(self, policy: JsonObject, converted: Collection[str]) -> JsonObject:
        """Returns a policy that names its upstreams one by one, since `all` would include those of links.

        Args:
            converted: the names of the upstreams that the stack has.
        """
        definition = dict(policy["definition"])
        one, group, pattern = (
            definition.pop(key, None) for key in (UPSTREAM_KEY, UPSTREAM_SET, UPSTREAM_PATTERN_KEY)
        )
        if (one, group, pattern) == (None, None, None):
            return policy
        named = [one, *self._members.get(str(group), ())]
        if isinstance(pattern, str):
            named += find_matching_names(pattern, self._upstreams)
        selected = [name for name in converted if name in named]
        if not selected:
            self._notes.add_omission(
                f"federation of policy '{policy['name']}' in vhost '{self._loc[2]}'",
                "RabbitMQ federates nothing without an upstream, and none of its upstreams came over",
            )
            return {**policy, "definition": definition}
        loc = (*self._loc, "policies", policy["name"])
        for key, given in ((UPSTREAM_SET, group), (UPSTREAM_PATTERN_KEY, pattern)):
            if given is not None:
                self._notes.add_change(
                    loc, f"names its upstreams one by one, in place of {key} '{given}'"
                )
        self._notes.add_change(loc, "a narrower pattern, without the queues and exchanges of links")
        several = {UPSTREAM_PATTERN_KEY: f"^({'|'.join(map(re.escape, selected))})$"}
        definition |= several if len(selected) > 1 else {UPSTREAM_KEY: selected[0]}
        return {
            **policy,
            "pattern": exclude_link_queues(policy["pattern"] or ".*"),
            "definition": definition,
        }
