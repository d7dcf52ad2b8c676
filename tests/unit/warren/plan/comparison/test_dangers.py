"""A comparison tells real danger, and does not cry wolf: dangers.yaml has changes and what warns of them."""

import re
from pathlib import Path

import pytest
import yaml

from tests.support.comparisons import compare_change
from warren.plan.comparison import text as comparison

CASES = yaml.safe_load(Path(__file__).with_name("dangers.yaml").read_text("utf-8"))


def sentences(found):
    """What stands in the box of dangers."""
    told = (text for item in found.differences if item.dangerous for text in item.consequences)
    return [*found.dangers, *told]


@pytest.mark.parametrize(
    "case", CASES, ids=lambda case: case.get("says", "nothing").partition("\n")[0]
)
def test_each_change_reports_exactly_its_dangers(case):
    found = compare_change(**case)
    told = sentences(found)
    wanted = case.get("says", "").splitlines()
    assert not found.is_empty
    assert [each for each in wanted if not any(re.search(each, text) for text in told)] == [], told
    assert bool(told) is bool(wanted), told
    assert (comparison.DANGER_HEADING.upper() in comparison.render_text(found)) is bool(wanted)
    assert (comparison.DANGER_HEADING in comparison.render_markdown(found)) is bool(wanted)


def test_management_api_access_and_unlimited_channels_are_no_dangers():
    broker = {"service": {"management_api": True}, "configuration": {"channel_max": 0}}
    found = compare_change("shop", {"warren:broker": broker})
    assert "New access to the management API" in comparison.render_text(found)
    assert sentences(found) == []


def test_a_downgrade_is_never_a_rolling_restart():
    older = {"image": "rabbitmq:4.2-management", "version": "4.2"}
    found = compare_change("shop", {"warren:broker": older})
    assert "restart one by one" not in comparison.render_text(found)


def test_a_change_of_ordered_queues_is_explained_and_restarts_nothing():
    dr = {"shape": "active-passive", "replicate": "queues", "ordered": [{"vhost": "audit"}]}
    change = {"warren:dr": {"ordered": [{"vhost": "shop", "queues": "^orders"}]}}
    found = compare_change("shop", change, {"warren:dr": dr, "warren:links": []})
    text = comparison.render_text(found)
    assert "now names the quorum queues of vhost 'shop' that match '^orders'" in text
    assert "no longer names all quorum queues of vhost 'audit'" in text
    assert "restart" not in text
    assert sentences(found) == []


REFUSING = {"queues": [{"vhost": "shop"}], "without_standby": "refuse"}


@pytest.mark.parametrize(
    ("before", "after", "text", "cautions"),
    [
        (None, REFUSING, "their confirms wait for a standby", 0),
        (REFUSING, None, "no longer names all quorum queues", 1),
        (REFUSING, {"queues": [{"vhost": "shop", "queues": "^a"}]}, "no longer names all", 1),
        (REFUSING, {"without_standby": "continue"}, "synchronous queues alone", 1),
        (REFUSING, {"timeout": "30s"}, "nacked after 30s", 0),
    ],
)
def test_a_change_of_synchronous_queues_is_explained_and_restarts_nothing(
    before, after, text, cautions
):
    dr = {"shape": "active-passive", "replicate": "queues"}
    dr |= {"synchronous": before} if before else {}
    found = compare_change(
        "shop", {"warren:dr": {"synchronous": after}}, {"warren:dr": dr, "warren:links": []}
    )
    assert text in comparison.render_text(found)
    assert "restart" not in comparison.render_text(found)
    assert len(sentences(found)) == cautions


def test_a_change_of_converting_vhosts_is_explained_and_restarts_nothing():
    def convert(**vhosts):
        keys = {name: {"convert_classic_queues": value} for name, value in vhosts.items()}
        return {"warren:topology": {"vhosts": keys}}

    base = {"warren:dr": {"shape": "active-passive", "replicate": "queues"}, "warren:links": []}
    found = compare_change(
        "shop", convert(shop=True, jobs=False), base | convert(shop=False, jobs=True)
    )
    text = comparison.render_text(found)
    assert "'shop' converts classic queues" in text
    assert "restart" not in text
    assert "'jobs' gets convert_classic_queues: false" in str(sentences(found))
    found = compare_change("shop", {"warren:dr": {"shape": "none", "replicate": None}}, base)
    assert "declarations of converted queues" in str(sentences(found))
