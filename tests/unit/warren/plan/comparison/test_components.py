"""A pull request's comment says as much of a program of components as of a stack file."""

import re
import sys

import pytest

from tests.support import components_page as page
from tests.support.new_projects import change_config, replace_text, write_new_project
from warren.errors import WarrenError
from warren.plan.comparison.compare import compare_descriptions
from warren.plan.comparison.description import describe_project
from warren.plan.comparison.text import render_markdown
from warren.plan.comparison.versions import describe_in_subprocess
from warren.project.project import read_project


def describe(directory):
    try:
        return describe_project(read_project(directory, "prod"), "salt", {})
    finally:
        sys.modules.pop("clusters", None)


def compare_programs(directory, *texts):
    write_new_project(directory)
    versions = []
    for text in texts:
        (directory / "__main__.py").write_text(text)
        versions.append(describe(directory))
    return compare_descriptions("prod", "main", *versions)


@pytest.mark.parametrize(
    "roles",
    [
        {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]},
        {"primary": "west", "standby": ["east"]},
        {"ordered": [{"vhost": "shop"}]},
    ],
    ids=["failover", "same epoch", "ordered"],
)
def test_new_roles_are_told_as_for_a_stack_file(tmp_path, roles):
    told = []
    for components in (False, True):
        directory = write_new_project(tmp_path / str(components), components=components)
        before = describe(directory)
        change_config(directory, "warren:dr", **roles)
        found = compare_descriptions("prod", "main", before, describe(directory))
        assert found.dangers or found.notes
        told.append((found.facts, found.dangers, found.notes, found.regions, found.links))
    assert told[0] == told[1]


@pytest.mark.parametrize(
    ("old", "new", "danger"),
    [
        ('"shop"', '"market"', "Queue 'shop/orders.work' is no longer declared"),
        ('"quorum"', '"classic"', "A failover now loses the messages of queue 'orders.work'"),
    ],
)
def test_change_of_a_virtual_host_names_the_queues_at_risk(tmp_path, old, new, danger):
    before = describe(write_new_project(tmp_path))
    replace_text(tmp_path / "__main__.py", old, new)
    comparison = compare_descriptions("prod", "main", before, describe(tmp_path))
    assert render_markdown(comparison).count(danger) == 1


def test_removed_link_is_a_danger(tmp_path):
    without = page.LINKED.replace("mq.FederationLink(", "(lambda *_, **__: None)(")
    comparison = compare_programs(tmp_path, page.LINKED, without)
    assert [link.kind for link in comparison.links if link.fate == "removed"] == ["federation"]
    assert "(vhost shop) is removed" in str(comparison.dangers)


def test_danger_of_unlike_clusters_is_printed_once(tmp_path):
    opened = re.sub(r"10\.\d+\.0\.0/\d+", "0.0.0.0/0", page.STANDBY)
    comment = render_markdown(compare_programs(tmp_path, page.STANDBY, opened))
    assert comment.count("Port 5671 is opened to the public internet") == 1


@pytest.mark.parametrize(
    ("line", "message"),
    [
        (
            'pulumi.Config("mq").require_secret("partner")',
            "lacks mq:partner.*pulumi config set --secret mq:partner --stack prod",
        ),
        ('mq.RabbitMQCluster("east", replica=1, storag="1Gi")', r"(?s)'east'.*replica.*storag"),
    ],
)
def test_failed_plan_keeps_the_key_that_is_at_fault(tmp_path, line, message):
    write_new_project(tmp_path)
    (tmp_path / "__main__.py").write_text(f"import pulumi, warren.components as mq\n{line}")
    with pytest.raises(WarrenError, match=message):
        describe_in_subprocess(tmp_path, "prod", "main", "salt", {})


def test_the_change_that_mends_an_unsafe_declaration_can_be_compared_with_its_base(tmp_path):
    write_new_project(tmp_path)
    (tmp_path / "__main__.py").write_text(
        "import warren.components as mq\n"
        'east = mq.RabbitMQCluster("east", allowed_sources=["10.0.0.0/8"])\n'
        'binding = {"exchange": "amq.direct", "queue": "work"}\n'
        'mq.VirtualHost("shop", clusters=[east], queues={"work": {}}, bindings=[binding])\n'
    )
    with pytest.raises(WarrenError, match="routing_key: missing"):
        describe_in_subprocess(tmp_path, "prod", "the working tree", "salt", {})
    assert describe_in_subprocess(tmp_path, "prod", "main", "salt", {}, is_base=True)["resources"]
