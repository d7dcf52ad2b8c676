"""All errors in one run, and none that is only a consequence of another."""

from __future__ import annotations

import copy
from pathlib import Path
from typing import Any

import pytest
from pydantic import ValidationError

from tests.support.dev_values import collect_errors, dev
from tests.support.samples import mark_others_as_soak
from tests.unit.components.settings.fuzzing import STACKS, places, values_of
from warren.components.settings import SettingsError, parse
from warren.components.settings.errors import format_findings, translate_validation_error
from warren.components.settings.load import merge_common_broker
from warren.components.settings.models.stack import Settings


def by_itself(values: dict[str, Any]) -> list[str]:
    """What is wrong with the innermost parts that have errors, without regard to the others."""
    try:
        Settings.model_validate(merge_common_broker(values))
    except ValidationError as error:
        return format_findings(translate_validation_error(error, values))
    return []


@pytest.mark.parametrize("file", mark_others_as_soak(STACKS, STACKS[0]), ids=lambda file: file.stem)
def test_single_mistake_causes_no_follow_on_errors(file: Path) -> None:
    """Every value in turn is another kind of thing, out of its range, a stranger, or is not there."""
    values = values_of(file)
    tried = 0
    for path in places(values):
        for wrong in ({"a": [1]}, -7, "no\tsuch", None):
            if wrong is None and {"vhosts", "exchanges"} & set(path[-2:]):
                continue  # all that names one of them is wrong, and not by consequence
            changed = copy.deepcopy(values)
            holder: Any = changed
            for part in path[:-1]:
                holder = holder[part]
            if wrong is None:
                del holder[path[-1]]
            else:
                holder[path[-1]] = wrong
            alone = by_itself(changed)
            if not alone:
                continue
            tried += 1
            with pytest.raises(SettingsError) as caught:
                parse(changed)
            told = str(caught.value).splitlines()[1:]
            assert told[:40] == alone[:40], (path, wrong)
    assert tried > 50


@pytest.mark.parametrize(
    ("unsure", "value"),
    [
        # Nobody knows what these values are, so nobody is told that others do not fit them.
        ("exchanges", {"orders": {"type": "tpic"}, "a b": {}}),
        ("queues", {"orders.work": {"tpye": "stream"}}),
        ("queue", {}),
        ("bindings", [{"exchange": "orders", "queue": 5}]),
    ],
)
def test_rules_between_parts_run_beside_a_wrong_part(unsure: str, value: Any) -> None:
    values = dev()
    values["topology"]["vhosts"]["shop"][unsure] = value
    values["dr"]["standby"] = ["mars"]
    told = collect_errors(values)
    assert any(line.startswith("warren:dr.standby[0]: no region 'mars'") for line in told)
    for line in told:
        assert line.startswith((f"warren:topology.vhosts.shop.{unsure}", "warren:dr.standby")), told


def test_list_errors_keep_the_files_indexes() -> None:
    values = dev()
    other = {**values["links"][0], "from": "west", "to": "mars"}
    values["links"] = [{"from": "east", "to": 7, "vhost": "shop"}, values["links"][0], other]
    told = collect_errors(values)
    assert any(line.startswith("warren:links[2].to: no region 'mars'") for line in told), told
    assert any(line.startswith("warren:links[0].to: should be a string") for line in told)
    shop = values["topology"]["vhosts"]["shop"]
    shop["bindings"] = [{"exchange": "orders"}, {"exchange": "orders", "queue": "ordres"}]
    told = collect_errors(values)
    assert any("bindings[1].queue: no queue 'ordres'" in line for line in told), told
    assert any("bindings[0]: give exactly one destination" in line for line in told), told


def all_told(values: dict[str, Any], *starts: str) -> list[str]:
    """The errors, among them one that begins like each of these."""
    told = collect_errors(values)
    for start in starts:
        assert any(line.startswith(f"warren:{start}") for line in told), (start, told)
    return told


