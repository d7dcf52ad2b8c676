"""Updates number the revisions of a stack, so that no clock decides which region has missed one."""

from tests.support.refactorings import ESTATE
from tests.unit.components.guards.updates import Update, deploy
from warren.components.state.deployed import DeployedState, read_deployed_definitions
from warren.components.state.resources import REGION
from warren.values import reveal_secrets

CHANGED = 'estate("shop", topology={"users": {"app": {"role": "consumer"}}})'


def list_serials(update):
    documents = read_deployed_definitions(
        DeployedState(reveal_secrets(update.outputs)).select_below({REGION})
    )
    return [document["revision"].get("serial", 0) for document in documents]


def test_only_a_change_of_the_topology_raises_the_serial():
    assert list_serials(deploy(ESTATE)) == [0, 0]
    assert list_serials(deploy(ESTATE, CHANGED)) == [1, 1]
    assert deploy(ESTATE, CHANGED, CHANGED).list_inputs() == deploy(ESTATE, CHANGED).list_inputs()


def test_a_change_that_reached_one_region_and_is_undone_counts_as_two():
    west = {
        urn: one for urn, one in deploy(ESTATE, CHANGED).outputs.items() if "::shop-west" in urn
    }
    assert list_serials(Update(deploy(ESTATE).outputs | west).run(ESTATE)) == [2, 2]
