"""What is removed or changed by hand in brokers: `status` says what, and `up` puts it right in one run."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, read_status
from tests.lab.kube import run_in_broker
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST, Estate

pytestmark = pytest.mark.lab
WEST = "west"


@pytest.fixture
def rabbitmqctl(estate: Estate) -> Iterator[Callable[..., str]]:
    """`rabbitmqctl` in west; whatever it did is put right afterwards."""

    def run(*arguments: str) -> str:
        printed = run_in_broker(estate, WEST, "rabbitmqctl", "--quiet", *arguments)
        assert "Error" not in printed, printed
        return printed

    yield run
    warren("up", *EMBEDDED)


def drift(found: dict[str, Any], region: str = WEST) -> set[tuple[str, str]]:
    return {(item["name"], item["state"]) for item in found["regions"][region]["drift"]}


def put_right() -> None:
    """One `up` does it, and the next one finds nothing."""
    done = warren("up", "--json", *EMBEDDED)
    assert done.returncode == 0, done.stderr[-3000:]
    result = json.loads(done.stdout)
    assert result["put_right"]
    assert result["status"]["verdict"] == "healthy", result["status"]
    again = warren("up", "--json", *EMBEDDED)
    assert again.returncode == 0, again.stderr[-3000:]
    result = json.loads(again.stdout)
    assert result["put_right"] == []
    assert set(result["counts"]) == {"same"}


def erlang_call(kind: str, *arguments: str) -> str:
    return f"{kind}({','.join(arguments)})."


def resource(kind: str, name: str) -> str:
    return f'rabbit_misc:r(<<"{VHOST}">>, {kind}, <<"{name}">>)'


def test_status_names_drift_of_every_kind_and_up_repairs_it(
    estate: Estate, rabbitmqctl: Callable[..., str]
) -> None:
    policy = f"warren.federation.{EXCHANGE}"
    vhost = ("--vhost", VHOST)
    rabbitmqctl("clear_policy", *vhost, policy)
    rabbitmqctl(
        "set_policy", *vhost, f"warren.queue.{QUEUE}", "^x$", '{"max-length":5}', "--priority", "1"
    )
    upstream = json.dumps({"uri": "amqps://me:hidden@127.0.0.1:1"})
    rabbitmqctl("set_parameter", *vhost, "federation-upstream", "east", upstream)
    rabbitmqctl("clear_parameter", *vhost, "federation-upstream-set", "east")
    rabbitmqctl("set_permissions", *vhost, "producer", ".*", ".*", ".*")
    rabbitmqctl("clear_permissions", *vhost, "monitoring")
    rabbitmqctl("delete_user", "consumer")
    rabbitmqctl("change_password", "producer", "by-hand")
    rabbitmqctl("set_user_tags", "producer", "administrator")
    rabbitmqctl("clear_vhost_limits", *vhost)
    binding = (
        f'{{binding, {resource("exchange", EXCHANGE)}, <<"#">>, {resource("queue", QUEUE)}, []}}'
    )
    rabbitmqctl("eval", f'rabbit_binding:remove({binding}, <<"hand">>).')

    code, found = read_status()
    assert code == 1
    assert found["verdict"] == "degraded"
    assert drift(found) == {
        (f"policy {policy} in vhost {VHOST}", "missing"),
        (f"policy warren.queue.{QUEUE} in vhost {VHOST}", "changed"),
        (f"parameter federation-upstream east in vhost {VHOST}", "changed"),
        (f"parameter federation-upstream-set east in vhost {VHOST}", "missing"),
        (f"parameter vhost-limits limits in vhost {VHOST}", "missing"),
        (f"permission of user producer in vhost {VHOST}", "changed"),
        (f"permission of user monitoring in vhost {VHOST}", "missing"),
        ("user consumer", "missing"),
        ("user producer", "changed"),
        (f"binding of queue {QUEUE} to exchange {EXCHANGE} by '#' in vhost {VHOST}", "missing"),
    }
    assert drift(found, "east") == set()
    printed = warren("status", *EMBEDDED).stdout
    assert f"west: policy {policy} in vhost {VHOST} is missing" in printed
    assert "producer: the password differs from the declared one" in printed
    assert "warren up --stack dev" in printed
    for secret in ("hidden", "by-hand", *estate.outputs.users.values()):
        assert str(secret) not in printed + json.dumps(found)

    put_right()
    ledger = estate.publish("after-drift", 50)
    assert set(ledger.confirmed) <= set(estate.read(WEST, set(ledger.confirmed)))


def test_manually_added_objects_are_no_drift_and_survive_up(
    rabbitmqctl: Callable[..., str],
) -> None:
    rabbitmqctl("add_user", "by-hand", "a-password-of-mine")
    rabbitmqctl("set_policy", "--vhost", VHOST, "by-hand", "^by-hand$", '{"max-length":5}')
    try:
        code, found = read_status()
        assert (code, drift(found)) == (0, set())
        done = warren("up", "--json", *EMBEDDED)
        assert json.loads(done.stdout)["put_right"] == []
        assert "by-hand" in rabbitmqctl("list_users")
        assert "by-hand" in rabbitmqctl("list_policies", "--vhost", VHOST)
    finally:
        rabbitmqctl("delete_user", "by-hand")
        rabbitmqctl("clear_policy", "--vhost", VHOST, "by-hand")


def test_brokers_whose_definitions_are_all_gone_get_them_back_in_one_run(
    estate: Estate, rabbitmqctl: Callable[..., str]
) -> None:
    """With the administrator, so that the topology job can't log in, and with what was remembered."""
    rabbitmqctl("delete_vhost", VHOST)
    rabbitmqctl("clear_global_parameter", "warren_declared")
    users = [line.split()[0] for line in rabbitmqctl("list_users").splitlines() if "\t" in line]
    for user in users:
        if user != "user":
            rabbitmqctl("delete_user", user)
    code, found = read_status()
    assert code == 1
    assert drift(found) == {("user admin", "changed")}
    assert "other differences cannot be read" in " ".join(found["regions"][WEST]["problems"])

    put_right()
    ledger = estate.publish("after-all", 50)
    assert set(ledger.confirmed) <= set(estate.read(WEST, set(ledger.confirmed)))


def test_up_restores_a_deleted_vhost_and_the_declared_parameter(
    rabbitmqctl: Callable[..., str],
) -> None:
    rabbitmqctl("delete_vhost", VHOST)
    rabbitmqctl("clear_global_parameter", "warren_declared")
    code, found = read_status()
    assert code == 1
    assert drift(found) == {
        (f"vhost {VHOST}", "missing"),
        ("global parameter warren_declared", "missing"),
    }
    put_right()
