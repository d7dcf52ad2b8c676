"""What the maintenance commands plan, refuse and stop at, for clusters in a given state."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from warren.brokers import members, rolling
from warren.brokers.brokers import Brokers
from warren.brokers.cluster_state import ClusterState, QueueMembership, broker_names
from warren.clients.objects import ObjectRef
from warren.errors import WarrenError
from warren.maintain import forget, restart, rotate, scale, upgrade
from warren.maintain.stack import MaintainedStack, broker_key
from warren.project.procedure import Procedure
from warren.project.stack_edit import apply_edits
from warren.project.stack_file import edit_roles

ROOT = Path(__file__).parents[4]
FIVE = broker_names(5)
OLD, NEW = "lab.local/rabbitmq:4.3", upgrade.UpgradeTarget("rabbitmq:4.3.7", "4.3")


def queue(on: str, synced: str | None = None, kind: str = "quorum") -> QueueMembership:
    has, in_sync = (frozenset(f"rabbitmq-{digit}" for digit in text) for text in (on, synced or on))
    return QueueMembership("shop", "work", kind, has, in_sync)


WELL = ClusterState(frozenset(FIVE), dict.fromkeys(FIVE, "4.3.6"), [queue("01234")])
ALARMED = replace(WELL, alarms=[("rabbitmq-1", "disk")])


def make_checkpoints() -> Mock:
    kept = {}
    return Mock(
        read=lambda name, _age=None: kept.get(name),
        write=kept.__setitem__,
        delete=lambda name: kept.pop(name, None),
    )


@pytest.fixture
def east(monkeypatch: pytest.MonkeyPatch) -> Mock:
    """Five brokers; `replaced` has those whose pods were deleted."""
    found = Mock(region="east", timeout=60, replaced=[], checkpoints=make_checkpoints())
    found.list_unavailable.return_value = []
    found.fetch_replica_count.return_value, found.list_ready.return_value = 5, FIVE
    found.fetch_cluster_state.return_value = WELL
    found.cluster.get.return_value = None
    found.fetch_pods.return_value = {
        name: {
            "metadata": {"labels": {"controller-revision-hash": "old"}},
            "spec": {"containers": [{"name": "rabbitmq", "image": OLD}]},
        }
        for name in FIVE
    }
    found.fetch_stateful_set.return_value = {
        "metadata": {"generation": 2},
        "spec": {"template": {"spec": {"containers": [{"image": OLD}]}}},
        "status": {"observedGeneration": 2, "updateRevision": "new"},
    }
    found.wait_while_pending = lambda pending: Brokers.wait_while_pending(found, pending)
    found.wait_for_settled_state = lambda: Brokers.wait_for_settled_state(found)
    monkeypatch.setattr("warren.brokers.brokers._POLL_SECONDS", 0)
    regions = {
        "east": found,
        "west": Mock(wraps=found, region="west", checkpoints=make_checkpoints()),
    }
    monkeypatch.setattr(MaintainedStack, "connect_brokers", lambda _, name: regions[name])
    monkeypatch.setattr(restart, "list_brokers_with_old_cookie", lambda _: [])
    monkeypatch.setattr(rolling, "replace_pod", lambda _, name: found.replaced.append(name))
    return found


@pytest.fixture
def stack(tmp_path: Path, east: Mock) -> MaintainedStack:
    shutil.copy(ROOT / "Pulumi.yaml", tmp_path)
    shutil.copy(ROOT / "tests/lab/maintenance/stack.yaml", tmp_path / "Pulumi.dev.yaml")
    known = Mock(regions=dict.fromkeys(("east", "west"), Mock(replicas=5)), primary="east", lost=[])
    return MaintainedStack(tmp_path, "dev", known, Mock(apply=east.deploy), print, 60)


def run(procedure: Procedure) -> None:
    procedure.run_steps()


@pytest.mark.parametrize(
    ("count", "survey", "reason"),
    [
        (4, WELL, "4 is even"),
        (1, WELL, "one broker is no quorum"),
        (3, replace(WELL, running=dict.fromkeys(FIVE[:2], "4.3.6")), "the cluster has no quorum"),
        (3, replace(WELL, queues=[queue("234", "2")]), "shop/work has no quorum"),
        (3, replace(WELL, queues=[queue("234", "34")]), "not in sync on rabbitmq-2"),
        (3, replace(WELL, queues=[queue("4", kind="classic")]), "--delete-classic-queues"),
        (3, ALARMED, "disk alarm"),
    ],
)
def test_unsafe_scaling_is_refused(
    stack: MaintainedStack, east: Mock, count: int, survey: ClusterState, reason: str
) -> None:
    east.fetch_cluster_state.return_value, east.timeout = survey, 0
    with pytest.raises(WarrenError, match=reason):
        scale.plan_scaling(stack, "east", count)


@pytest.mark.parametrize(
    "plan",
    [
        lambda stack: forget.plan_forget(stack, "east", "rabbitmq-4", delete_classic=False),
        lambda stack: scale.plan_scaling(stack, "east", 3),
        lambda stack: restart.plan_restart(stack, ["east"], "rabbitmq-4", force=False),
    ],
    ids=["forget", "scale", "restart"],
)
def test_a_preflight_waits_for_the_election_after_a_broker_has_stopped(stack, east, plan):
    stopped = replace(WELL, running=dict.fromkeys(FIVE[:4], "4.3.6"))
    electing, elected = replace(queue("014"), synced=frozenset()), queue("014", "01")
    states = (electing, electing, elected)
    east.fetch_cluster_state.side_effect = [replace(stopped, queues=[state]) for state in states]
    assert "rabbitmq-4" in plan(stack).descriptions[0]


def test_a_queue_that_cannot_elect_a_leader_is_refused_at_once(
    stack: MaintainedStack, east: Mock
) -> None:
    running = dict.fromkeys(FIVE[:3], "4.3.6")
    east.fetch_cluster_state.side_effect = [
        replace(WELL, running=running, queues=[replace(queue("234"), synced=frozenset())])
    ]
    with pytest.raises(WarrenError, match="shop/work has no quorum"):
        forget.plan_forget(stack, "east", "rabbitmq-4", delete_classic=False)


@pytest.mark.parametrize(
    ("count", "kind", "noted"), [(5, "quorum", True), (3, "quorum", False), (5, "classic", False)]
)
def test_scaling_out_notes_the_restart_that_spreads_new_queues(stack, count, kind, noted):
    stack.file.write_text(stack.read_text().replace("type: quorum", f"type: {kind}"))
    assert (
        "warren restart --region east" in str(scale.plan_scaling(stack, "east", count).notes)
    ) is noted


def test_brokers_that_are_down_leave_before_those_that_vote(
    stack: MaintainedStack, east: Mock
) -> None:
    running = {name: "4.3.6" for name in FIVE if name != "rabbitmq-3"}
    east.fetch_cluster_state.return_value = replace(WELL, running=running)
    assert "off rabbitmq-3" in scale.plan_scaling(stack, "east", 3).descriptions[0]
    with pytest.raises(WarrenError, match="rabbitmq-3 is not running"):
        forget.plan_forget(stack, "east", "rabbitmq-4", delete_classic=False)


def cluster_of(*names: str) -> ClusterState:
    return ClusterState(frozenset(names), dict.fromkeys(names, "4.3.6"))


def give_claims(east: Mock, annotations: dict[str, str]) -> None:
    east.namespace, east.cluster.kubeconfig_file, east.cluster.context = "rabbitmq", None, "east"
    east.claim_ref = lambda name: ObjectRef(
        "v1", "PersistentVolumeClaim", "rabbitmq", f"data-{name}"
    )
    east.cluster.get.return_value = {"metadata": {"annotations": annotations}}


@pytest.mark.parametrize(
    "plan",
    [
        lambda stack: forget.plan_forget(stack, "east", "rabbitmq-1", delete_classic=True),
        lambda stack: scale.plan_scaling(stack, "east", 7),
    ],
    ids=["forget", "scale"],
)
def test_an_empty_seed_alone_is_no_quorum(stack, east, plan):
    east.fetch_cluster_state.return_value = cluster_of("rabbitmq-0")
    with pytest.raises(WarrenError, match=r"only 1 of the 5 brokers \(rabbitmq-0\)") as raised:
        plan(stack)
    assert "warren forget --region east rabbitmq-0" in str(raised.value)


@pytest.mark.parametrize(
    "plan",
    [
        lambda stack: forget.plan_forget(stack, "east", "rabbitmq-4", delete_classic=True),
        lambda stack: scale.plan_scaling(stack, "east", 3, delete_volumes=True),
    ],
    ids=["forget", "scale"],
)
def test_a_majority_of_empty_brokers_deletes_no_other_volume(stack, east, plan):
    east.fetch_cluster_state.return_value = cluster_of(*FIVE[:3])
    give_claims(east, {})
    with pytest.raises(WarrenError, match="rabbitmq-4 is no member of the cluster that answers"):
        plan(stack)
    give_claims(east, {members.FORGOTTEN_ANNOTATION: "true"})  # as an interrupted run leaves it
    assert "delete the volume" in str(plan(stack).descriptions)


@pytest.mark.parametrize("known", [FIVE, FIVE[1:]], ids=["still a member", "forgotten before"])
def test_the_empty_seed_itself_can_be_forgotten(stack, east, known):
    east.fetch_cluster_state.return_value = replace(cluster_of(*FIVE[1:]), members=frozenset(known))
    give_claims(east, {})
    steps = forget.plan_forget(stack, "east", "rabbitmq-0", delete_classic=False).steps
    assert "delete the volume of rabbitmq-0" in steps[1].description


def test_wrong_arguments_are_refused(stack: MaintainedStack) -> None:
    with pytest.raises(WarrenError, match="can't shrink"):
        scale.plan_scaling(stack, "east", None, "900Mi")
    with pytest.raises(WarrenError, match="has no broker 'rabbitmq-7'"):
        forget.plan_forget(stack, "east", "rabbitmq-7", delete_classic=False)
    with pytest.raises(WarrenError, match="nobody"):
        rotate.plan_password_rotation(stack, ["nobody"])
    with pytest.raises(WarrenError, match="standbys first"):
        upgrade.plan_upgrade(stack, ["east"], NEW)


@pytest.mark.parametrize(
    ("running", "tag", "flags", "reason"),
    [
        ("4.2.9", "4.3.6", [], ""),
        ("4.0.5", "4.2", [], ""),
        ("4.3.5", "4.3.6", ["new"], ""),
        ("4.2.9", "4.3.6", ["khepri_db"], ""),
        ("4.1.0", "4.3.6", [], "to 4.2 first"),
        ("4.0.5", "4.3.6", [], "to 4.2 first"),
        ("4.3.6", "4.2.9", [], "can't be downgraded"),
        ("4.3.10", "4.3.9", [], "--force"),
    ],
)
def test_an_upgrade_refuses_unsupported_version_paths(
    running: str, tag: str, flags: list[str], reason: str
) -> None:
    survey = replace(WELL, running={"rabbitmq-0": running}, disabled_flags=flags)
    found = upgrade.describe_version_obstacles(
        survey, upgrade.UpgradeTarget.from_image(f"rabbitmq:{tag}", None), allow_older_patch=False
    )
    assert [reason in text for text in found] == ([True] if reason else [])


def test_an_upgrade_to_an_untested_series_is_refused_before_the_file_is_edited(
    stack: MaintainedStack,
) -> None:
    before = stack.file.read_text()
    with pytest.raises(WarrenError, match=r"never with 4\.5"):
        upgrade.plan_upgrade(stack, [], upgrade.UpgradeTarget.from_image("rabbitmq:4.5.0", None))
    assert stack.file.read_text() == before


def test_an_alarm_refuses_an_upgrade(stack: MaintainedStack, east: Mock) -> None:
    east.fetch_cluster_state.return_value = ALARMED
    with pytest.raises(WarrenError, match="rabbitmq-1 has a disk alarm"):
        upgrade.plan_upgrade(stack, [], NEW)


def test_an_upgrade_that_stops_after_a_restart_can_be_rolled_back(
    stack: MaintainedStack, east: Mock
) -> None:
    before = stack.read_text()

    def stop_at_an_alarm(_accepted):
        east.fetch_pods()["rabbitmq-4"]["spec"]["containers"][0]["image"] = NEW.image
        raise WarrenError("rabbitmq-4 has an alarm.", "")

    east.deploy.side_effect = stop_at_an_alarm
    with pytest.raises(WarrenError, match=f"To go back: .*upgrade --region east --image {OLD}$"):
        run(upgrade.plan_upgrade(stack, ["east"], NEW, force=True))
    east.deploy.side_effect = None
    east.fetch_stateful_set()["spec"]["template"]["spec"]["containers"][0]["image"] = NEW.image
    run(upgrade.plan_upgrade(stack, ["east"], upgrade.UpgradeTarget.from_image(OLD, None)))
    assert stack.read_text() == before


def test_an_upgrade_of_all_regions_changes_only_the_common_image(stack: MaintainedStack) -> None:
    before = stack.read_text()
    run(upgrade.plan_upgrade(stack, [], upgrade.UpgradeTarget.from_image(f"{OLD}-next", None)))
    assert stack.read_text() == before.replace(OLD, f"{OLD}-next")


@pytest.fixture
def unnamed(stack: MaintainedStack, east: Mock) -> MaintainedStack:
    """A stack that runs 4.3, and whose file has neither image nor version."""
    edits = {("broker", "image"): None, ("broker", "version"): None}
    stack.file.write_text(apply_edits(stack.read_text(), edits))
    east.fetch_stateful_set()["metadata"]["annotations"] = {"warren.dev/rabbitmq-series": "4.3"}
    return stack


def test_an_upgrade_to_the_default_of_new_clusters_is_written_into_the_file(unnamed, east) -> None:
    target, deployed = upgrade.UpgradeTarget.from_image("rabbitmq:4.4.2-management", None), []
    east.deploy.side_effect = lambda _: deployed.append(
        [unnamed.read_value(key) for key in (broker_key("west", "image"), ("broker", "image"))]
    )
    run(upgrade.plan_upgrade(unnamed, [], target))
    assert deployed == [[target.image, None], [target.image, None], [None, target.image]]


def test_a_failed_upgrade_of_a_file_without_a_series_goes_back_to_the_old_one(
    unnamed, east
) -> None:
    east.deploy.side_effect = [WarrenError("A function is missing.", ""), None]
    with pytest.raises(WarrenError, match="A function is missing"):
        run(upgrade.plan_upgrade(unnamed, [], upgrade.UpgradeTarget("rabbitmq:4.4.2", "4.4")))
    assert unnamed.read_settings().regions["west"].broker.image == "rabbitmq:4.3.9-management"


def test_an_image_that_fails_its_check_leaves_the_stack_file_unchanged(
    stack: MaintainedStack, east: Mock
) -> None:
    before = stack.read_text()
    east.deploy.side_effect = [WarrenError("A function is missing.", ""), None]
    with pytest.raises(WarrenError, match="A function is missing"):
        run(upgrade.plan_upgrade(stack, [], NEW))
    assert (stack.read_text(), east.replaced, east.deploy.call_count) == (before, [], 2)


def test_a_failed_upgrade_keeps_a_failover_that_came_between(
    stack: MaintainedStack, east: Mock
) -> None:
    wanted, deployed = edit_roles(stack.read_text(), "west", "east", 2), []

    def deploy(_accepted) -> None:
        deployed.append(stack.read_text())
        if len(deployed) == 1:
            stack.file.write_text(edit_roles(stack.read_text(), "west", "east", 2))
            raise WarrenError("east does not answer.", "")

    east.deploy.side_effect = deploy
    with pytest.raises(WarrenError, match="was not deployed to west"):
        run(upgrade.plan_upgrade(stack, [], NEW))
    assert stack.read_text() == deployed[1] == wanted


@pytest.mark.parametrize(
    ("common", "own"), [("OnDelete", ""), ("", "OnDelete"), ("OnDelete", "RollingUpdate")]
)
def test_a_declared_update_strategy_is_kept_and_skips_no_check(stack, common, own):
    edits = {("broker", "update_strategy"): common, broker_key("east", "update_strategy"): own}
    before = apply_edits(stack.read_text(), {key: value for key, value in edits.items() if value})
    stack.file.write_text(before)
    with pytest.raises(WarrenError, match="standbys first"):
        upgrade.plan_upgrade(stack, ["east"], NEW)
    with pytest.raises(WarrenError, match=r"older than 4\.3\.6"):
        upgrade.plan_upgrade(stack, [], upgrade.UpgradeTarget.from_image("rabbitmq:4.3.5", None))
    run(upgrade.plan_upgrade(stack, [], upgrade.UpgradeTarget.from_image(f"{OLD}-next", None)))
    assert stack.read_text() == before.replace(OLD, f"{OLD}-next")


def test_an_upgrade_that_was_ended_by_hand_skips_no_check_of_the_next(stack, east):
    east.checkpoints.write("upgrade", {"image": OLD, "values": []})
    with pytest.raises(WarrenError, match="standbys first"):
        upgrade.plan_upgrade(stack, ["east"], NEW)
