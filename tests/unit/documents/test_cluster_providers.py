"""The programs for clusters that exist run in a new project: in its test, its plan and an update."""

import runpy
import textwrap

import pytest
import yaml

from tests.support.new_projects import change_config, write_new_project
from tests.support.pages import read_blocks, read_section
from warren import testing
from warren.cli.init import init
from warren.plan.comparison.description import describe_project
from warren.project.project import read_project

*_FUNCTIONS, BROKERS = read_blocks("docs/clusters.md", "python")
FUNCTIONS = dict(zip(("kubeconfig", "stack", "eks"), _FUNCTIONS, strict=True))
REGIONS = ("east", "west")


class EksMocks(testing.Mocks):
    def compute_outputs(self, type_, name):
        if type_ == "eks:index:Cluster":
            return {"kubeconfigJson": f"of {name}"}
        return super().compute_outputs(type_, name)


@pytest.fixture
def project(tmp_path, source):
    directory = write_new_project(tmp_path / "shop")
    (directory / "__main__.py").write_text(FUNCTIONS[source] + BROKERS)
    return directory


def run_prod(project, **arguments):
    config = yaml.safe_load((project / "Pulumi.prod.yaml").read_text())["config"]
    return testing.run_program(project / "__main__.py", config=config, **arguments)


@pytest.mark.parametrize("source", FUNCTIONS)
def test_each_regions_brokers_reach_their_own_cluster(project, source):
    stacks = {f"acme/clusters/{name}": {"kubeconfig": f"of {name}"} for name in REGIONS}
    stack = run_prod(project, mocks=EksMocks(stacks))
    for name in REGIONS:
        provider = stack.find_one("StatefulSet", name).provider
        access = stack.find_one("providers:kubernetes", provider).inputs
        expected = ("context", name) if source == "kubeconfig" else ("kubeconfig", f"of {name}")
        assert expected in access.items()
        assert "orders" in {queue["name"] for queue in stack.read_definitions(name)["queues"]}


@pytest.mark.parametrize("source", FUNCTIONS)
def test_generated_test_and_offline_plan_need_no_edit(project):
    generated = runpy.run_path(str(project / "test_stacks.py"))
    generated["test_every_region_gets_the_declared_queues"](project / "Pulumi.prod.yaml")
    regions = describe_project(read_project(project, "prod"), "salt", {})["regions"]
    assert [regions[name]["role"] for name in REGIONS] == ["primary", "standby"]


def test_second_init_puts_the_standby_on_another_cloud(tmp_path):
    directory = write_new_project(tmp_path / "shop", "aws")
    init(cloud="azure", components=True, cwd=directory)
    region = read_section("docs/own-project.md", "Create the project").split("`mq:regions`:")[1]
    change_config(directory, "mq:regions", **yaml.safe_load(textwrap.dedent(region)))
    stack = run_prod(directory)
    assert stack.find_one("aws:eks/cluster:Cluster").name == "east"
    assert stack.find_one("ManagedCluster").name == "west"
    assert stack.outputs["name_servers"] == ["ns1.test"]
