"""What stands in a stack file beside warren's own keys is looked at before a lab or a cluster is."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from tests.support.paths import PROJECT
from warren.errors import WarrenError
from warren.project.project import read_project
from warren.project.settings import validate_settings


def checked(**more: Any) -> None:
    project = read_project(PROJECT, "dev")
    added = {key.replace("__", ":"): value for key, value in more.items()}
    validate_settings(replace(project, config={**project.config, **added}))


def test_dev_stack_passes_the_check() -> None:
    checked()
    checked(aws__region="us-east-1")


def test_misspelt_config_namespace_gets_a_suggestion() -> None:
    with pytest.raises(WarrenError, match="did you mean 'warren:domain'") as caught:
        checked(waren__domain="x.test")
    assert caught.value.exit_code == 2


def test_plaintext_provider_secret_is_refused_without_being_shown() -> None:
    with pytest.raises(WarrenError, match="aws:secretKey") as caught:
        checked(aws__secretKey="wJalrXUtnFEMI")
    assert "wJalrXUtnFEMI" not in str(caught.value)
    checked(aws__secretKey={"secure": "v1:abc"})
