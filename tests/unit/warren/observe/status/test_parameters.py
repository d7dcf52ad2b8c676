"""Why a shovel or an upstream does not run is said in words."""

from types import SimpleNamespace

import pytest

from warren.components.shared.names.external import OWN_PARAMETERS_KEY
from warren.observe.status.parameters import explain_fault, list_stopped_links


@pytest.mark.parametrize(
    ("reported", "said"),
    [
        ("econnrefused", "the other broker refused the connection"),
        ("{error,not_allowed}", "the vhost does not exist, or the user may not use it"),
        ('{server_initiated_close,404,<<"NOT_FOUND - no queue q">>}', "no queue q"),
        ("{badmatch,[]}", "the broker's log has the reason"),
        ("needed a restart", "needed a restart"),
    ],
)
def test_no_erlang_term_reaches_the_operator(reported: str, said: str) -> None:
    assert explain_fault({"status": "error", "error": reported}) == f"error: {said}"


@pytest.mark.parametrize(("is_open", "problems"), [(True, 0), (None, 0), (False, 1)])
def test_a_shovel_from_an_external_cluster_that_runs_in_a_closed_region_is_a_problem(
    is_open, problems
):
    shovel = {"vhost": "/", "name": "parcels"}
    declared = {"declared": [shovel | {"component": "warren-primary-shovel"}]}
    document = {"global_parameters": [{"name": OWN_PARAMETERS_KEY, "value": declared}]}
    management = SimpleNamespace(get={"/api/shovels": [shovel | {"state": "running"}]}.get)
    found = list_stopped_links(management, document, is_open=is_open)
    assert ["runs in a region that is not primary" in text for text in found] == [True] * problems


def test_a_stopped_shovel_of_a_virtual_host_is_a_problem():
    names = {"shovel": "retry", "vhost-limits": "limits"}
    parameters = [{"vhost": "/", "component": key, "name": name} for key, name in names.items()]
    owned = {"vhosts": [{"name": "/"}], "parameters": parameters}
    (found,) = list_stopped_links(SimpleNamespace(get={}.get), {}, owned, is_open=True)
    assert found.startswith("shovel retry in vhost / does not run")
