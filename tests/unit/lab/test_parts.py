"""How the lab's parts are built."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from warren.lab import parts, tmpfs
from warren.lab.errors import LabError
from warren.lab.images import DEBIAN_SERIES
from warren.lab.monitoring import HOOK, MONITORING, PACKAGES
from warren.lab.parts import GIBIBYTE, go_gc_environment

ROOT = Path(__file__).parents[3]


def test_build_key_depends_on_sources_but_not_on_go_tests(tmp_path: Path) -> None:
    (tmp_path / "line.go").write_text("1")
    first = parts.hash_tree(tmp_path, "go1")
    (tmp_path / "line_test.go").write_text("package cable")
    assert parts.hash_tree(tmp_path, "go1") == first
    assert parts.hash_tree(tmp_path, "go2") != first
    (tmp_path / "line.go").write_text("2")
    assert parts.hash_tree(tmp_path, "go1") != first


def test_failed_build_is_not_cached(tmp_path: Path) -> None:
    def fails(target, _log):
        (target / "half").touch()
        raise LabError("No.", "Yes.")

    def build_part(build):
        return parts.build_cached(tmp_path, "p-1", build, lambda _text: None, "a part")

    with pytest.raises(LabError):
        build_part(fails)
    assert not [item for item in tmp_path.iterdir() if item.is_dir()]
    # What a killed build has left is taken away by the next one.
    (tmp_path / "p-1.part-old").mkdir()
    built = build_part(lambda target, _log: (target / "whole").touch())
    assert [item.name for item in built.iterdir()] == ["whole"]
    assert not (tmp_path / "p-1.part-old").exists()
    assert build_part(fails) == built, "a built one was built again"


@pytest.mark.parametrize(
    ("total", "processors", "limit"),
    [(32 * GIBIBYTE, 2, 2 * GIBIBYTE), (16 * GIBIBYTE, 8, GIBIBYTE), (8 * GIBIBYTE, 8, None)],
)
def test_compilers_leave_half_of_the_memory(total: int, processors: int, limit: int | None) -> None:
    told = go_gc_environment(total, processors)
    assert told.get("GOMEMLIMIT") == (str(limit) if limit else None)
    assert limit is None or limit * processors <= total // 2


@pytest.mark.skipif(shutil.which("go") is None, reason="skipped: no `go` on PATH")
def test_image_key_changes_with_the_recipe(tmp_path, monkeypatch):
    asked: list[str] = []

    def part(_cache: Path, key: str, *_: object) -> Path:
        asked.append(key)
        return tmp_path

    monkeypatch.setattr(parts, "build_cached", part)
    monkeypatch.setattr(parts, "image_key", lambda *_: "by-the-recipe")
    monkeypatch.setattr(parts, "ARCHIVE", None)
    parts.build_parts(print, [DEBIAN_SERIES, MONITORING], tmp_path)
    assert {f"rabbitmq-{DEBIAN_SERIES}-by-the-recipe", "monitoring-by-the-recipe"} <= {*asked}
    monkeypatch.undo()
    changed = tmp_path / "images.py"
    changed.write_text("another")
    assert parts.image_key(PACKAGES, HOOK) != parts.image_key(PACKAGES, HOOK, changed)


@pytest.mark.skipif(os.geteuid() != 0, reason="skipped: only root may mount")
def test_temporary_directory_is_a_tmpfs_removed_with_its_command(tmp_path: Path) -> None:
    script = 'touch "$TMPDIR/file" && stat --file-system --format=%T "$TMPDIR"'
    done = subprocess.run(
        [*tmpfs.private_tmpfs_prefix(tmp_path), "sh", "-c", script],
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout.strip() == "tmpfs"
    assert list(tmp_path.iterdir()) == []
