"""What a release since 0.9.0 accepts, the checkout accepts for a new stack, and fails over.

The keys and the arguments come from each release's own tables too, so a value stays when the checkout's table
drops it. `make soak` runs all of them, and more seeds.
"""

import contextlib
import itertools
import re
import zlib

import pytest

from tests.releases import COMMITS
from tests.releases.any_release import (
    find_stack,
    list_names,
    read_settings_error,
    run_update,
    write_programs,
)
from tests.releases.drawn_stacks import ROLES, draw_network_stack, draw_topology_stack
from tests.releases.release_process import start_release
from tests.support.cloud_regions import region
from tests.unit.components.guards.failovers import FIRST, LOST, write_program

EXCEPTIONS = {
    "has new roles .* but the program does not read them": (
        "An update with the roles of a failover in the config would succeed, and promote no region."
    ),
    r"rules in the nodes' security group, and its quota": (
        "With the network of a private peer, AWS would refuse the load balancer's rules."
    ),
}
"""The refusals that a release did not have, each with the loss that it prevents. None stops a failover."""

RELEASES = list(COMMITS)[list(COMMITS).index("0.9.0") :]
PARTS = 200
"""A table is run in this many parts."""

_BUILD = "from warren.components.program import build\nbuild()"


def list_numbers(quick, count):
    return [
        pytest.param(number, marks=[] if number in quick else [pytest.mark.soak])
        for number in range(count)
    ]


@pytest.fixture(scope="module")
def releases():
    with contextlib.ExitStack() as stack:
        yield {name: stack.enter_context(start_release(COMMITS[name])) for name in RELEASES}


def is_forbidden(error):
    return bool(error) and not any(re.search(pattern, error) for pattern in EXCEPTIONS)


def find_faults(releases, program, failover=None):
    """Yields what the checkout refuses of a program, which is a text and a config, and of its failover."""
    refusal, _ = run_update(*program)
    for name, call in releases.items() if refusal or failover else ():
        error, state = call(run_update, *program)
        if error:
            print(f"{name} refuses it: {error}")
            continue
        if is_forbidden(refusal):
            yield f"{name} accepts a new stack, and the checkout does not: {refusal}"
        if failover and (error := run_update(*failover, state)[0]):
            yield f"a stack of {name} does not fail over: {error}"


def as_program(stack):
    return _BUILD, {f"warren:{key}": value for key, value in stack.items()}


def find_stack_faults(releases, stack):
    """A stack without a standby is also tried as the standby of another region."""
    if not stack["dr"].get("standby"):
        yield from find_faults(releases, as_program(stack))
        roles = ROLES | {"primary": "south", "standby": [stack["dr"]["primary"]]}
        south = {"south": region("existing", context="south", advertise={"host": "192.0.2.7"})}
        stack = stack | {"regions": stack["regions"] | south, "dr": stack["dr"] | roles}
    dr = stack["dr"]
    first, *others = dr["standby"]
    roles = {"primary": first, "standby": [dr["primary"], *others], "lost": [dr["primary"]]}
    failover = stack | {"dr": dr | roles | {"epoch": dr.get("epoch", 1) + 1}}
    yield from find_faults(releases, as_program(stack), as_program(failover))


def draw_accepted(releases, draw, number):
    """Returns the first stack of a series of seeds whose settings the oldest release accepts."""
    stacks = map(draw, itertools.count(100 * number))
    return next(one for one in stacks if not releases[RELEASES[0]](read_settings_error, one))


def read_tables(releases, table, part, function):
    """Returns a function's result for each name in a part of the keys (0) or arguments (1), each once."""
    found = []
    for call in (lambda own, *arguments: own(*arguments), *releases.values()):
        for name in call(list_names)[table]:
            is_in_part = zlib.crc32(name.encode()) % PARTS == part
            if is_in_part and (item := (name, call(function, name))) not in found:
                found.append(item)
    return found


@pytest.mark.parametrize("draw", [draw_topology_stack, draw_network_stack])
@pytest.mark.parametrize("hundred", list_numbers({0}, 20))
def test_no_later_rule_refuses_drawn_settings(releases, draw, hundred):
    errors = {
        seed: read_settings_error(draw(seed)) for seed in range(100 * hundred, 100 * hundred + 100)
    }
    faults = [
        f"{name} accepts seed {seed}: {error}"
        for seed, error in errors.items()
        for name, call in releases.items()
        if is_forbidden(error) and not call(read_settings_error, draw(seed))
    ]
    assert not faults, "\n".join(faults)
    assert sum(not error for error in errors.values()) > 20, "too few of the drawn stacks are valid"


@pytest.mark.parametrize("draw", [draw_topology_stack, draw_network_stack])
@pytest.mark.parametrize("number", list_numbers({5}, 40))
def test_a_drawn_stack_is_accepted_and_fails_over(releases, draw, number):
    assert list(find_stack_faults(releases, draw_accepted(releases, draw, number))) == []


@pytest.mark.parametrize("number", list_numbers({7}, 40))
def test_a_drawn_virtual_host_is_accepted_and_fails_over(releases, number):
    stack = draw_accepted(releases, draw_topology_stack, number)
    vhost, plugins = stack["topology"]["vhosts"]["shop"], stack["broker"]["plugins"]
    programs = [(write_program(roles, vhost=vhost, plugins=plugins), {}) for roles in (FIRST, LOST)]
    assert list(find_faults(releases, *programs)) == []


@pytest.mark.parametrize("part", list_numbers({0}, PARTS))
def test_each_keys_value_is_accepted_and_fails_over(releases, part):
    faults = [
        f"{key}: {fault}"
        for key, stack in read_tables(releases, 0, part, find_stack)
        for fault in find_stack_faults(releases, stack)
    ]
    assert not faults, "\n".join(faults)


@pytest.mark.parametrize("part", list_numbers({0}, PARTS))
def test_each_arguments_value_is_accepted_and_fails_over(releases, part):
    faults = [
        f"{argument}: {fault}"
        for argument, rows in read_tables(releases, 1, part, write_programs)
        for alone, before, after in rows
        for fault in (
            *find_faults(releases, (alone, {})),
            *find_faults(releases, (before, {}), (after, {})),
        )
    ]
    assert not faults, "\n".join(faults)


def test_a_new_refusal_is_a_fault_unless_it_is_an_exception(releases, monkeypatch):
    first = {"0.9.0": releases["0.9.0"]}
    program = (write_program(FIRST), {"warren:dr": LOST})
    assert list(find_faults(first, program)) == []
    monkeypatch.setitem(globals(), "EXCEPTIONS", {})
    (fault,) = find_faults(first, program)
    assert "0.9.0 accepts a new stack" in fault
