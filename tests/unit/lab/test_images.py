"""Images that the lab builds, and the store of them that its regions share."""

import io
import json
import os
import platform
import tarfile
import tempfile
from contextlib import contextmanager
from pathlib import Path

import pytest

from warren.lab import image_store, images, parts
from warren.lab.errors import LabError


def test_image_build_is_reproducible(tmp_path):
    program = tmp_path / "program"
    program.write_bytes(b"x" * 1000)
    digests = []
    for number in (1, 2):
        root = tmp_path / f"root{number}.tar"
        images.root_of_files({"/program": program}, root)
        digests.append(images.wrap("lab.local/x:1", root, tmp_path / f"{number}.tar", ["/program"]))
        os.utime(program, (number, number))
    assert digests[0] == digests[1]
    assert (tmp_path / "1.tar").read_bytes() == (tmp_path / "2.tar").read_bytes()


def test_image_records_the_machines_architecture(tmp_path, monkeypatch):
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    images.root_of_files({}, tmp_path / "root.tar")
    images.wrap("lab.local/x:1", tmp_path / "root.tar", tmp_path / "image.tar", ["/x"], {"a": "b"})
    with tarfile.open(tmp_path / "image.tar") as archive:

        def blob(values):
            return json.load(archive.extractfile(f"blobs/{values['digest'].replace(':', '/')}"))

        (index,) = json.load(archive.extractfile("index.json"))["manifests"]
        config = blob(blob(index)["config"])
    assert index["platform"]["architecture"] == config["architecture"] == "arm64"
    assert config["config"]["Labels"] == {"a": "b"}


def test_the_rabbitmq_user_is_the_official_images():
    assert "rabbitmq:x:999:999:" in images.USER_HOOK
    command = images.mmdebstrap_command(images.RABBITMQ["4.3"], Path("h"), Path("o"))
    assert "sid" in command
    for unsafe in ("allow-unauthenticated", "trusted=yes", "Valid"):
        assert not [item for item in command if unsafe in item], "taken without a word"


@pytest.mark.parametrize(
    ("version", "right"),
    [
        ("4.3.5-1", True),
        ("4.3.12~rc1-2", True),
        ("4.3.4-1", False),
        ("4.4.0-1", False),
        ("3.13.7-1", False),
        ("none", False),
    ],
)
def test_package_version_must_match_the_series_and_minimum(version, right):
    assert images.fits(images.RABBITMQ["4.3"], version) is right


def test_versions_of_packages_are_read_from_the_image(tmp_path):
    status = (
        b"Package: erlang-base\nStatus: install ok installed\nVersion: 1:29.1\nDescription: a: b\n"
        b" Version: 0\n\nPackage: rabbitmq-server\nVersion: 4.3.6-1\n\nPackage: other\nVersion: 1\n"
    )
    with tarfile.open(tmp_path / "root.tar", "w") as archive:
        entry = tarfile.TarInfo("./var/lib/dpkg/status")
        entry.size = len(status)
        archive.addfile(entry, io.BytesIO(status))
    found = images.package_versions(tmp_path / "root.tar", ("rabbitmq-server", "erlang-base"))
    assert found == {"erlang-base": "1:29.1", "rabbitmq-server": "4.3.6-1"}


def root_file_system(folder):
    said = []
    parts.build_root_file_system(
        images.RABBITMQ["4.3"], Path("h"), folder / "o", folder / "log", said.append
    )
    return said


def test_stale_package_index_is_a_reported_fallback(tmp_path, stand_in):
    stand_in(
        "mmdebstrap",
        'case "$*" in *Check-Valid-Until*) exit 0;; esac\n'
        'echo "E: Release file for x is expired (invalid since 18d 16h). Updates will not be applied."\n'
        "echo E: mmdebstrap failed to run; exit 1",
    )
    (said,) = root_file_system(tmp_path)
    assert "old index of Debian sid (invalid since 18d 16h)" in said


def test_other_mmdebstrap_failure_is_not_treated_as_a_stale_index(tmp_path, stand_in):
    stand_in("mmdebstrap", "echo E: no such suite; exit 1")
    with pytest.raises(LabError, match="no such suite"):
        root_file_system(tmp_path)


@pytest.fixture
def containerd_store(tmp_path):
    """A store as containerd leaves it."""
    for file, text in (("snapshots/1/fs/usr/program.db", "program"), ("metadata/meta.db", "names")):
        (tmp_path / "store" / file).parent.mkdir(parents=True)
        (tmp_path / "store" / file).write_text(text)
    return tmp_path / "store"


def test_image_files_are_hard_linked_and_metadata_is_copied(containerd_store, tmp_path):
    region = tmp_path / "region"
    image_store.link_image_store(containerd_store, region)
    program, names = Path("snapshots/1/fs/usr/program.db"), Path("metadata/meta.db")
    assert (region / program).samefile(containerd_store / program)
    (region / names).write_text("names of this region")
    assert (containerd_store / names).read_text() == "names"


def test_a_region_on_another_disk_gets_copies(containerd_store):
    with tempfile.TemporaryDirectory(dir="/dev/shm") as memory:
        region = Path(memory) / "region"
        if region.parent.stat().st_dev == containerd_store.stat().st_dev:
            pytest.skip("skipped: /dev/shm is no file system of its own here")
        image_store.link_image_store(containerd_store, region)
        assert (region / "snapshots/1/fs/usr/program.db").read_text() == "program"


def test_partial_image_store_is_rebuilt(containerd_store, tmp_path):
    begun = tmp_path / "region.new" / "metadata"
    begun.mkdir(parents=True)
    (begun / "meta.db").write_text("half of")
    image_store.link_image_store(containerd_store, tmp_path / "region")
    assert (tmp_path / "region" / "metadata" / "meta.db").read_text() == "names"
    assert not (tmp_path / "region.new").exists()


def test_failed_image_import_names_the_directory_to_remove(tmp_path, monkeypatch):
    @contextmanager
    def containerd(*_):
        yield tmp_path / "socket"

    monkeypatch.setattr(image_store, "_temporary_containerd", containerd)
    monkeypatch.setattr(image_store, "ctr_command", lambda *_: ["false"])
    archive = tmp_path / "rabbitmq-key" / "image.tar"
    with pytest.raises(LabError, match="did not take the image one") as told:
        image_store.build_image_store({"one": archive}, tmp_path, lambda _text: None)
    assert str(archive.parent) in told.value.remedy
    assert list(tmp_path.glob("store-*.part-*")) == [], "nothing half made is left"
