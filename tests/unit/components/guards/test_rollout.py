"""An update restarts one region after another, and leaves the primary its lease."""

import copy
import json
import shutil
import threading
from contextlib import contextmanager
from typing import Any

import pytest

from tests.lab.waiting import poll_until
from tests.support.dev import config_without_monitoring
from tests.support.paths import DEV_FILE
from tests.support.patience import PATIENCE
from tests.support.projects import ignore_progress
from tests.unit.components.guards.deployed import ReadyServer, Stack
from warren.clients.objects import ObjectRef
from warren.components.guards import RefusedError, rollout
from warren.components.roles import replication_plugin
from warren.components.roles.agent import agent
from warren.deploy.engines.embedded import objects
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError
from warren.plan.offline import make_plan
from warren.plan.state import StackState

RESTART = {"broker.configuration.heartbeat": 20}
NEW_USER = {"topology.users": {"late": {"role": "consumer", "vhosts": ["shop"]}}}
PROMOTION = {"dr.primary": "west", "dr.standby": ["east"], "dr.epoch": 2}


class Voters(Stack):
    """The primary east, the standby west, and the witness north.

    Attributes:
        events: the restarts of the last update, as they began and ended.
        wait: is called with a region while the engine waits for its brokers.
    """

    def __init__(self, directory):
        for name in ("__main__.py", "Pulumi.yaml"):
            shutil.copy(DEV_FILE.with_name(name), directory)
        config = config_without_monitoring()
        del config["warren:lab"], config["warren:naming"]
        config["warren:dr"]["automatic"] = {"witness": "north"}
        super().__init__(directory, config, {})
        for name in ("east", "west", "north"):
            self.servers[name] = ReadyServer()
            self.servers[name].identity = name
            (directory / name).write_text(self.servers[name].kubeconfig())
            region = {"cloud": "existing", "context": "test", "kubeconfig": name}
            config["warren:regions"][name] = region
        self.events = []
        self.wait = lambda _region: None

    def up(self, changes, live_role=None):
        self.events.clear()
        project = self.engine(changes).project.add_live_role(live_role)
        EmbeddedEngine(project).up(ignore_progress)

    def wait_until_ready(self, _cluster, ref, body, *_):
        if ref.name == "rabbitmq-rollout" and ref.kind == "Job":
            region = body["metadata"]["labels"]["app.kubernetes.io/instance"].rpartition("-")[2]
            self.events.append(f"{region} begins")
            self.wait(region)
            self.events.append(f"{region} ends")
        return body

    def fail_in(self, broken):
        def wait(region):
            if region == broken:
                raise WarrenError(f"{region} is not ready.", "")

        self.wait = wait

    def wait_for_all(self):
        """No region becomes ready before all have begun."""
        barrier = threading.Barrier(len(self.servers), timeout=PATIENCE)
        self.wait = lambda _region: barrier.wait()


def in_turn(*regions):
    return [f"{region} {event}" for region in regions for event in ("begins", "ends")]


@contextmanager
def serve_voters(directory):
    stack = Voters(directory)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(objects, "wait_until_ready", stack.wait_until_ready)
        yield stack
    for server in stack.servers.values():
        server.close()


@pytest.fixture
def new_stack(tmp_path):
    with serve_voters(tmp_path) as stack:
        yield stack


@pytest.fixture(scope="module")
def first_deployment(tmp_path_factory):
    with serve_voters(tmp_path_factory.mktemp("voters")) as stack:
        stack.up({})
    return stack


@pytest.fixture
def voters(new_stack, first_deployment):
    shutil.copytree(first_deployment.directory / ".warren", new_stack.directory / ".warren")
    for name, server in new_stack.servers.items():
        server.copy_objects(first_deployment.servers[name])
    return new_stack


def test_a_first_deployment_and_an_update_without_restarts_take_all_regions_at_once(new_stack):
    new_stack.wait_for_all()
    new_stack.up({})
    new_stack.up(NEW_USER)
    assert len(new_stack.events) == 6


