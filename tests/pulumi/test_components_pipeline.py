"""A new project of components, from a wheel, is planned, deployed and failed over by its workflows."""

import json
import shutil
import sys

import pytest
import yaml

from benchmarks.pipeline import Repository
from tests.pulumi.conftest import needs_pulumi, needs_root
from tests.pulumi.lab_defaults import BROKER
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import await_replicated, consume, name_messages, publish

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

STATUS = f"{sys.prefix}/bin/warren status --json --context east=east --context west=west"


def edit_program(repository, old, new):
    file = repository.project / "__main__.py"
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def start_project(base, site):
    base.mkdir()
    repository = Repository(base)
    (repository.project / ".warren").mkdir()
    shutil.copy(site.directory / "kubeconfig", repository.project / ".warren")
    repository.secrets["KUBECONFIG_TEXT"] = (site.directory / "kubeconfig").read_text()
    repository.runner.variables["STACKS"] = '["prod"]'
    repository.init_project("--stack prod --region east=east --region west=west --allow 10.0.0.0/8")
    file = repository.project / "Pulumi.prod.yaml"
    document = yaml.safe_load(file.read_text())
    for region in document["config"]["mq:regions"].values():
        region["brokers"] = region.get("brokers", {}) | BROKER
    file.write_text(yaml.safe_dump(document))
    (repository.project / "Pulumi.dev.yaml").unlink()
    repository.run(
        "pulumi stack init prod && pulumi config set --secret mq:password 'of the producer'"
    )
    edit_program(
        repository,
        "    users=",
        '    passwords={"shop": config.require_secret("password")},\n    users=',
    )
    repository.push()
    return repository


def test_a_pull_request_gets_a_plan_and_the_workflows_deploy_and_fail_over(start_site, tmp_path):  # noqa: F811
    lab, site = start_site("east", "west")
    repository = start_project(tmp_path / "team", site)
    edit_program(repository, "queues={", 'queues={"invoices": {}, ')
    repository.push("invoices")
    repository.run_workflow("preview", "invoices")
    assert (
        "invoices" in (repository.runner.directory / "artifacts/plan-prod/plan-prod.md").read_text()
    )
    repository.run("git reset --quiet --hard HEAD~")

    assert "HEALTHY" in repository.deploy().find_step("Show the regions").output
    users = json.loads(repository.run("pulumi stack output credentials --json --show-secrets"))
    assert users["east"]["shop"]["password"] == "of the producer"
    publish(users["east"]["shop"], "east", "orders", "a", bodies := name_messages("early"))
    await_replicated(lambda: repository.run(f"{STATUS} || true"), len(bodies))

    lab.cut("east")
    run = repository.run_workflow("failover", to="west", lost="east")
    assert "Pulumi.prod.yaml was written" in run.find_step("Write the new roles").output
    consume(users["west"]["worker"], "west", "orders.work", bodies)
    branch = f"failover/{run.github['run_id']}-1"
    show = f"git --git-dir '{repository.runner.remote}' show {branch}:Pulumi.prod.yaml"
    roles = yaml.safe_load(repository.run(show))["config"]["warren:dr"]
    assert roles == {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}
