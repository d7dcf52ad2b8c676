"""Refactorings of a deployed program, with the real engine and no cluster."""

import re
import shutil

import pytest

from tests.pulumi.conftest import needs_pulumi, quiet
from tests.pulumi.rendered_stacks import Stack
from tests.support.refactorings import (
    EAST,
    HARMLESS,
    LINKED,
    NAMES,
    PRELUDE,
    REFUSED,
    RENAMED,
    SHARED_CA,
    WEST,
)
from warren.deploy.engines.pulumi.engine import PulumiEngine

pytestmark = [pytest.mark.engine, needs_pulumi]

WITHOUT_HELM = """
kubernetes.helm.v3.Release = lambda resource, name, opts, **_: kubernetes.core.v1.ConfigMap(
    resource, metadata={"name": name}, opts=opts
)
"""
"""A Helm release needs a cluster, so a ConfigMap takes its place in the graph of resources."""


@pytest.fixture(scope="module")
def directories():
    """The directory of each program that has been deployed."""
    return {}


@pytest.fixture
def deploy(directories, tmp_path, tmp_path_factory):
    """Returns a copy of the stack of a program."""

    def copy(program) -> Stack:
        if program not in directories:
            first = Stack(tmp_path_factory.mktemp("deployed"))
            first.create()
            first.up(program)
            directories[program] = first.directory
        return Stack(shutil.copytree(directories[program], tmp_path / "project"))

    return copy


@pytest.mark.parametrize("case", REFUSED)
def test_a_refactoring_that_loses_brokers_or_their_ca_is_refused_before_any_change(case, deploy):
    before, after, pattern = REFUSED[case]
    stack = deploy(before)
    objects = stack.list_objects()
    said = stack.up(after, fails=True)
    assert re.search(pattern, said), said
    assert "Traceback" not in said
    assert stack.list_objects() == objects


@pytest.mark.parametrize("case", HARMLESS)
def test_a_refactoring_with_an_alias_changes_no_resource(case, deploy):
    before, after = HARMLESS[case]
    stack = deploy(before)
    objects = stack.list_objects()
    stack.up(after)
    assert stack.list_objects() == objects


def test_a_renamed_cluster_keeps_its_resources_when_the_alias_is_removed(deploy):
    stack = deploy(EAST)
    stack.up(RENAMED)
    (stack.directory / "__main__.py").write_text(PRELUDE + 'cluster("main", on("east"))')
    stack.pulumi("preview", "--expect-no-changes")


def test_the_last_cluster_and_its_ca_outlive_a_program_without_them_until_destroy_is_told(deploy):
    stack = deploy(SHARED_CA)
    objects = stack.list_objects()
    assert "east-brokers-and-messages" in stack.up("", fails=True)
    assert "ca-private-key" in stack.pulumi("destroy", "--yes", "--skip-preview", fails=True)
    assert stack.list_objects() == objects
    stack.pulumi("destroy", "--yes", "--skip-preview", "--ignore-protect")
    assert stack.read_state() == []


def test_vhosts_and_links_outlive_an_empty_program_and_can_still_be_dropped_one_by_one(deploy):
    stack = deploy(WITHOUT_HELM + LINKED.format(**NAMES))
    alias = '"store", opts=ResourceOptions(aliases=[Alias(name="shop")])'
    renamed = WITHOUT_HELM + LINKED.format(**NAMES | {"shop": alias})
    stack.up(renamed)
    objects = stack.list_objects()
    said = stack.up("", fails=True)
    assert stack.list_objects() == objects
    assert "vhosts-and-links" in said
    stack.up(renamed)
    assert stack.list_objects() == objects

    for start, kind in (("mq.ShovelLink", "ShovelLink"), ("shop = ", "VirtualHost")):
        stack.up(renamed.partition(start)[0])
        assert [one["urn"] for one in stack.read_state() if kind in one["urn"]] == []


def test_a_dropped_cluster_is_deleted_in_the_update_that_accepts_its_loss(deploy):
    stack = deploy(EAST + WEST)
    stack.up('cluster("east", on("east"), accept_loss=["region/west"])')
    assert [one["urn"] for one in stack.read_state() if "StatefulSet::west" in one["urn"]] == []
    stack.up(EAST)
    assert [one["urn"] for one in stack.read_state() if "::west" in one["urn"]] == []


def test_a_cluster_does_not_follow_a_provider_to_another_kubernetes_cluster(deploy):
    stack = deploy(EAST)
    objects = stack.list_objects()
    assert "would be created anew" in stack.up('cluster("east", on("west"))', fails=True)
    assert stack.list_objects() == objects
    stack.up('cluster("east", on("west"), accept_loss=["region/east"])')


def test_warren_down_deletes_a_component_that_is_protected_only_by_default(make_project):
    engine = PulumiEngine(make_project(PRELUDE + 'mq.CertificateAuthority("ca")'))
    made = engine.up(quiet)
    assert engine.down(quiet).counts == {"delete": sum(made.counts.values())}
