"""The topology Job and `warren status` explain a link's fault in the same words."""

import re

from tests.support.paths import ROOT
from warren.observe.status import parameters

SOURCE = ROOT / "components/erlang/apps/warren_topology/src/warren_topology_link_states.erl"


def test_job_and_status_have_the_same_table_of_reasons():
    # In order, since a reason may have several of these parts, and the first one counts.
    of_job = re.findall(r'^ +\[?\{"(\w+)", "([^"]+)"\}', SOURCE.read_text("utf-8"), re.M)
    assert of_job == list(parameters._REASONS.items())
