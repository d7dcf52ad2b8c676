"""A comparison shows a new release of an Erlang program by its modules."""

from __future__ import annotations

from typing import Any

from warren.components.shared.erlang_archive import pack_modules
from warren.plan.comparison.erlang_programs import unpack_config_map
from warren.plan.comparison.property_diff import diff_properties


def describe_plugin(digest: str, source: str) -> dict[str, Any]:
    data = pack_modules("warren_replication", {"a.erl": "same.\n", "b.erl": source})
    name, type_ = f"east-plugin-{digest}", "kubernetes:core/v1:ConfigMap"
    return unpack_config_map(
        {"urn": f"urn::{type_}::{name}", "type": type_, "name": name, "inputs": {"data": data}}
    )


def test_two_releases_of_the_plugin_are_one_resource_with_the_changed_lines() -> None:
    old, new = describe_plugin("0" * 10, "one.\n"), describe_plugin("f" * 10, "two.\n")
    assert old["urn"] == new["urn"]
    [change] = diff_properties(old["inputs"], new["inputs"])
    assert ("b.erl" in change.path, change.old, change.new) == (True, "one.", "two.")
