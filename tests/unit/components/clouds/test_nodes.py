"""Node pools stay quiet in a search for drift, are created in a way that AKS accepts, and get patches."""

from dataclasses import replace

import pytest

from tests.support.cloud_regions import CONTEXT, errors, region, settings, values
from tests.support.pages import read_section
from tests.support.recorder import record
from tests.unit.components.clouds.plans import CLUSTERS, POOLS, plan
from warren.components.clouds import build_cloud
from warren.plan.replacement import paths_hidden_from_plan

RELEASE = {"release_version": "1.36.1-20261210"}


def test_pools_that_a_refresh_copies_into_the_aks_cluster_are_no_drift():
    assert "agentPoolProfiles" in plan("azure", True).find_one(CLUSTERS["azure"]).ignored


def test_an_update_and_warrens_plan_do_not_keep_stale_aks_pools():
    assert "agentPoolProfiles" not in plan("azure", False).find_one(CLUSTERS["azure"]).ignored
    previewed = plan("azure", True).find_one(CLUSTERS["azure"]).ignored
    assert "agentPoolProfiles" not in paths_hidden_from_plan(previewed)


def test_a_failover_after_a_refresh_does_not_update_the_surviving_aks_cluster():
    spec, context = settings("azure").regions["here"], replace(CONTEXT, lost=("there",))
    cluster = record(lambda: build_cloud("here", context, spec)).find_one(CLUSTERS["azure"])
    assert "agentPoolProfiles" in cluster.ignored


def test_aks_gets_one_pool_at_a_time():
    first, second, third = plan("azure", False).find(POOLS["azure"])
    assert first.urn in second.depends_on
    assert second.urn in third.depends_on


def test_the_docs_register_the_feature_that_turns_ssh_off():
    pools = plan("azure", False).find(POOLS["azure"])
    assert {pool.inputs["securityProfile"]["sshAccess"] for pool in pools} == {"Disabled"}
    assert "--name DisableSSHPreview" in read_section("docs/clouds.md", "Azure")


def test_release_version_reaches_every_eks_node_group():
    spec = settings("aws", kubernetes="1.36", nodes=RELEASE).regions["here"]
    groups = record(lambda: build_cloud("here", CONTEXT, spec)).find(POOLS["aws"])
    assert [group.inputs["releaseVersion"] for group in groups] == ["1.36.1-20261210"] * 3


@pytest.mark.parametrize("version", [{}, {"kubernetes": "1.35"}])
def test_release_version_needs_its_kubernetes_version(version):
    text = errors(values({"here": region("aws", nodes=RELEASE, **version)}))
    assert "nodes.release_version" in text
    assert 'needs kubernetes: "1.36"' in text
