"""The lab gets its RabbitMQ after Debian's sid has moved on."""

import io
import tarfile

import pytest

from warren.lab import parts
from warren.lab.errors import LabError
from warren.lab.images import RABBITMQ


@pytest.fixture
def build_image(tmp_path, stand_in, monkeypatch):
    """Builds from an index of versions by suite, and returns what was said and the image's bytes."""
    monkeypatch.setattr(parts.tmpfs, "private_tmpfs_prefix", lambda _: [])
    stand_in("mmdebstrap", f'shift $(($# - 2)); cp "{tmp_path}/$1.tar" "$2"')

    def build(series="4.3", **index):
        for suite, version in index.items():
            status = f"Package: rabbitmq-server\nVersion: {version}\n".encode()
            entry = tarfile.TarInfo("./var/lib/dpkg/status")
            entry.size = len(status)
            with tarfile.open(tmp_path / f"{suite}.tar", "w") as archive:
                archive.addfile(entry, io.BytesIO(status))
        said = []
        image = parts.build_rabbitmq_image(tmp_path, RABBITMQ[series], said.append)
        return "\n".join(said), image.read_bytes()

    return build


def test_the_tested_series_is_taken_from_another_suite(build_image):
    said, image = build_image(sid="4.4.0-1", stable="4.3.9-1")
    assert "RabbitMQ 4.3.9-1 from Debian stable" in said
    assert b"Version: 4.3.9-1" in image
    assert b"warren-untested" not in image


def test_the_next_series_is_taken_and_reported_if_no_suite_has_the_tested_one(build_image):
    said, image = build_image(sid="4.5.0-1", testing="4.4.2-1", stable="4.0.5-6")
    assert "lab.local/rabbitmq:4.3 has 4.4" in said
    assert b"Version: 4.4.2-1" in image
    assert b"etc/warren-untested-4.4" in image


def test_no_series_is_skipped(build_image):
    with pytest.raises(LabError, match=r"4\.5\.0-1 in sid, 4\.0\.5-6 in stable"):
        build_image(sid="4.5.0-1", stable="4.0.5-6")


def test_a_series_to_upgrade_from_has_no_substitute(build_image):
    with pytest.raises(LabError, match=r"wants 4\.0\.5"):
        build_image("4.0", trixie="4.1.0-1")
