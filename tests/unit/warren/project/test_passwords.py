"""Given passwords come from the environment where no pulumi decrypts them."""

from __future__ import annotations

from pathlib import Path

import pytest

from warren.components.settings.models.topology.users import detect_hash_algorithm
from warren.errors import WarrenError
from warren.project.passwords import UNKNOWN, password_variable, read_secrets, receiver_variable
from warren.project.project import Project

TOPOLOGY = {
    "users": {
        "legacy-app": {"role": "producer", "password": "given"},
        "made": {"role": "consumer"},
    }
}


def project(**more: object) -> Project:
    return Project(Path(), "warren", "dev", {"warren:topology": TOPOLOGY, **more})


def test_a_password_is_read_from_the_users_variable() -> None:
    assert password_variable("legacy-app") == "WARREN_PASSWORD_LEGACY_APP"
    found = read_secrets(project(), {"WARREN_PASSWORD_LEGACY_APP": "pa"}, needed=True)
    assert found == {"warren:password-legacy-app": "pa"}


def test_missing_password_is_unknown_in_plan_and_an_error_in_up() -> None:
    assert read_secrets(project(), {}, needed=False) == {"warren:password-legacy-app": UNKNOWN}
    with pytest.raises(WarrenError, match="user 'legacy-app'") as caught:
        read_secrets(project(), {}, needed=True)
    assert "WARREN_PASSWORD_LEGACY_APP" in caught.value.remedy


def test_password_hash_has_its_own_variable_and_a_valid_placeholder() -> None:
    users = {"users": {"legacy-app": {"role": "producer", "password": "hashed"}}}
    where = project(**{"warren:topology": users})
    found = read_secrets(where, {"WARREN_PASSWORD_HASH_LEGACY_APP": "aGFzaA=="}, needed=True)
    assert found == {"warren:password-hash-legacy-app": "aGFzaA=="}
    (placeholder,) = read_secrets(where, {}, needed=False).values()
    assert detect_hash_algorithm("legacy-app", placeholder) == "rabbit_password_hashing_sha256"
    with pytest.raises(WarrenError, match="the password hash of user 'legacy-app'"):
        read_secrets(where, {}, needed=True)


@pytest.mark.parametrize("topology", [None, [], {"users": []}, {"users": {"a": None}}])
def test_malformed_topology_requires_no_passwords(topology: object) -> None:
    assert read_secrets(project(**{"warren:topology": topology}), {}, needed=True) == {}


def test_encrypted_password_does_not_block_a_plan() -> None:
    encrypted = ("warren:password-legacy-app", "aws:secretKey")
    assert Project(Path(), "warren", "dev", {}, encrypted).unreadable_keys == []
    other = ("warren:topology",)
    assert Project(Path(), "warren", "dev", {}, other).unreadable_keys == ["warren:topology"]


MONITORING = {
    "kind": "operator",
    "receivers": [
        {"name": "on-call", "kind": "pagerduty"},
        {"name": "hook", "kind": "webhook", "url": "https://alerts.example.com/"},
    ],
}


def test_a_receivers_secret_is_read_from_its_variable() -> None:
    assert receiver_variable("on-call") == "WARREN_RECEIVER_ON_CALL"
    watched = Project(Path(), "warren", "dev", {"warren:monitoring": MONITORING})
    assert read_secrets(watched, {}, needed=False) == {"warren:receiver-on-call": UNKNOWN}
    found = read_secrets(watched, {"WARREN_RECEIVER_ON_CALL": "key"}, needed=True)
    assert found == {"warren:receiver-on-call": "key"}
    with pytest.raises(WarrenError, match="receiver 'on-call'") as caught:
        read_secrets(watched, {}, needed=True)
    assert "WARREN_RECEIVER_ON_CALL" in caught.value.remedy


@pytest.mark.parametrize("monitoring", [[], "own", {"kind": "other"}, {"receivers": 1}])
def test_malformed_monitoring_requires_no_secrets(monitoring: object) -> None:
    project_ = Project(Path(), "warren", "dev", {"warren:monitoring": monitoring})
    assert read_secrets(project_, {}, needed=True) == {}


def test_encrypted_receiver_secret_does_not_block_a_plan() -> None:
    assert Project(Path(), "warren", "dev", {}, ("warren:receiver-hook",)).unreadable_keys == []
