"""Pinned packages, downloaded from a mirror on loopback."""

import hashlib
import http.server
import io
import platform
import socket
import sys
import tarfile
import threading
import zipfile
from functools import partial

import pytest

from warren.lab import conda_forge
from warren.lab.conda_forge import MIRROR_VARIABLE, Build, Package, unpack_packages
from warren.lab.errors import LabError

FILE = "tool-1.0-h0_0.conda"


def build_zstd_tar(name, content):
    """Returns a tar archive of one executable, as a Zstandard frame of one raw block (RFC 8878)."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        entry = tarfile.TarInfo(name)
        entry.size, entry.mode = len(content), 0o755
        archive.addfile(entry, io.BytesIO(content))
    data = buffer.getvalue()
    return bytes.fromhex("28b52ffd0058") + (len(data) << 3 | 1).to_bytes(3, "little") + data


@pytest.fixture(autouse=True)
def x86_machine(monkeypatch):
    monkeypatch.setattr(platform, "machine", lambda: "x86_64")
    monkeypatch.setenv("NO_PROXY", "127.0.0.1")


@pytest.fixture
def package(tmp_path, monkeypatch):
    """A package that the mirror serves."""
    file = tmp_path / "mirror" / "linux-64" / FILE
    file.parent.mkdir(parents=True)
    with zipfile.ZipFile(file, "w") as archive:
        archive.writestr("info-tool.tar.zst", build_zstd_tar("info/index.json", b"{}"))
        archive.writestr("pkg-tool.tar.zst", build_zstd_tar("bin/tool", b"the tool"))
    handler = partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path / "mirror")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        monkeypatch.setenv(MIRROR_VARIABLE, f"http://127.0.0.1:{server.server_port}")
        sha256 = hashlib.sha256(file.read_bytes()).hexdigest()
        yield Package("tool", "1.0", {"x86_64": Build("h0_0", sha256)})
        server.shutdown()


@pytest.fixture
def silent_socket(package, monkeypatch):
    """The mirror's address, at which nothing listens yet."""
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        monkeypatch.setenv(MIRROR_VARIABLE, f"http://127.0.0.1:{bound.getsockname()[1]}")
        yield bound


def test_package_with_the_pinned_hash_is_unpacked(package, tmp_path):
    unpack_packages([package], tmp_path / "target")
    assert [item.name for item in (tmp_path / "target").iterdir()] == ["bin"]
    tool = tmp_path / "target" / "bin" / "tool"
    assert tool.read_text() == "the tool"
    assert tool.stat().st_mode & 0o100


def test_package_with_another_hash_is_not_unpacked(package, tmp_path):
    with (tmp_path / "mirror" / "linux-64" / FILE).open("ab") as file:
        file.write(b"changed")
    with pytest.raises(LabError, match=f"{FILE} .* has the SHA-256") as refused:
        unpack_packages([package], tmp_path / "target")
    assert MIRROR_VARIABLE in refused.value.remedy
    assert list((tmp_path / "target").iterdir()) == []


def test_file_that_the_mirror_lacks_is_named(package, tmp_path):
    (tmp_path / "mirror" / "linux-64" / FILE).unlink()
    with pytest.raises(LabError, match=f"{FILE} could not be downloaded.*404"):
        unpack_packages([package], tmp_path / "target")


def test_unreachable_channel_is_reported_with_the_remedy(package, silent_socket, tmp_path):
    with pytest.raises(LabError, match="could not be downloaded") as refused:
        unpack_packages([package], tmp_path / "target")
    assert MIRROR_VARIABLE in refused.value.remedy


def test_stalled_download_does_not_hang(package, silent_socket, tmp_path, monkeypatch):
    silent_socket.listen()
    monkeypatch.setattr(conda_forge, "STALL_SECONDS", 0.2)
    with pytest.raises(LabError, match="nothing has arrived"):
        unpack_packages([package], tmp_path / "target")


def test_mirror_that_is_no_url_is_refused(package, tmp_path, monkeypatch):
    monkeypatch.setenv(MIRROR_VARIABLE, "mirror.example/conda-forge")
    with pytest.raises(LabError, match=f"{MIRROR_VARIABLE} is not a URL"):
        unpack_packages([package], tmp_path / "target")


def test_processor_without_a_pinned_build_is_named(package, tmp_path, monkeypatch):
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    with pytest.raises(LabError, match=r"tool 1.0 for this processor \(aarch64\).*x86_64"):
        unpack_packages([package], tmp_path / "target")


def test_missing_library_names_what_to_install(package, tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "rattler", None)
    with pytest.raises(LabError, match=r"warren\[lab\]"):
        unpack_packages([package], tmp_path / "target")