@pytest.mark.parametrize(
    ("changes", "live_role", "order"),
    [
        pytest.param({}, None, "west north east", id="primary last"),
        pytest.param({"dr.lost": ["west"]}, None, "north east", id="lost region"),
        pytest.param(PROMOTION, None, "west east north", id="promotion"),
        pytest.param({}, (2, "west"), "east north west", id="file behind an election"),
        pytest.param(PROMOTION, (2, "west"), "east north west", id="file catches up"),
        pytest.param(
            {"tls.link_generations.west": 2}, (1, "east"), "north west east", id="new link keys"
        ),
    ],
)
def test_regions_restart_in_turn(voters, changes, live_role, order):
    voters.up(RESTART | changes, live_role)
    assert voters.events == in_turn(*order.split())


def test_an_update_and_its_retry_stop_at_the_region_that_is_not_ready(voters, monkeypatch):
    def read_primary():
        found = voters.servers["east"].objects.items()
        return {path: one for path, one in found if not path.endswith(("-orders", "-estate"))}

    code = agent.pack_erlang_program("warren_agent", {"warren_agent_new.erl": ""})
    monkeypatch.setattr(agent, "pack_erlang_program", lambda *_: code)
    before = read_primary()
    voters.fail_in("west")
    for _ in range(2):
        with pytest.raises(WarrenError, match="west is not ready"):
            voters.up(RESTART | NEW_USER)
        assert voters.events == ["west begins"]
    assert read_primary() == before


def test_restarts_that_are_refused_do_not_hold_up_the_roles_of_a_new_primary(voters):
    def list_topology_jobs():
        return {
            path for path in list(voters.servers["west"].objects) if "/jobs/rabbitmq-topo" in path
        }

    before = list_topology_jobs()
    voters.fail_in("west")
    with pytest.raises(WarrenError, match="west is not ready"):
        voters.up(RESTART)
    assert list_topology_jobs() == before

    def refuse_after_the_roles(_region):
        poll_until(lambda: list_topology_jobs() - before)
        raise WarrenError("west is not ready.", "")

    voters.wait = refuse_after_the_roles
    with pytest.raises(WarrenError, match="west is not ready"):
        voters.up(RESTART | PROMOTION | {"dr.lost": ["east"], "dr.hold_changes": False})


def test_the_embedded_engine_leaves_changed_new_and_removed_objects_until_after_a_failover(voters):
    def read_objects():
        objects = copy.deepcopy(voters.servers["west"].objects)
        kinds = ("/statefulsets/", "/networkpolicies/", "/secrets/rabbitmq-user-")
        return [{path: body for path, body in objects.items() if kind in path} for kind in kinds]

    before = read_objects()
    failover = (
        RESTART | NEW_USER | PROMOTION | {"dr.lost": ["east"], "broker.network_policies": False}
    )
    voters.up(failover)
    brokers, policies, users = read_objects()
    assert [brokers, policies] == before[:2]
    assert users.keys() == before[2].keys()
    voters.up(failover)
    assert all(now != earlier for now, earlier in zip(read_objects(), before, strict=True))


def test_a_plan_without_guards_knows_the_serial_of_the_deployed_topology(voters):
    voters.up(NEW_USER)
    engine = voters.engine(NEW_USER)
    plan = make_plan(engine.project, StackState(engine.directory))
    assert [step.urn for step in plan.steps if step.op != "same"] == []


def read_template(voters: Voters) -> dict[str, Any]:
    [brokers] = [
        one for one in voters.servers["east"].objects.values() if one["kind"] == "StatefulSet"
    ]
    return copy.deepcopy(brokers["spec"]["template"])


def read_mounted_plugin(voters: Voters, template: dict[str, Any]) -> dict[str, str] | None:
    """Returns the files that a pod of this template would compile if it started now; None without any."""
    stored = {
        one["metadata"]["name"]: one["data"]
        for one in voters.servers["east"].objects.values()
        if one["kind"] == "ConfigMap"
    }
    volumes = {one["name"]: one for one in template["spec"]["volumes"]}
    own, lasting = (volumes[name]["configMap"]["name"] for name in ("plugin-source", "plugin-copy"))
    return stored.get(own, stored.get(lasting))


