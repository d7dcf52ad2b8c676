"""The work for a `VirtualHost` grows no faster than it has to, and an oversized one is refused."""

from unittest import mock

import pulumi
import pytest
import regex

from tests.unit.components.guards.failovers import CONSUMER, FIRST, LOST, write_program
from tests.unit.components.guards.updates import Update
from warren.components import ArgumentError
from warren.components.settings.rules import sizes
from warren.components.topology import permissions
from warren.project import yaml_values


def count_calls(owner, name, **vhost):
    with mock.patch.object(owner, name, wraps=getattr(owner, name)) as function:
        Update().run(write_program(FIRST, vhost=vhost))
    return function.call_count


def name_entries(count, value):
    return {f"entry-{number}": value for number in range(count)}


def test_more_queues_make_no_more_outputs():
    few, many = (
        count_calls(pulumi.Output, "from_input", queues=name_entries(count, {}))
        for count in (1, 50)
    )
    assert many == few


def test_entries_of_a_login_are_not_searched_for_outputs():
    few, many = (
        count_calls(pulumi.Output, "from_input", users=name_entries(count, CONSUMER))
        for count in (1, 11)
    )
    logins, keys_and_values = 10 * 2, 2 * 12
    assert (many - few) / logins < 2 * keys_and_values


def test_users_of_one_role_share_its_pattern():
    few, many = (
        count_calls(permissions, "build_role_pattern", users=name_entries(count, CONSUMER))
        for count in (1, 11)
    )
    assert many == few > 0


def test_a_policys_pattern_is_not_compiled_for_each_queue():
    policy = {"pattern": "^once$|^entry-", "apply_to": "queues", "definition": {"max-length": 9}}
    vhost = {"queues": name_entries(200, {}), "policies": {"limit": policy}}
    assert 0 < count_calls(regex._main, "_compile", **vhost) < 200


@pytest.mark.parametrize(
    ("queues", "said"),
    [
        ("dict.fromkeys(map(str, range(150_000)), {})", "150000 entries, and the limit is 100000"),
        (
            "dict.fromkeys(map(str, range(5000)), {'arguments': {'x-note': 'x' * 10**6}})",
            r"\d+ characters of text, and the limit is 32000000",
        ),
    ],
)
def test_oversized_queues_are_refused_with_the_limit(queues, said):
    more = f"mq.VirtualHost('large', clusters=[east, west], queues={queues})"
    with pytest.raises(ArgumentError, match=f"queues: has {said}"):
        Update().run(write_program(FIRST, more))


def test_oversized_queues_stop_no_failover(monkeypatch):
    deployed = Update().run(write_program(FIRST))
    monkeypatch.setattr(sizes, "MAX_ENTRIES", 2)
    failover = deployed.prepare_next().run(
        write_program(LOST, vhost={"queues": name_entries(3, {})})
    )
    assert any("goes on" in text and "has 3 entries" in text for text in failover.warnings)


def test_a_program_and_a_stack_file_have_the_same_limits():
    for limit in ("MAX_ENTRIES", "MAX_CHARACTERS"):
        assert getattr(sizes, limit) == getattr(yaml_values, limit)
