"""Why a shovel or an upstream does not run is said in words."""

import pytest

from warren.status.parameters import explain_fault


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