def test_errors_on_every_level_are_reported_together() -> None:
    values = dev()
    values["domain"] = "-"
    values["tls"] = {"ca_validity": "1h", "renew_before": "x"}
    values["links"][0]["to"] = "wset"
    values["dr"] = {"primary": "esat", "standby": ["mars", "west", "west"], "epoch": 1}
    values["regions"]["west"]["context"] = "lab-east"
    values["lab"]["regions"] = ["east", "east"]
    values["broker"]["replicas"] = "three"
    shop = values["topology"]["vhosts"]["shop"]
    shop["bindings"][0]["queue"] = "ordres"
    shop["exchanges"]["other"] = {"alternate_exchange": "nowhere"}
    shop["queues"] |= {
        "orders.work": {"type": "stream", "overflow": "x"},
        "more": {"type": "stream", "max_length": 1},
    }
    values["topology"]["users"] = {"ops": {"role": "king"}, "admin": {"role": "producer"}}
    told = all_told(
        values,
        "domain: ",
        "tls.renew_before: ",
        "tls.certificate_validity: 365d is longer than ca_validity (1h)",
        "links[0].to: no region 'wset'",
        "dr.primary: no region 'esat'",
        "dr.standby[0]: no region 'mars'",
        "dr.standby[2]: 'west' is listed twice; remove one",
        "regions.west.context: ",
        "lab.regions: ",
        "broker.replicas: should be an integer",
        "topology.vhosts.shop.bindings[0].queue: no queue 'ordres'",
        "topology.vhosts.shop.exchanges.other.alternate_exchange: no exchange 'nowhere'",
        "topology.vhosts.shop.queues.orders.work.overflow: ",
        "topology.vhosts.shop.queues.more.max_length: not supported by stream queues",
        "topology.users.ops.role: ",
        "topology.users.admin: this name is reserved",
    )
    assert sum("replicas" in line for line in told) == 1, "what is common is told once"


def test_rules_report_every_violation() -> None:
    """Not the first alone: of ranges, entries, names, limits and users."""
    from tests.support.cloud_regions import region

    values = dev()
    names = ("one", "two", "three", "four")
    nobody = {"service": {"allowed_sources": []}}
    values["regions"] = {
        **{name: region("aws", network={"cidr": "10.10.0.0/16"}, broker=nobody) for name in names},
        "five": {
            **region("azure", network={"cidr": "10.10.0.0/16"}, broker=nobody),
            "storage": {"sku": "Premium_LRS", "iops": 5000, "throughput": 500},
        },
    }
    del values["lab"]
    values["links"] = []
    values["dr"] = {"primary": "one", "standby": ["two"], "shape": "none"}
    values["naming"] = {"cloud": "gcp", "project": "p-12345"}
    values["topology"]["users"] = {
        name: {"role": "producer"} for name in ("admin", "guest", "a_b", "a-b", "one", "two")
    }
    for name in ("more", "most"):
        values["topology"]["vhosts"][name] = {
            "queues": {"a": {}, "b": {}},
            "limits": {"max_queues": 1},
        }
    all_told(
        values,
        "regions.five.storage.iops: ",
        "regions.five.storage.throughput: ",
        "naming.health_check.interval: ",
        "topology.users.admin: this name is reserved",
        "topology.users.guest: this name is reserved",
        "topology.users.a-b: its Secret",
    )
    del values["regions"]["five"]["storage"]
    values["naming"] |= {"checker_ranges": ["198.51.100.0/24"], "health_check": {"interval": 30}}
    for name in ("admin", "guest", "a-b"):
        del values["topology"]["users"][name]
    signed = "naming.dnssec: a signed zone supports one address with a health check per region, and"
    told = all_told(
        values,
        *(f"regions.{name}.network.cidr: 10.10.0.0/16 overlaps" for name in names[1:]),
        *(f"regions.{name}.broker.service.allowed_sources: empty" for name in (*names, "five")),
        f"{signed} region 'one'",
        f"{signed} region 'two'",
        "topology.users.one: ",
        "topology.users.two: ",
        "topology.vhosts.more.limits.max_queues: ",
        "topology.vhosts.most.limits.max_queues: ",
    )
    free = [line.rpartition("; ")[2] for line in told if " overlaps " in line]
    assert len(set(free)) == len(free), "every region is given another range"
