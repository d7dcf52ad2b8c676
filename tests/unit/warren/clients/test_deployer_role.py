"""The Role of docs/clusters.md allows the requests that the commands' source has."""

import re

import pytest

from tests.support.deployer_role import is_request_allowed, list_allowed_verbs
from tests.support.paths import ROOT
from warren.clients.objects import pluralize_kind
from warren.observe.health.survey import KINDS

SOURCES = {
    str(file.relative_to(ROOT)): file.read_text("utf-8")
    for folder in (ROOT / "warren").iterdir()
    if folder.is_dir() and not folder.is_symlink()
    for file in folder.rglob("*.py")
}
OPTIONAL_KINDS = {"Node", "PersistentVolume"}
"""Kinds outside a namespace, which the commands do without when they are refused."""
FILES_THAT_LOOK_OUTSIDE = {
    "warren/observe/status/placement.py",
    "warren/recover/break_glass.py",
    "warren/setup/new_project/platform.py",
    "warren/setup/new_project/survey.py",
}
"""Those that do with one namespace when they are refused."""


def test_the_role_allows_every_verb_on_the_kinds_that_commands_name():
    text = "\n".join(SOURCES.values())
    named = {
        *re.findall(r'ObjectRef\(\s*"([^"]+)",\s*"(\w+)"', text),
        *(("v1", kind) for kind in re.findall(r'object_ref\("(?!StatefulSet)(\w+)"', text)),
    }
    assert {("v1", "Secret"), ("coordination.k8s.io/v1", "Lease"), ("v1", "Pod")} <= named
    for version, kind in named:
        allowed = list_allowed_verbs(version.rpartition("/")[0], pluralize_kind(kind))
        needed = {"get", "list", "create", "update", "patch", "delete"}
        assert kind in OPTIONAL_KINDS or needed <= allowed, kind


def test_the_role_allows_the_lists_of_a_health_check():
    for kind, version in KINDS.items():
        assert "list" in list_allowed_verbs(version.rpartition("/")[0], pluralize_kind(kind)), kind


@pytest.mark.parametrize(
    ("method", "path"),
    [
        *(
            ("GET", f"/api/v1/namespaces/a/pods/b/{part}")
            for part in ("exec", "portforward", "log")
        ),
        # Newer API servers ask for `create` too when a GET opens a WebSocket.
        *(("POST", f"/api/v1/namespaces/a/pods/b/{part}") for part in ("exec", "portforward")),
        ("PATCH", "/apis/apps/v1/namespaces/a/statefulsets/rabbitmq/scale"),
        ("GET", "/api/v1/namespaces/a"),
    ],
)
def test_the_role_allows_the_subresources_only_in_its_namespace(method, path):
    assert is_request_allowed(method, path, "a")
    assert not is_request_allowed(method, path, "other")


def test_no_further_command_spells_a_path_outside_the_namespace():
    outside = re.compile(r'"/(api/v1|apis/[\w.]+/v\w+)/(?!namespaces/\{|\{what)')
    assert {
        name for name, text in SOURCES.items() if outside.search(text)
    } <= FILES_THAT_LOOK_OUTSIDE
