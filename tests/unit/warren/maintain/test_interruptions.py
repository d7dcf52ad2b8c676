"""Each maintenance command is killed before each of its changes and waits, and run again at once."""

import functools
import re
import time
from types import SimpleNamespace

import pytest

from tests.unit.warren.maintain.simulation import STACK, Killed, Simulation
from warren.brokers import maintenance_lock
from warren.brokers.brokers import Brokers
from warren.errors import WarrenError
from warren.maintain import forget, restart, rotate, scale, upgrade
from warren.maintain.stack import MaintainedStack
from warren.project import polling
from warren.project.stack_edit import apply_edits

FIVE = STACK.replace("    storage: 1Gi", "    storage: 1Gi\n    replicas: 5")
NEW = upgrade.UpgradeTarget.from_image("lab.local/rabbitmq:4.3-next", None)

COMMANDS = {
    "scale out": (STACK, lambda stack: scale.plan_scaling(stack, "east", 5)),
    "scale in": (FIVE, lambda stack: scale.plan_scaling(stack, "east", 3, delete_volumes=True)),
    "volumes": (STACK, lambda stack: scale.plan_scaling(stack, "east", None, "2Gi")),
    "scale and volumes": (STACK, lambda stack: scale.plan_scaling(stack, "east", 5, "2Gi")),
    "upgrade": (STACK, lambda stack: upgrade.plan_upgrade(stack, [], NEW)),
    "restart": (STACK, lambda stack: restart.plan_restart(stack, [], None, force=False)),
    "restart one": (
        STACK,
        lambda stack: restart.plan_restart(stack, ["west"], "rabbitmq-0", force=False),
    ),
    "forget": (
        STACK,
        lambda stack: forget.plan_forget(stack, "east", "rabbitmq-2", delete_classic=False),
    ),
    "forget the seed": (
        STACK,
        lambda stack: forget.plan_forget(stack, "east", "rabbitmq-0", delete_classic=False),
    ),
}
ROTATIONS = {
    "password": lambda stack: rotate.plan_password_rotation(stack, ["producer"]),
    ".erlang.cookie": lambda stack: rotate.plan_cookie_rotation(stack, []),
    "tls.crt": lambda stack: rotate.plan_certificate_rotation(stack, []),
}

_PARSED = {}


def remember(function, key):
    """Parsing YAML and validating settings would take nearly all of the time."""

    @functools.wraps(function)
    def remembered(*arguments):
        known = function.__name__, repr(key(*arguments))
        if known not in _PARSED:
            _PARSED[known] = function(*arguments)
        return _PARSED[known]

    return remembered


@pytest.fixture
def simulate(tmp_path, monkeypatch):
    def find_cluster(known, name, _directory):
        return known.simulation.regions[name]

    monkeypatch.setattr("warren.maintain.stack.open_cluster", find_cluster)
    for name in ("run_command", "call_function"):
        monkeypatch.setattr(
            Brokers, name, lambda self, *a, _name=name, **k: getattr(self.cluster, _name)(*a, **k)
        )
    for name in ("read_settings", "read_value"):
        remembered = remember(
            getattr(MaintainedStack, name), lambda stack, *more: (stack.read_text(), more)
        )
        monkeypatch.setattr(MaintainedStack, name, remembered)
    for module in ("stack", "upgrade"):
        monkeypatch.setattr(
            f"warren.maintain.{module}.apply_edits", remember(apply_edits, lambda *a: a)
        )
    monkeypatch.setattr("os.fsync", lambda _: None)
    monkeypatch.setattr(maintenance_lock, "DURATION_SECONDS", 0)
    monkeypatch.setattr(maintenance_lock, "RENEW_SECONDS", 3600)
    monkeypatch.setattr(maintenance_lock.MaintenanceLock, "_renew", lambda _: None)

    def start(text=STACK):
        simulation = Simulation(tmp_path, text)
        clock = SimpleNamespace(monotonic=time.monotonic, sleep=simulation.sleep)
        monkeypatch.setattr(polling, "time", clock)
        return simulation

    return start


def kill(simulation, plan, number):
    simulation.killed_at = number
    with pytest.raises(Killed):
        simulation.run(plan)
    simulation.killed_at = None
    return simulation


@pytest.mark.parametrize("command", COMMANDS)
def test_a_killed_command_that_is_run_again_ends_as_an_uninterrupted_one(simulate, command):
    text, plan = COMMANDS[command]
    whole = simulate(text)
    before = repr(whole.describe())
    whole.run(plan)
    wanted = whole.describe()
    assert repr(wanted) != before
    assert not re.search("leases/|configmaps/", repr(wanted))
    for number, step in enumerate(whole.steps):
        simulation = kill(simulate(text), plan, number)
        simulation.run(plan)
        assert simulation.describe() == wanted, f"killed before step {number}, {step}"


@pytest.mark.parametrize("secret", ROTATIONS)
def test_a_killed_rotation_that_is_run_again_leaves_no_earlier_secret(simulate, secret):
    """It ends as one uninterrupted rotation does, or as two: what the first has deployed is replaced too."""
    plan, whole = ROTATIONS[secret], simulate()
    whole.run(plan)
    steps, once = list(whole.steps), repr(whole.describe())
    whole.run(plan)
    twice = repr(whole.describe())
    for number, step in enumerate(steps):
        simulation = kill(simulate(), plan, number)
        earlier = {region.secrets[secret] for region in simulation.regions.values()}
        simulation.run(plan)
        ended = repr(simulation.describe())
        assert ended in (once, twice), f"killed before step {number}, {step}"
        assert not any(value in ended for value in earlier), step


def test_a_killed_upgrade_to_a_broken_image_is_undone_by_the_next_run(simulate):
    plan, simulation = COMMANDS["upgrade"][1], simulate()
    wanted = simulation.describe()
    simulation.broken_image = NEW.image
    kill(simulation, plan, 4)
    assert NEW.image in simulation.open_stack().read_text()
    with pytest.raises(WarrenError, match="its settings are as before"):
        simulation.run(plan)
    assert simulation.describe() == wanted


def kill_at_the_second_broker_of_east(simulate, plan):
    whole = simulate()
    whole.run(plan)
    return kill(simulate(), plan, whole.steps.index("DELETE pods/rabbitmq-1"))


def test_an_upgrade_does_not_continue_with_the_stack_file_from_before_it(simulate):
    plan = COMMANDS["upgrade"][1]
    simulation = kill_at_the_second_broker_of_east(simulate, plan)
    simulation.open_stack().file.write_text(STACK)
    with pytest.raises(WarrenError, match="Use the stack file that the interrupted run has edited"):
        simulation.run(plan)


@pytest.mark.parametrize(("days", "restarted"), [(0, "010"), (2, "0210")])
def test_a_restart_continues_only_in_its_regions_and_for_a_day(
    simulate, monkeypatch, days, restarted
):
    simulation = kill_at_the_second_broker_of_east(
        simulate, lambda stack: restart.plan_restart(stack, ["east"], None, force=False)
    )
    simulation.sleep(0)
    simulation.steps.clear()
    later = SimpleNamespace(time=lambda: time.time() + days * 24 * 3600)
    monkeypatch.setattr("warren.brokers.checkpoints.time", later)
    simulation.run(COMMANDS["restart"][1])
    assert "".join(step[-1] for step in simulation.steps if "DELETE pods" in step) == restarted
