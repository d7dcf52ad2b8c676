"""`gather_secret` gives what `Output.secret` gives."""

import pulumi
import pytest
from pulumi_random import RandomPassword

from warren import testing
from warren.components.shared.large_outputs import gather_secret


@pytest.mark.parametrize("preview", [False, True])
def test_gathered_entries_are_as_known_secret_and_dependent_as_the_sdks(preview):
    seen = {}

    async def describe(output):
        value = await output.future()
        origins = sorted(one.pulumi_resource_name for one in await output.resources())
        return value, await output.is_known(), await output.is_secret(), origins

    def program():
        password = RandomPassword("new", length=8).result
        for gather in (pulumi.Output.secret, gather_secret):
            new = gather({"host": "mq", "password": password})
            old = gather({"host": pulumi.Output.from_input("mq")})
            table = gather({"new": new, "old": old, "none": gather({})})
            parts = (table, table["old"], table["new"]["host"], table["new"]["password"])
            described = pulumi.Output.all(*map(describe, parts))
            described.apply(lambda known, gather=gather: seen.update({gather: known}))

    testing.run_program(program, preview=preview)
    assert seen[gather_secret] == seen[pulumi.Output.secret]
    whole, old, host, password = seen[gather_secret]
    assert (old, host) == (({"host": "mq"}, True, True, ["new"]), ("mq", True, True, ["new"]))
    assert whole[1] == password[1] == (not preview)
