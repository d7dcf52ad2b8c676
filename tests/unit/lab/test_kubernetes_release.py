"""A lab whose regions another series of Kubernetes has run in."""

import pytest

from warren.lab import kubernetes_release
from warren.lab.api import Lab
from warren.lab.errors import LabError
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.region import LabRegion
from warren.lab.state import LabState, save_state


@pytest.fixture
def lab(tmp_path):
    """A lab with a region whose etcd has data of an unknown series."""
    lab = Lab(tmp_path)
    save_state(
        tmp_path, LabState(lab.identity, "10.200.0.0/24", ["east"], versions=[DEFAULT_RABBITMQ])
    )
    lab.kubeconfig.touch()
    (lab.region("east").paths.disk / "etcd" / "member").mkdir(parents=True)
    return lab


def test_running_lab_of_another_series_is_left_running(lab, monkeypatch):
    monkeypatch.setattr(LabRegion, "is_healthy", lambda _region: True)
    assert not lab.up(["east"])


def test_stopped_region_of_another_series_is_not_started(lab):
    for start in (lambda: lab.up(["east"]), lambda: lab.start("east")):
        with pytest.raises(LabError, match=r"east was made with another Kubernetes.* down"):
            start()


def test_region_of_this_series_may_restart(lab):
    disk = lab.region("east").paths.disk
    kubernetes_release.record_series(disk)
    kubernetes_release.check_series("east", disk)
