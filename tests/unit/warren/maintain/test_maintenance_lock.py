"""One maintenance command at a time works on a region."""

import re
from pathlib import Path
from unittest.mock import Mock

import pytest

from tests.support.patience import PATIENCE
from tests.unit.warren.maintain.simulation import LEASE, Api
from warren.brokers import maintenance_lock
from warren.brokers.brokers import Brokers
from warren.brokers.maintenance_lock import MaintenanceLock
from warren.cli import maintenance
from warren.clients.kubernetes import ApiError
from warren.errors import WarrenError
from warren.maintain.stack import MaintainedStack
from warren.project.procedure import Procedure


@pytest.fixture(autouse=True)
def _lock_timing(monkeypatch):
    monkeypatch.setattr(maintenance_lock, "POLL_SECONDS", 0.001)
    monkeypatch.setattr(maintenance_lock, "RENEW_SECONDS", 3600)


def make_lock(api, command="restart"):
    return MaintenanceLock("east", api, "rabbitmq", command)


def leave_lock(api, seconds):
    api.put(LEASE, {"spec": {"holderIdentity": "other", "leaseDurationSeconds": seconds}})


def test_a_second_command_is_refused_while_the_first_renews_its_lock(monkeypatch):
    monkeypatch.setattr(maintenance_lock, "RENEW_SECONDS", 0.001)
    monkeypatch.setattr(maintenance_lock, "DURATION_SECONDS", int(PATIENCE))
    api = Api()
    with make_lock(api, "upgrade").hold(print):
        spec = api.objects[LEASE]["spec"]
        for key in ("acquireTime", "renewTime"):
            assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z", spec[key])
        refused = r"Another command is running on east: 'upgrade' of .+@.+, process \d+"
        with pytest.raises(WarrenError, match=refused), make_lock(api).hold(print):
            pytest.fail("both run")
        assert api.objects[LEASE]["spec"]["holderIdentity"] == spec["holderIdentity"]
    assert api.objects == {}


def test_the_lock_of_a_killed_command_expires_and_ctrl_c_leaves_none():
    api = Api()
    leave_lock(api, 0)
    with pytest.raises(KeyboardInterrupt), make_lock(api).hold(print):
        raise KeyboardInterrupt
    assert api.objects == {}


@pytest.mark.parametrize("is_expired", [False, True])
def test_only_one_of_two_simultaneous_commands_gets_the_lock(is_expired):
    api = Api(step=lambda _: leave_lock(api, PATIENCE))
    if is_expired:
        leave_lock(api, 0)

    def renew(_text):
        if api.objects[LEASE]["spec"]["leaseDurationSeconds"]:
            api.objects[LEASE]["spec"]["renewTime"] = "later"

    with pytest.raises(WarrenError, match="Another command"), make_lock(api).hold(renew):
        pytest.fail("both run")


def test_command_whose_lock_was_taken_over_changes_nothing_more(monkeypatch):
    api = Api()
    own = make_lock(api)
    east = Brokers("east", api, "rabbitmq", print, 60, own)
    with own.hold(print):
        leave_lock(api, 60)
        monkeypatch.setattr(maintenance_lock, "time", Mock(time=lambda: 0))
        for change in (
            lambda: east.run_command("rabbitmq-0", "rabbitmqctl", "stop_app"),
            lambda: east.patch(east.object_ref("StatefulSet"), {}),
            lambda: east.wait_while_pending(list),
        ):
            with pytest.raises(WarrenError, match="taken over by another command"):
                change()
    assert api.objects[LEASE]["spec"]["holderIdentity"] == "other"


@pytest.fixture
def regions(tmp_path, monkeypatch):
    apis = {"east": Api(), "west": Api()}
    (tmp_path / "Pulumi.dev.yaml").touch()
    known = Mock(
        regions=dict.fromkeys([*apis, "lost"]), primary="east", lost=["lost"], namespace="x"
    )
    stack = MaintainedStack(tmp_path, "dev", known, Mock(), print, 60)
    monkeypatch.setattr(MaintainedStack, "read_settings", lambda _: known)
    monkeypatch.setattr(
        MaintainedStack, "connect_brokers", lambda _, name: Mock(cluster=apis[name])
    )
    monkeypatch.setattr(maintenance, "_open_stack", lambda *_: stack)
    return apis


def list_locked(regions, *, deploys=True, dry_run=False):
    """Runs a command for east. Returns the regions that are locked while it plans."""
    locked = []

    def plan(_stack):
        locked.extend(name for name, api in regions.items() if LEASE in api.objects)
        return Procedure()

    asked = maintenance.MaintenanceOptions("scale", "dev", 60, dry_run, True, False, "auto", Path())
    maintenance.run_maintenance(asked, plan, ["east"], deploys=deploys)
    assert not any(api.objects for api in regions.values())
    return locked


def test_a_command_locks_all_regions_that_it_changes(regions):
    assert list_locked(regions) == ["east", "west"]
    assert list_locked(regions, deploys=False) == ["east"]
    assert list_locked(regions, dry_run=True) == []


@pytest.mark.parametrize(
    ("region", "error", "warning"),
    [
        ("west", ConnectionRefusedError(), "west is not locked"),
        ("east", ApiError(403, "Forbidden", ""), "delete on leases.coordination.k8s.io"),
    ],
)
def test_unreachable_lock_is_a_warning(regions, capsys, region, error, warning):
    regions[region].step = Mock(side_effect=error)
    assert list_locked(regions) == sorted(regions.keys() - {region})
    assert warning in capsys.readouterr().out
