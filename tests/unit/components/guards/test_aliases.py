"""An alias that is an Output, unknown or malformed causes neither a hang nor a traceback."""

import pytest

from tests.support.refactorings import EAST
from tests.unit.components.guards.updates import Update, deploy
from warren.components.guards import RefusedError

UNKNOWN = "pulumi.Output.from_input(pulumi.output.UNKNOWN).apply(str)"
IN_A_BLOCK = """
from warren.components.estate import EstateArgs
from warren.components.guards import guard_update
from warren.components.regions.running_context import build_context
from warren.components.settings import parse

settings = parse({{
    "domain": "mq.example.com",
    "regions": {{"east": {{"cloud": "existing", "context": "east"}}}},
    "broker": {{"service": {{"allowed_sources": SOURCES}}}},
    "dr": {{"primary": "east"}},
}})
args = EstateArgs(build_context(settings), settings)
with guard_update(args.context, settings) as guarded:
    outer = mine("mq", guarded)
    former = pulumi.create_urn("former", "warren:estate:Estate", outer)
    mq.Estate("estate", args, ResourceOptions(parent=outer, aliases={}))
"""


def preview(before: str, after: str) -> Update:
    return Update(deploy(before).outputs).run(after, dry_run=True)


@pytest.mark.parametrize(
    "program",
    [
        f'cluster("main", on("east", aliases=[Alias(name="east", parent={UNKNOWN})]))',
        f'cluster("east", ResourceOptions(parent=mine("mq", on("east")), aliases=[{UNKNOWN}]))',
    ],
    ids=["renamed", "moved"],
)
def test_a_preview_finds_a_cluster_whose_former_parent_is_unknown(program):
    assert preview(EAST, program).list_inputs().keys() == deploy(EAST).list_inputs().keys()


@pytest.mark.parametrize("alias", [UNKNOWN, '"east"'], ids=["unknown", "no URN"])
def test_an_alias_that_tells_no_former_name_is_refused_with_the_alias_to_write(alias):
    with pytest.raises(RefusedError, match=r'Alias\(name="east".*Write plain values'):
        preview(EAST, f'cluster("main", on("east", aliases=[{alias}]))')


def test_an_alias_that_waits_for_a_guarded_resource_does_not_hang():
    before, after = IN_A_BLOCK.format(None), IN_A_BLOCK.format("[former]")
    assert deploy(before, after).list_inputs() == deploy(before).list_inputs()
