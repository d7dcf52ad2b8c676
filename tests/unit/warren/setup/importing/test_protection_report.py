"""The report of an import, and a comparison, say which queues of common applications a failover misses."""

import re

import pytest

from tests.support.dev import config_without_monitoring
from tests.support.pages import read_section
from tests.support.paths import ROOT
from tests.unit.warren.setup.importing.command import FILES, REGIONS, imported, run
from warren.components.settings.rules.warnings import list_warnings
from warren.plan.comparison.compare import compare_descriptions
from warren.plan.comparison.description import describe_project
from warren.project.project import Project

BROUGHT = FILES.with_name("brought")


@pytest.mark.parametrize(
    ("file", "protected", "causes"),
    [
        ("celery-default.json", ["celery"], {}),
        ("retry-into-work-exchange.json", ["delay_messages__60000_delay", "messages"], {}),
        ("priority-queue.json", ["jobs"], {}),
        ("rejects-to-dead-letters.json", [], {"classic": ["jobs"]}),
        ("queue-that-expires.json", ["events"], {}),
        ("copies-hide-warnings.json", ["mail", "orders.work", "shard.1"], {}),
        ("dramatiq.json", ["default", "default.DQ", "default.XQ"], {}),
    ],
)
def test_each_imported_queue_is_protected_or_named(tmp_path, file, protected, causes):
    settings, answer = imported(tmp_path, BROUGHT / file, *REGIONS)
    assert answer["protection"]["protected"].get("/", []) == protected
    assert {gap["cause"]: gap["queues"] for gap in answer["protection"]["gaps"]} == causes
    for queue in (queue for queues in causes.values() for queue in queues):
        assert any(f"'{queue}'" in warning for warning in list_warnings(settings))


def test_the_report_names_what_applications_declare(tmp_path):
    _, text, _ = run(BROUGHT / "dramatiq.json", *REGIONS, "--dry-run", "--cwd", tmp_path)
    protected, _, missed = text.partition("would protect:\n")[2].partition("What it would not:")
    assert "All messages of queues 'default', 'default.DQ', 'default.XQ'" in protected
    assert "Durable queues and streams that applications declare" in protected
    assert "Classic queues that applications declare" in missed


def test_the_report_gives_the_benchmarks_cost_only_where_queues_are_converted(tmp_path):
    arguments = (BROUGHT / "dramatiq.json", *REGIONS, "--dry-run", "--cwd", tmp_path)
    cost = run(*arguments)[1].partition("What converted queues cost:")[2].partition("\n\n")[0]
    figures = re.findall(r"\d+\.\d+", cost)
    assert len(figures) == 4
    assert all(
        f"| {one} (" in read_section("docs/benchmarks.md", "Converted queues") for one in figures
    )
    assert "queues cost" not in run(*arguments, "--image", "rabbitmq:4.2.5-management")[1]


def test_the_report_for_an_old_series_says_that_there_is_no_standby_and_why(tmp_path):
    options = ("--image", "rabbitmq:4.2.5-management", "--dry-run", "--cwd", tmp_path)
    _, text, _ = run(BROUGHT / "dramatiq.json", *REGIONS, *options)
    ending = text.partition("What a failover would protect:\n")[2].strip().splitlines()
    assert ending[0].startswith("Nothing: the stack has no standby")
    assert "broker.version: 4.2 is too old" in ending[-1]


def test_the_report_of_one_region_promises_no_failover(tmp_path):
    _, text, _ = run(BROUGHT / "celery-default.json", "--dry-run", "--cwd", tmp_path)
    assert "would protect:\n  Nothing: the stack has one region" in text


def test_an_excluded_queue_is_a_danger_in_a_comparison():
    config = config_without_monitoring()
    excluding = config["warren:dr"] | {"exclude": [{"vhost": "shop", "queues": "^orders"}]}
    before, after = (
        describe_project(Project(ROOT, "warren", "shop", one), "salt", {})
        for one in (config, config | {"warren:dr": excluding})
    )
    comparison = compare_descriptions("shop", "main", before, after)
    (danger,) = comparison.dangers
    assert danger.startswith("A failover now loses the messages of queue 'orders.work' in vhost")
    undone = compare_descriptions("shop", "main", after, before)
    assert not undone.dangers
    assert "A failover now protects queue 'orders.work' in vhost 'shop'." in undone.notes
