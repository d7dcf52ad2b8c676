"""The program refuses an update that would destroy something, before it registers anything."""

import json
import re

import pytest

from tests.support.changes import MISSING
from tests.support.dev_values import FEDERATION
from tests.support.projects import ignore_progress
from warren.components.guards import RefusedError
from warren.components.settings import SettingsError
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError

WITHOUT_WEST = {"regions.west": MISSING, "dr": {"primary": "east"}, "tls": MISSING}
LOSSES = {
    "namespace": (
        {"namespace": "other"},
        ["region/east", "region/west"],
        "east: namespace rabbitmq would be replaced, since metadata.name changes from rabbitmq to other",
    ),
    "region": (
        WITHOUT_WEST,
        ["region/west", "vhost/warren.replication"],
        "west: namespace rabbitmq would be deleted",
    ),
    "brokers": ({"regions.east.broker.replicas": 1}, ["brokers/east"], "3 brokers would become 1"),
    "vhost": (
        {"topology.vhosts.audit": MISSING},
        ["vhost/audit"],
        "vhost 'audit' would be removed",
    ),
    "ca": ({"tls.ca_validity": "3000d"}, ["ca"], "the CA ca would be replaced"),
    "password": (
        {"topology.password_generations": MISSING},
        ["secret/users-till"],
        "users-till is at generation 2, and generation 1 would replace it",
    ),
    "cookie": (
        {"regions.west.broker.cookie_generation": 1},
        ["secret/west-cookie"],
        "older than the last rotation",
    ),
    "link": ({"tls": MISSING}, ["secret/links-east.west"], "older than the last rotation"),
    "untested": (
        {"broker.version": "4.5", "broker.image": "rabbitmq:4.5"},
        ["series/east", "series/west", "untested/4.5"],
        "west: warren's plugin was tested with RabbitMQ 4.3 and 4.4, and never with 4.5",
    ),
    "series": (
        {
            "regions.west.broker.version": "4.2",
            "regions.west.broker.image": "rabbitmq:4.2",
            "dr.shape": "none",
            "links": [FEDERATION],
        },
        ["series/west", "vhost/warren.replication"],
        "RabbitMQ 4.3 is deployed, and 4.2 can't read its data",
    ),
}


@pytest.mark.parametrize(("changes", "names", "text"), LOSSES.values(), ids=LOSSES)
def test_a_loss_is_refused_until_the_stack_file_accepts_it(deployed_stack, changes, names, text):
    requests = [len(server.requests) for server in deployed_stack.servers.values()]
    with pytest.raises(RefusedError, match=re.escape(text)) as refused:
        deployed_stack.engine(changes).up(ignore_progress)
    assert [len(server.requests) for server in deployed_stack.servers.values()] == requests
    key, _, accepted = str(refused.value).splitlines()[-1].strip().partition(": ")
    assert (key, sorted(json.loads(accepted))) == ("warren:accept_loss", names)
    assert text in deployed_stack.list_warnings({**changes, "accept_loss": names})


def test_accepting_one_loss_does_not_accept_another(deployed_stack):
    changes = {"namespace": "other", "accept_loss": ["region/east", "brokers/west"]}
    with pytest.raises(RefusedError, match="west: namespace") as refused:
        deployed_stack.engine(changes).preview(ignore_progress)
    assert "east: " not in str(refused.value)


def test_an_unchanged_stack_gets_no_warning(deployed_stack):
    assert deployed_stack.list_warnings({}) == ""


def test_intended_changes_pass_with_warnings(deployed_stack):
    warnings = deployed_stack.list_warnings(
        {
            "broker.replicas": 5,
            "broker.cookie_generation": 3,
            "tls.link_generations.west": 3,
            "regions.east.broker.storage": "2Gi",
            "regions.west.storage_class": {"name": "fast"},
            "topology.users": {"packer": {"role": "consumer", "vhosts": ["shop"]}},
            "topology.password_generations": MISSING,
            "monitoring": MISSING,
            "accept_loss": ["ca"],
        }
    )
    for text in (
        "west: the brokers' volumes can't change to class fast",
        "password users-till would be deleted",
        "StatefulSet east-prometheus would be deleted. Its volume stays",
        "does not need 'ca'; remove it",
    ):
        assert text in warnings


def test_loss_in_a_lost_region_is_postponed(deployed_stack):
    assert (
        deployed_stack.list_warnings({"dr.lost": ["west"], "regions.west.broker.replicas": 1}) == ""
    )


def test_losses_checked_by_up_are_accepted(deployed_stack):
    project = deployed_stack.engine({"regions.east.broker.replicas": 1}).project
    plan = EmbeddedEngine(project.accept_losses(["brokers/east"])).preview(ignore_progress)
    assert ("update", "east") in [
        (one.op, one.name) for one in plan.steps if "StatefulSet" in one.type
    ]


def test_another_primary_at_the_same_epoch_is_refused(deployed_stack):
    with pytest.raises(RefusedError, match=r"warren:dr\.epoch: east was deployed .* write 2"):
        deployed_stack.engine({"dr.primary": "west", "dr.standby": ["east"]}).up(ignore_progress)


PROMOTED = {"dr.primary": "west", "dr.standby": ["east"], "dr.epoch": 2}


def test_preview_warns_of_a_promotion_and_its_delivery(deployed_stack):
    assert "dr.lost" in deployed_stack.list_warnings(PROMOTED)
    lost = deployed_stack.list_warnings({**PROMOTED, "dr.lost": ["east"]})
    assert "warren:dr.primary" in lost
    assert "west replaces east" in lost
    assert "dr.lost" not in lost


@pytest.mark.parametrize(("live_role", "warns"), [((1, "east"), True), ((2, "west"), False)])
def test_up_warns_of_a_promotion_only_before_the_switchover(deployed_stack, live_role, warns):
    said = []
    project = deployed_stack.engine(PROMOTED).project.add_live_role(live_role)
    EmbeddedEngine(project).preview(said.append)
    assert any("warren:dr.primary" in line for line in said) == warns


def test_invalid_accept_loss_entry_is_refused(deployed_stack):
    with pytest.raises(SettingsError, match=r"accept_loss\[0\]: 'east' names no loss"):
        deployed_stack.engine({"accept_loss": ["east"]}).preview(ignore_progress)


def test_protection_depends_on_everything_and_can_be_lifted(deployed_stack):
    engine = deployed_stack.engine({"regions.east.protect": True})
    engine.up(ignore_progress)
    entries = json.loads((deployed_stack.directory / ".warren/dev/state.json").read_text())[
        "resources"
    ]
    (protection,) = [one for one in entries if one["type"] == "warren:guards:Protection"]
    assert protection["protect"]
    assert {one["urn"] for one in entries if one["custom"]} <= set(protection["dependencies"])
    with pytest.raises(WarrenError, match="protected"):
        engine.down(ignore_progress)
    lifted = deployed_stack.engine({})
    lifted.up(ignore_progress)
    assert not [one for one in lifted.preview(ignore_progress).steps if one.op != "same"]
    entries = json.loads((deployed_stack.directory / ".warren/dev/state.json").read_text())[
        "resources"
    ]
    [safeguard] = [one for one in entries if one["protect"]]
    assert safeguard["urn"].endswith("::brokers-and-messages")
    held = {one["urn"] for one in entries if one["custom"] and "providers" not in one["type"]}
    assert held <= set(safeguard["dependencies"])
