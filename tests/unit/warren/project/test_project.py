"""Reading a project's files: what is wrong in them is told, with its place."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.unit.components.guards.updates import Update
from warren.errors import WarrenError
from warren.plan.offline import make_plan
from warren.plan.state import StackState
from warren.policies.secrets_provider import read_secrets_provider
from warren.project.project import identify_stack_file, read_project
from warren.setup.new_project.project import write_project
from warren.setup.new_project.workflows import compare_pipeline


def write(directory: Path, stack: str) -> Path:
    (directory / "Pulumi.yaml").write_text("name: warren\nruntime: python\n")
    (directory / "Pulumi.dev.yaml").write_text(stack)
    return directory


def test_duplicate_key_is_refused(tmp_path: Path) -> None:
    text = (
        "config:\n  warren:regions:\n"
        "    east: { cloud: existing, context: a }\n"
        "    east: { cloud: existing, context: b }\n"
    )
    with pytest.raises(WarrenError, match=r"line 4: duplicate key 'east'") as caught:
        read_project(write(tmp_path, text), "dev")
    assert caught.value.exit_code == 2


def test_merged_keys_may_be_overridden(tmp_path: Path) -> None:
    text = "config:\n  warren:base: &base { a: 1, b: 2 }\n  warren:more: { <<: *base, b: 3 }\n"
    assert read_project(write(tmp_path, text), "dev").section("more") == {"a": 1, "b": 3}


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("config: [", "invalid YAML"),
        ("- a\n", "is not a mapping"),
    ],
)
def test_invalid_stack_file_is_named_in_the_error(tmp_path: Path, text: str, said: str) -> None:
    with pytest.raises(WarrenError, match=r"Pulumi\.dev\.yaml.*" + said):
        read_project(write(tmp_path, text), "dev")


def test_unknown_stack_lists_the_existing_ones(tmp_path: Path) -> None:
    with pytest.raises(WarrenError, match="Stacks: dev"):
        read_project(write(tmp_path, "config: {}\n"), "prod")


def test_encrypted_setting_is_refused_without_pulumi(tmp_path: Path) -> None:
    project = read_project(write(tmp_path, "config:\n  warren:x: { secure: abc }\n"), "dev")
    with pytest.raises(WarrenError, match=r"warren:x is encrypted.*--engine pulumi") as caught:
        make_plan(project, StackState(tmp_path))
    assert caught.value.exit_code == 2
    assert "warren:x" not in project.config


def test_encrypted_provider_value_does_not_block_a_plan(tmp_path: Path) -> None:
    project = read_project(write(tmp_path, "config:\n  gcp:credentials: { secure: abc }\n"), "dev")
    (tmp_path / "__main__.py").write_text("")
    assert make_plan(project, StackState(tmp_path)).steps == []


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("confg:\n  warren:domain: x.test\n", r"confg: unknown key; did you mean 'config'\?"),
        ("Config: {}\n", r"Config: unknown key; did you mean 'config'\?"),
        ("config: {}\nsecretprovider: x\n", r"secretprovider: .* did you mean 'secretsprovider'\?"),
        ("config: {}\nwarren:domain: x.test\n", r"warren:domain: belongs under config; indent"),
        ("config: {}\nregions: {}\n", r"regions: unknown key; remove it"),
        ("confg: {}\nsecretprovider: x\n", r"(?s)confg: .*secretprovider: "),
    ],
)
def test_unknown_top_level_key_is_refused_with_a_suggestion(
    tmp_path: Path, text: str, said: str
) -> None:
    with pytest.raises(WarrenError, match=said) as caught:
        read_project(write(tmp_path, text), "dev")
    assert caught.value.exit_code == 2


def test_pulumi_keys_and_yaml_anchors_are_accepted(tmp_path: Path) -> None:
    text = (
        "x-common: &a { b: 1 }\nconfig:\n  warren:more: *a\nenvironment: [x]\n"
        "secretsprovider: awskms://x\nencryptedkey: k\nencryptionsalt: s\n"
    )
    assert read_project(write(tmp_path, text), "dev").section("more") == {"b": 1}


def test_misspelt_project_key_is_refused_with_a_suggestion(tmp_path: Path) -> None:
    write(tmp_path, "config: {}\n")
    (tmp_path / "Pulumi.yaml").write_text("nmae: warren\nruntime: python\nnewer: 1\n")
    with pytest.raises(WarrenError, match="nmae: unknown key; did you mean 'name'") as caught:
        read_project(tmp_path, "dev")
    assert "newer" not in str(caught.value)


def test_production_flag_is_read_under_any_project_name(tmp_path: Path) -> None:
    write(tmp_path, "config:\n  warren:production: true\n  warren:x: { secure: abc }\n")
    (tmp_path / "Pulumi.yaml").write_text("name: messaging\nruntime: python\n")
    assert read_project(tmp_path, "dev").is_production
    with pytest.raises(WarrenError, match="warren:x is encrypted"):
        read_project(tmp_path, "dev").refuse_encrypted()


@pytest.mark.parametrize(
    "name",
    ["", "name: [a]", "name: ''", "name: 'A b/../c'", "name: -a", "name: 5", f"name: {'a' * 64}"],
)
def test_a_projects_name_fits_into_labels_tags_and_clusters(tmp_path: Path, name: str) -> None:
    write(tmp_path, "config: {}\n")
    (tmp_path / "Pulumi.yaml").write_text(f"{name}\nruntime: python\n")
    with pytest.raises(WarrenError, match=r"Pulumi\.yaml: name: ") as caught:
        read_project(tmp_path, "dev")
    assert caught.value.exit_code == 2


@pytest.mark.parametrize("folder", ["stacks", "../stacks"])
def test_stack_files_are_found_in_stack_config_dir(tmp_path: Path, folder: str) -> None:
    directory = tmp_path / "shop"
    directory.mkdir()
    (directory / folder).mkdir()
    (directory / "Pulumi.yaml").write_text(
        f"name: shop\nruntime: python\nstackConfigDir: {folder}\n"
    )
    write_project(
        directory, "dev", "secretsprovider: awskms://a\nconfig: {warren:dr: {primary: west}}"
    )
    assert [*tmp_path.rglob("Pulumi.dev.yaml")] == [
        (directory / folder / "Pulumi.dev.yaml").resolve()
    ]
    project = read_project(directory, "dev")
    assert project.section("dr") == {"primary": "west"}
    assert identify_stack_file(project.stack_file) == (directory, "dev")
    assert read_secrets_provider(directory, "dev") == "awskms://a"
    with pytest.raises(WarrenError, match="stackConfigDir: the workflows"):
        compare_pipeline(directory)


@pytest.mark.parametrize(("main", "file"), [("infra", "__main__.py"), ("infra/mq.py", "mq.py")])
def test_program_is_run_from_main(tmp_path: Path, main: str, file: str) -> None:
    (write(tmp_path, "config: {}") / "infra").mkdir()
    (tmp_path / "Pulumi.yaml").write_text(f"name: shop\nruntime: python\nmain: {main}\n")
    (tmp_path / "infra" / file).write_text("import os, pulumi\npulumi.export('cwd', os.getcwd())")
    update = Update().run_project(read_project(tmp_path, "dev"))
    assert update.exported["cwd"] == str(tmp_path / "infra")
