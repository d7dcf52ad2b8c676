"""The Jobs of a promotion have only some of the topology's modules, and need no other."""

import pytest

from tests.erlang.code import TOPOLOGY, run_script
from warren.components.roles.promotion import list_modules

PROMOTE = """
Parameter = fun(Value) -> {200, iolist_to_binary(json:encode(#{value => Value}))} end,
{Client, _} = warren_topology_fake:client(#{
    {get, "/api/overview"} => {200, <<"{}">>},
    {get, "/api/global-parameters/warren_role"} => Parameter(#{epoch => 2, primary => west}),
    {put, "/api/global-parameters/warren_update"} => {204, <<>>}}),
Roles = #{STEP => #{primary => west, epoch => 2, lost => [east], port => 15682}},
warren_topology_reconcile:run(Client, iolist_to_binary(json:encode(Roles)), 0),
halt(0).
"""


@pytest.mark.parametrize("step", ["switchover", "promotion"])
def test_a_promotion_calls_no_module_that_its_job_lacks(erlang, step):
    wanted = ["test/warren_topology_fake.erl", *(f"src/{name}" for name in list_modules(step))]
    files = {name: TOPOLOGY.files()[name] for name in wanted}
    program = PROMOTE.replace("STEP", step)
    done = run_script(erlang, files, f"erlc {' '.join(wanted)} && erl -noshell -eval '{program}'")
    assert (done.code, done.output.split()[-1]) == (0, "done"), done.output
