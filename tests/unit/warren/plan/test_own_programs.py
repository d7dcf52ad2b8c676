"""`plan`, `plan --against`, the policies and the bootstrap's questions, for programs of components."""

import json
import sys

import pytest
import yaml

from tests.support import components_page as page
from tests.support.example_programs import list_examples, read_stack_file
from tests.support.paths import ROOT
from warren.components.settings.models.clouds import registry
from warren.plan.aws_policy import build_aws_policy
from warren.plan.comparison.compare import compare_descriptions
from warren.plan.comparison.description import describe_project
from warren.plan.declarations import print_regions, read_clouds
from warren.plan.offline import make_plan
from warren.plan.policies import check_plan
from warren.plan.state import StackState
from warren.project.project import read_project
from warren.setup.new_project.files import CLOUDS, build_project_files
from warren.setup.new_project.own_program import use_components
from warren.setup.new_project.project import write_named_project
from warren.setup.new_project.requirements import Origin

EXAMPLES = ROOT / "examples" / "components"
PROGRAMS = {
    **{file.stem: file.read_text("utf-8") for file in list_examples(EXAMPLES)},
    **{name: getattr(page, name) for name in ("STANDBY", "CLOUD_CLUSTER", "ESTATE", "TEAM")},
    "external": page.STANDBY
    + """
partner = mq.ExternalBroker(
    "partner", uri=asia.uri, ca=asia.ca, user="shop", password=pulumi.Config().require_secret("key")
)
mq.FederationLink("in", source=partner, target=dr, vhost=shop, exchanges="^orders$")
""",
    "copied_addresses": page.CLOUD_CLUSTER.partition("north =")[0]
    + 'mq.RabbitMQCluster("north", egress=cluster.egress, allowed_sources=cluster.egress, '
    "opts=pulumi.ResourceOptions(providers=[cluster.provider]))",
}


def write_project(directory, name, text=None, **config):
    document = read_stack_file(EXAMPLES / name)
    document["config"] |= {f"warren:{key}": value for key, value in config.items()}
    (directory / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")
    (directory / "Pulumi.west.yaml").write_text(yaml.safe_dump(document))
    (directory / "__main__.py").write_text(text or PROGRAMS[name])
    return read_project(directory, "west")


def list_broken_rules(project):
    """Returns the mandatory policies that either kind of plan finds broken."""
    plan = make_plan(project, StackState(project.directory / ".warren"))
    described = describe_project(project, "salt", registry.address_types(), check_policies=True)
    assert compare_descriptions(project.stack, "main", described, described).is_empty
    found = [*check_plan(plan, project).to_json()["violations"], *described["violations"]]
    return {
        one["rule"]: f"{one['name']}: {one['message']}"
        for one in found
        if one["level"] == "mandatory"
    }


@pytest.mark.parametrize("name", PROGRAMS)
def test_each_program_of_the_docs_can_be_planned_without_its_secrets(name, tmp_path):
    assert list_broken_rules(write_project(tmp_path, name)) == {}


def test_an_estates_production_turns_the_policies_on(tmp_path):
    text = page.ESTATE.replace("domain=", "production=True, domain=")
    assert "stateful-protected" in list_broken_rules(write_project(tmp_path, "ESTATE", text))


def test_a_standby_in_another_stack_counts(tmp_path):
    broken = list_broken_rules(write_project(tmp_path, "region_stack", production=True))
    assert "stateful-protected" in broken
    assert "standby-in-production" not in broken


@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_new_project_of_components_is_fit_for_production(cloud, tmp_path, monkeypatch, capsys):
    files = build_project_files(cloud, Origin(), "")
    answers = []
    for kind, own in (("file", files), ("program", use_components(files, cloud))):
        directory = tmp_path / kind / "shop"
        write_named_project(directory, own, cloud)
        monkeypatch.chdir(directory)
        print_regions("prod", cloud)
        answers.append([json.loads(capsys.readouterr().out)])
        if cloud == "aws":
            declared = read_clouds(directory, "prod", cloud)[1]
            answers[-1].append(build_aws_policy(declared, "shop", "prod", "123456789012"))
    assert answers[0] == answers[1]
    assert list_broken_rules(read_project(directory, "prod")) == {}
    assert make_plan(read_project(directory, "dev"), StackState(directory / ".warren")).changes


@pytest.fixture(autouse=True)
def forget_programs_module():
    yield
    sys.modules.pop("clusters", None)
