"""What plain `pulumi` needs for a stack that `warren` keeps in the project, and that waits are not silent."""

from __future__ import annotations

import time

import yaml

from tests.pulumi.conftest import MakeProject
from warren.deploy.engines.pulumi.silence import report_during_silence
from warren.deploy.engines.pulumi.state import (
    Backend,
    plain_pulumi_instructions,
    select_backend,
    write_settings_copy,
)

SALT = "v1:of-the-stack"


def test_up_prints_the_variables_for_plain_pulumi(make_project: MakeProject) -> None:
    project = make_project("")
    told = plain_pulumi_instructions(project, select_backend(project))
    private = project.directory / ".warren" / "pulumi"
    assert f"  export PULUMI_BACKEND_URL=file://{private}" in told
    assert f"  export PULUMI_CONFIG_PASSPHRASE_FILE={private}/passphrase" in told
    assert told[-1] == f"  pulumi preview --stack {project.stack}"
    assert plain_pulumi_instructions(project, Backend({}, private=False, text="Pulumi Cloud")) == []


def test_encryptionsalt_hint_is_printed_until_the_stack_file_has_it(
    make_project: MakeProject,
) -> None:
    project = make_project("")
    copy = write_settings_copy(project)
    content = yaml.safe_load(copy.read_text())
    copy.write_text(yaml.safe_dump({**content, "encryptionsalt": SALT}))
    assert (
        plain_pulumi_instructions(project, select_backend(project))[-1]
        == f"  encryptionsalt: {SALT}"
    )
    file = project.directory / copy.name
    file.write_text(f"encryptionsalt: {SALT}\n{file.read_text()}")
    assert SALT not in "".join(plain_pulumi_instructions(project, select_backend(project)))


def test_keepalive_line_is_printed_while_pulumi_is_silent() -> None:
    said: list[str] = []
    with report_during_silence(said.append, "it starts the program", 0.05) as progress:
        while not said:
            time.sleep(0.01)
        progress("create a")
        while len(said) < 3 or "last:" not in said[-1]:
            time.sleep(0.01)
    assert said[0].startswith("pulumi is running for ")
    assert said[0].endswith(" s; it starts the program")
    assert said[-1].endswith(" s; last: create a")


def test_no_keepalive_line_is_printed_while_pulumi_reports_progress() -> None:
    said: list[str] = []
    with report_during_silence(said.append, "it starts the program", 3600) as progress:
        progress("create a")
    assert said == ["create a"]
