"""Neither another region nor a policymaker gains rights over a region."""

from __future__ import annotations

from tests.brokers.waiting import wait_for_value, wait_until

_DELETE_WHILE_FENCING = """
Fence = erpc:send_request(node(), warren_replication, fence_users, [closed]),
[rabbit_auth_backend_internal:delete_user(Name, <<"test">>) || Name <- Names],
erpc:receive_response(Fence),
lists:filter(fun rabbit_auth_backend_internal:exists/1, Names)
"""


def change_role(region, method, role) -> int:
    return region.request(method, "global-parameters", "warren_role", body=role, user="maker")[0]


def test_policymaker_cannot_change_warrens_parameters(pair):
    pair.primary.put("users", "maker", password="maker", tags="policymaker")
    for region in pair.all:
        wait_for_value(lambda region=region: region.request("GET", "whoami", user="maker")[0], 200)
        role = region.get("global-parameters", "warren_role")
        assert change_role(region, "PUT", role) == 401
        assert change_role(region, "DELETE", role) == 401
        assert (
            region.request("PUT", "global-parameters", "own", body={"value": 1}, user="maker")[0]
            == 201
        )
        assert region.get("global-parameters", "warren_role") == role


def test_policymaker_is_refused_by_the_first_answer_of_a_starting_broker(pair):
    region = pair.primary
    region.put("users", "maker", password="maker", tags="policymaker")
    role = region.get("global-parameters", "warren_role")

    def try_change() -> int | None:
        try:
            return change_role(region, "PUT", role)
        except OSError:
            return None

    region.kill()
    region.start()
    assert wait_until(try_change) == 401
    wait_for_value(lambda: region.request("GET", "whoami", user="maker")[0], 200)
    region.wait_until_started()
    assert "http" in {listener["protocol"] for listener in region.get("overview")["listeners"]}


def test_permissions_of_a_links_user_do_not_follow(pair):
    for region in pair.all:
        region.put("users", "link:east.west:1", password="unused", tags="")
    pair.primary.put("users", "person", password="unused", tags="")
    for user in ("link:east.west:1", "person"):
        pair.primary.put("permissions", "/", user, configure=".*", write=".*", read=".*")
    wait_until(lambda: pair.standby.get("permissions", "/", "person"))
    assert pair.standby.get("permissions", "/", "link:east.west:1") is None


def test_a_user_that_is_deleted_while_its_region_closes_stays_deleted(pair):
    names = [f"leaver.{number}" for number in range(50)]
    for name in names:
        pair.primary.put("users", name, password="unused", tags="")
    try:
        assert pair.primary.evaluate(_DELETE_WHILE_FENCING, Names=names) == []
    finally:
        pair.tell_role(pair.primary)