def release_plugin(monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """Changes the plugin's source, and returns its files."""
    files = agent.pack_erlang_program("warren_replication", {"warren_replication_new.erl": ""})
    monkeypatch.setattr(replication_plugin, "pack_erlang_program", lambda *_: files)
    return files


@pytest.mark.parametrize("strategy", ["RollingUpdate", "OnDelete"])
def test_no_broker_can_compile_a_plugin_that_the_image_check_refuses(
    voters: Voters, monkeypatch: pytest.MonkeyPatch, strategy: str
) -> None:
    def refuse(
        _cluster: object, ref: ObjectRef, body: dict[str, Any], *_: object
    ) -> dict[str, Any]:
        if "image-check" in ref.name and ref.kind == "Job":
            raise WarrenError("The image lacks a function.", "")
        return body

    settings = {"broker.update_strategy": strategy}
    voters.up(settings)
    template = read_template(voters)
    checked = read_mounted_plugin(voters, template)
    with monkeypatch.context() as patch:
        release_plugin(patch)
        patch.setattr(objects, "wait_until_ready", refuse)
        with pytest.raises(WarrenError, match="lacks a function"):
            voters.up(settings)
    assert checked is not None
    assert (read_template(voters), read_mounted_plugin(voters, template)) == (template, checked)


def test_earlier_plugin_stays_until_its_last_broker_has_restarted(
    voters: Voters, monkeypatch: pytest.MonkeyPatch
) -> None:
    template, during = read_template(voters), []
    earlier, files = read_mounted_plugin(voters, template), release_plugin(monkeypatch)
    voters.wait = lambda _region: during.append(read_mounted_plugin(voters, template))
    voters.up({})
    assert [event for event in voters.events if "north" not in event] == in_turn("west", "east")
    assert during == [earlier] * 3
    assert read_mounted_plugin(voters, template) is None
    assert read_mounted_plugin(voters, read_template(voters)) == files


def test_pod_that_outlives_an_update_still_finds_a_plugin(
    voters: Voters, monkeypatch: pytest.MonkeyPatch
) -> None:
    template = read_template(voters)
    voters.up({"broker.update_strategy": "OnDelete"})
    assert read_template(voters) == template, "`warren upgrade` would restart each broker twice"
    files = release_plugin(monkeypatch)
    voters.up({"broker.update_strategy": "OnDelete"})
    assert read_mounted_plugin(voters, template) == files


def test_a_single_broker_gets_time_to_vote_before_the_witness_restarts(new_stack, monkeypatch):
    async def pause(region):
        new_stack.events.append(f"{region} reconnects")

    monkeypatch.setattr(rollout, "_wait_for_links", pause)
    small = {"regions.west.broker.replicas": 1}
    new_stack.up(small)
    new_stack.up(small | RESTART)
    assert new_stack.events == [*in_turn("west"), "west reconnects", *in_turn("north", "east")]


def test_new_link_keys_that_may_close_the_primary_are_refused(voters):
    def list_refused(regions, live_role=None, more=None):
        changes = {"tls.link_generations": dict.fromkeys(regions, 2), **(more or {})}
        project = voters.engine(changes).project.add_live_role(live_role)
        try:
            EmbeddedEngine(project).preview(ignore_progress)
        except RefusedError as error:
            return json.loads(str(error).rpartition("accept_loss: ")[2])
        return []

    assert list_refused(["east"]) == ["lease/east"]
    assert list_refused(["east"], more={"accept_loss": ["lease/east"]}) == []
    assert list_refused(["north"]) == []
    # Only the regions know whether a standby has been elected.
    assert list_refused(["west"]) == ["lease/west"]
    assert list_refused(["west"], (2, "west")) == ["lease/west"]
    assert list_refused(["east"], (2, "west")) == []
    # The primary needs one of the two others.
    assert list_refused(["west", "north"], (1, "east")) == ["lease/east"]
    assert list_refused(["north"], more={"dr.lost": ["west"]}) == ["lease/east"]
    assert list_refused(["west"], more={"dr.lost": ["west"]}) == []
