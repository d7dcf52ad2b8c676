"""Orders to a lab, what it writes down, and its names and addresses; nothing of a machine is touched."""

import json
from datetime import UTC, datetime
from pathlib import Path

import pytest

from tests.lab.logs import SHOWN, warning_lines
from tests.unit.lab.addresses import PLACES
from warren.lab import configuration
from warren.lab.api import Lab
from warren.lab.apiserver import object_path
from warren.lab.cli import parse_milliseconds
from warren.lab.configuration import MAX_SOCKET_PATH_LENGTH, RegionPaths
from warren.lab.errors import LabError
from warren.lab.identity import lab_identity
from warren.lab.pki import CertificateAuthority
from warren.lab.private_files import write_private
from warren.lab.state import LabState, load_state, lock_lab, save_state

NAMES = ["East", "a_b", "-a", "a-", "", "x" * 21, "../a"]


@pytest.mark.parametrize(
    ("region", "limits", "told"),
    [
        *((name, {}, "can't be the name of a region") for name in NAMES),
        ("east", {"cpus": 0.1}, "0.1 is no share of the processors"),
        ("east", {"cpus": -1}, "-1 is no share of the processors"),
        ("east", {"memory_volumes": 10}, "10 MiB hold no broker's volume"),
        ("east", {"memory_volumes": -1}, "-1 MiB hold no broker's volume"),
    ],
)
def test_invalid_region_name_or_limit_is_refused_before_any_change(tmp_path, region, limits, told):
    with pytest.raises(LabError, match=told):
        Lab(tmp_path / "lab").up([region], **limits)
    assert not (tmp_path / "lab").exists()


def test_commands_on_a_stopped_lab_are_refused(tmp_path):
    lab = Lab(tmp_path)
    for order in (lab.cut, lab.heal, lab.kill, lab.start):
        with pytest.raises(LabError, match="The lab is not up"):
            order("east")
    assert lab.status() == {"up": False, "regions": {}}


@pytest.mark.parametrize("order", [("a", "a", 1.0), ("a", "b", -1.0), ("a", "b", 1e6)])
def test_invalid_delays_are_refused(tmp_path, order):
    save_state(tmp_path, LabState("abc123", "10.200.0.0/24", ["a", "b"]))
    with pytest.raises(LabError):
        Lab(tmp_path).delay(*order)
    assert load_state(tmp_path).round_trips == {}


@pytest.mark.parametrize(("text", "value"), [("60ms", 60), ("0.2s", 200), ("15", 15)])
def test_durations_are_parsed_to_milliseconds(text, value):
    assert parse_milliseconds(text) == value


def test_invalid_duration_is_refused():
    with pytest.raises(LabError, match="60ms"):
        parse_milliseconds("soon")


def test_second_command_on_a_locked_lab_is_refused(tmp_path):
    with (
        lock_lab(tmp_path),
        pytest.raises(LabError, match=r"Another command changes this lab \(process \d+\)"),
        lock_lab(tmp_path),
    ):
        pass
    with lock_lab(tmp_path):
        pass


def test_state_round_trips_and_damage_is_reported(tmp_path):
    assert load_state(tmp_path) is None
    file = tmp_path / "lab.json"
    state = LabState("abc123", "10.200.0.0/24", ["east"], {"east|west": 60.0}, cut=["east"])
    limited = LabState("abc123", "10.200.0.0/24", ["east"], cpus=0.8, memory_volumes=512)
    for written in (limited, state):
        save_state(tmp_path, written)
        assert load_state(tmp_path) == written
    older = json.loads(file.read_text())
    del older["cpus"], older["memory_volumes"]
    file.write_text(json.dumps(older))
    assert load_state(tmp_path) == state, "one of before there were limits"
    file.write_text("{")
    with pytest.raises(LabError, match=r"is damaged.*python -m lab down"):
        load_state(tmp_path)


def test_two_clones_have_two_labs(tmp_path):
    assert lab_identity(tmp_path / "a") != lab_identity(tmp_path / "b")
    assert lab_identity(tmp_path / "a") == lab_identity(tmp_path / "a")


