"""`WARREN_RABBITMQ` names an archive, and its series."""

import tarfile

import pytest

from warren.lab.errors import LabError
from warren.lab.generic_archive import VARIABLE, Archive, find_archive


def write_archive(file, folder):
    with tarfile.open(file, "w:xz") as archive:
        archive.addfile(tarfile.TarInfo(f"{folder}/INSTALL"))


def test_the_series_comes_from_the_archives_folder_and_not_from_its_name(tmp_path, monkeypatch):
    write_archive(file := tmp_path / "download", "rabbitmq_server-4.10.0-rc.1")
    monkeypatch.setenv(VARIABLE, str(file))
    assert find_archive() == Archive(file.resolve(), "4.10")


@pytest.mark.parametrize(
    ("make", "cause"),
    [
        (lambda _: None, "No such file"),
        (lambda file: file.write_text("Not Found"), "no tar archive"),
        (lambda file: write_archive(file, "rabbitmq-server-4.4.2"), "no rabbitmq_server-"),
    ],
    ids=["missing", "a page", "the sources"],
)
def test_another_file_is_refused_with_the_cause(tmp_path, monkeypatch, make, cause):
    make(file := tmp_path / "download")
    monkeypatch.setenv(VARIABLE, str(file))
    with pytest.raises(LabError, match=cause):
        find_archive()
