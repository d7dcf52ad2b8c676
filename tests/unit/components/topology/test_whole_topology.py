"""Permissions, topics, operator policies, given passwords and regional differences in what is registered."""

import base64
import hashlib
import json

import pytest

from tests.support.dev_values import build_values_with_west_objects, dev_with_changes
from tests.unit.components.estates import built
from warren.components.settings import SettingsError

GIVEN = "a password of old"
USER = {
    "role": "application",
    "permissions": {"shop": {"write": "^orders$", "read": "^orders[.]work$"}},
    "topics": {"shop": {"orders": {"write": "^eu[.]"}}},
    "password": "given",
}


def test_each_region_gets_what_is_declared_for_it() -> None:
    east, west = map(built(build_values_with_west_objects(), {}).definitions, ("east", "west"))

    def more(section):
        """Names that west has besides."""
        names = [{item["name"] for item in whole[section]} for whole in (west, east)]
        return names[0] - names[1]

    assert more("exchanges") == {"reports"}
    # The second is of the link that ends here.
    assert more("queues") == {"reports.work", "warren.heartbeats"}
    assert "small [quorum]" in more("policies")
    bound = {"pattern": "^reports", "apply-to": "quorum_queues", "priority": 0}
    value = {**bound, "definition": {"max-length": 9, "overflow": "reject-publish"}}
    policy = {
        "vhost": "shop",
        "component": "operator_policy",
        "name": "bound [quorum]",
        "value": value,
    }
    assert policy in west["parameters"]
    assert policy not in east["parameters"]


@pytest.mark.parametrize("region", ["east", "west"])
def test_an_application_has_its_own_permissions_topics_and_password(region: str) -> None:
    recording = built(dev_with_changes("topology/users/legacy", USER), {"legacy": GIVEN})
    whole, own = recording.definitions(region), {"user": "legacy", "vhost": "shop"}
    rights = {"configure": "^$", "write": "^orders$", "read": "^orders[.]work$"}
    assert [x for x in whole["permissions"] if x["user"] == "legacy"] == [{**own, **rights}]
    topic = {"exchange": "orders", "write": "^eu[.]", "read": ".*"}
    assert whole["topic_permissions"] == [{**own, **topic}]
    (user,) = [item for item in whole["users"] if item["name"] == "legacy"]
    raw = base64.b64decode(user["password_hash"])
    assert raw[4:] == hashlib.sha256(raw[:4] + GIVEN.encode()).digest()
    assert GIVEN not in str(whole)
    given = recording.find_one("Secret", f"{region}-user-legacy")
    assert given.inputs["stringData"]["password"] == GIVEN
    assert "stringData" in given.secrets
    assert not [item.name for item in recording.find("RandomPassword") if "legacy" in item.name]


@pytest.mark.parametrize(
    ("user", "secrets", "secret", "said"),
    [
        (USER, {}, True, "pulumi config set --secret warren:password-legacy"),
        (USER, {"legacy": GIVEN}, False, "warren:password-legacy: is in plaintext"),
        ({"role": "producer"}, {"legacy": GIVEN}, True, "no user 'legacy' has password: given"),
    ],
)
def test_given_password_must_be_set_encrypted_and_declared(user, secrets, secret, said):
    with pytest.raises(SettingsError) as caught:
        built(dev_with_changes("topology/users/legacy", user), secrets, secret=secret)
    assert "warren:password-legacy" in str(caught.value)
    assert said in str(caught.value)
    assert GIVEN not in str(caught.value)


HASHES = {
    "rabbit_password_hashing_md5": "q" * 26 + "8=",
    "rabbit_password_hashing_sha256": "kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2POR",
    "rabbit_password_hashing_sha512": base64.b64encode(b"s" * 68).decode(),
}


@pytest.mark.parametrize("algorithm", HASHES)
def test_hashed_user_has_no_password_in_secrets_or_uris(algorithm: str) -> None:
    values = dev_with_changes("topology/users/legacy", {**USER, "password": "hashed"})
    recording = built(values, {"hash-legacy": HASHES[algorithm]})
    (user,) = [x for x in recording.definitions("east")["users"] if x["name"] == "legacy"]
    assert (user["password_hash"], user["hashing_algorithm"]) == (HASHES[algorithm], algorithm)
    held = recording.find_one("Secret", "west-user-legacy").inputs["stringData"]
    assert held.keys() & {"password", "uri", "global-uri"} == set()
    assert (held["username"], held["virtual-host"]) == ("legacy", "shop")
    client = json.loads(held["client.json"])
    assert client["password"] is None
    assert client["uri"].startswith("amqps://legacy@")
    assert not any(HASHES[algorithm] in str(item.seen) for item in recording.resources)


@pytest.mark.parametrize("text", ["hunter2", HASHES["rabbit_password_hashing_md5"][:-4], "ä" * 48])
def test_invalid_password_hash_is_refused_without_being_shown(text: str) -> None:
    values = dev_with_changes("topology/users/legacy", {**USER, "password": "hashed"})
    with pytest.raises(SettingsError, match="warren:password-hash-legacy is no password") as caught:
        built(values, {"hash-legacy": text})
    assert text not in str(caught.value)
    with pytest.raises(SettingsError, match="set --secret warren:password-hash-legacy"):
        built(values, {})
    with pytest.raises(SettingsError, match="no user 'legacy' has password: hashed"):
        built(
            dev_with_changes("topology/users/legacy", {"role": "producer"}), {"hash-legacy": text}
        )


def test_password_generation_replaces_only_that_password() -> None:
    recording = built(
        dev_with_changes("topology/password_generations", {"consumer": 2, "admin": 3}), {}
    )
    keepers = {x.name: x.inputs.get("keepers") for x in recording.find("RandomPassword")}
    assert {name: value["generation"] for name, value in keepers.items() if value} == {
        "users-consumer": "2",
        "users-admin@east": "3",
        "users-admin@west": "3",
    }