@pytest.mark.parametrize("length", [20, 250])
def test_the_kubelets_socket_fits_wherever_the_checkout_is(length):
    paths = RegionPaths(
        Path("/" + "d" * length) / "regions" / "east", Path("/run/warren-abc123/east")
    )
    assert len(str(paths.kubelet / "pod-resources" / "kubelet.sock")) <= MAX_SOCKET_PATH_LENGTH
    assert len(str(paths.containerd_socket)) <= MAX_SOCKET_PATH_LENGTH
    assert paths.kubelet.is_relative_to(paths.disk) == (length == 20)


def test_pods_are_never_privileged_and_kubelets_keep_to_their_region():
    paths = RegionPaths(Path("/disk"), Path("/run/x"))
    assert "--allow-privileged=false" in configuration.apiserver_flags(PLACES[0], paths)
    values = json.loads(configuration.kubelet_config(PLACES[0], paths))
    assert values["failCgroupV1"] is False
    assert values["cgroupRoot"] == "/warren-abc123-r0"
    assert values["authentication"]["anonymous"] == {"enabled": False}


def test_merged_kubeconfigs_have_no_current_context():
    merged = configuration.merge_kubeconfigs(
        [configuration.build_kubeconfig(f"lab-{n}", f"https://{n}", {}, "") for n in ("a", "b")]
    )
    assert [item["name"] for item in merged["contexts"]] == ["lab-a", "lab-b"]
    assert "current-context" not in merged


def test_private_file_is_written_atomically_with_mode_600(tmp_path):
    file = tmp_path / "key"
    write_private(file, b"first")
    write_private(file, b"2")
    assert file.read_bytes() == b"2"
    assert file.stat().st_mode & 0o777 == 0o600
    assert [item.name for item in tmp_path.iterdir()] == ["key"]


def test_certificates_are_reused_after_a_restart(tmp_path):
    def certificate():
        issued = CertificateAuthority(tmp_path, "x").issue(
            "api", "kube-apiserver", addresses=["10.0.0.1"]
        )
        return issued[0].read_bytes()

    assert certificate() == certificate()


@pytest.mark.parametrize(
    ("version", "kind", "metadata", "path"),
    [
        (
            "apps/v1",
            "Deployment",
            {"name": "coredns", "namespace": "kube-system"},
            "/apis/apps/v1/namespaces/kube-system/deployments/coredns",
        ),
        (
            "storage.k8s.io/v1",
            "StorageClass",
            {"name": "a"},
            "/apis/storage.k8s.io/v1/storageclasses/a",
        ),
        ("v1", "Namespace", {"name": "lab:b"}, "/api/v1/namespaces/lab%3Ab"),
    ],
)
def test_object_path_follows_kind_and_namespace(version, kind, metadata, path):
    assert object_path({"apiVersion": version, "kind": kind, "metadata": metadata}) == path


LOG = """\
2026-12-01 02:00:00.000000+00:00 [error] <0.1.0> long ago
2026-12-01 02:10:00.000000+00:00 [info] <0.1.0> accepting AMQP connection
2026-12-01 02:10:01.000000+00:00 [warning] <0.1.0> closing AMQP connection
2026-12-01 02:10:02.000000+00:00 [error] <0.1.0> Supervisor: none
2026-12-01 02:10:02.000000+00:00 [error] <0.1.0>     of a report
"""


def test_a_brokers_trouble_since_a_test_began_is_shown():
    since = datetime(2026, 12, 1, 2, 5, tzinfo=UTC).timestamp()
    assert [line[-10:] for line in warning_lines(LOG, since)] == ["connection", "isor: none"]


def test_long_broker_log_is_cut_to_its_end():
    flood = [f"2026-12-01 02:10:00+00:00 [error] <0.1.0> {number}" for number in range(SHOWN + 5)]
    assert warning_lines("\n".join(flood), 0)[-1].endswith(f" {SHOWN + 4}")
    assert len(warning_lines("\n".join(flood), 0)) == SHOWN
