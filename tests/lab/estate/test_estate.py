"""What `warren` promises an operator: idempotence, honest status, changes that reach the brokers."""

from __future__ import annotations

import contextlib
import json
import shutil
import socket
import ssl
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pika
import pika.exceptions
import pytest
import yaml

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, find_federation_link, read_status, write_changed_project
from tests.lab.kube import region_cluster, run_in_broker, stateful_set_ref
from tests.lab.messaging import EXCHANGE, VHOST, Estate
from tests.lab.waiting import poll_until
from tests.support.paths import DEV_FILE
from warren.clients.kubernetes import METADATA_ONLY
from warren.clients.objects import ObjectRef
from warren.lab.api import Lab
from warren.lab.images import DEFAULT_RABBITMQ

pytestmark = pytest.mark.lab


def test_second_up_reports_no_changes(estate: Estate) -> None:
    warren("up", *EMBEDDED)  # takes back what other tests did by hand
    done = warren("up", *EMBEDDED)
    assert done.returncode == 0, done.stderr
    assert "No changes" in done.stdout


def test_metadata_only_listing_matches_the_live_object(estate: Estate) -> None:
    """An `up` that changes nothing goes by it; a server that does not know it would send every secret."""
    api = region_cluster(estate, "east")
    one = ObjectRef("v1", "Secret", estate.outputs.namespace, "rabbitmq-definitions")
    listed = api.request_text("GET", one.path(with_name=False), accept=METADATA_ONLY)
    assert not any("data" in item for item in json.loads(listed)["items"])
    found, live = api.list_metadata(one.path(with_name=False))[one.name], api.get(one)
    assert live is not None
    for key in ("uid", "resourceVersion"):
        assert found[key] == live["metadata"][key] is not None


def test_status_json_has_regions_roles_and_links(estate: Estate) -> None:
    code, found = read_status()
    assert code == 0, found
    assert found["stack"] == "dev"
    assert found["primary"] == "east"
    assert found["epoch"] == 1
    for name, role in (("east", "primary"), ("west", "standby")):
        region = found["regions"][name]
        assert region["reachable"] is True
        assert region["role"] == role
        assert region["nodes_ready"] == region["nodes_wanted"] == 3
        assert region["version"].startswith(f"{DEFAULT_RABBITMQ}.")
        assert region["amqps"].startswith("amqps://")
        assert region["management"].startswith("https://")
    link = find_federation_link(found)
    assert (link["name"], link["kind"], link["from"], link["to"]) == (
        "east.west:shop",
        "federation",
        "east",
        "west",
    )
    assert link["state"] == "running"
    assert link["lag_messages"] == 0


def test_outputs_are_masked_unless_asked(estate: Estate) -> None:
    password = estate.outputs.users["producer"]
    assert password not in warren("outputs", "--json", *EMBEDDED).stdout
    assert password in warren("outputs", "--json", "--show-secrets", *EMBEDDED).stdout
    assert password not in warren("plan", "--json", "--all").stdout


def test_all_nodes_are_one_cluster_of_the_version_that_was_asked_for(estate: Estate) -> None:
    for region in ("east", "west"):
        live = region_cluster(estate, region).get(stateful_set_ref(estate))
        assert live is not None
        assert live["status"]["readyReplicas"] == 3
        said = run_in_broker(
            estate, region, "rabbitmqctl", "--silent", "cluster_status", "--formatter", "json"
        )
        # What a shell in the pod has to say may stand before and after it.
        found, _ = json.JSONDecoder().raw_decode(said[said.index("{") :])
        assert len(found["running_nodes"]) == len(found["disk_nodes"]) == 3
        versions = {item["rabbitmq_version"] for item in found["versions"].values()}
        (version,) = versions
        wanted = yaml.safe_load(DEV_FILE.read_text("utf-8"))["config"]
        assert version.startswith(wanted["warren:broker"]["version"] + ".")


def test_link_user_cannot_log_in_with_a_password(estate: Estate) -> None:
    spec = estate.outputs.regions["east"]
    context = ssl.create_default_context(cadata=estate.outputs.ca)
    for password in ("", "guest", "link:east.west:1"):
        with pytest.raises(pika.exceptions.AMQPError):
            pika.BlockingConnection(
                pika.ConnectionParameters(
                    spec.host,
                    5671,
                    VHOST,
                    pika.PlainCredentials("link:east.west:1", password),
                    ssl_options=pika.SSLOptions(context, spec.host),
                )
            )


@pytest.mark.parametrize("port", [5672, 15671, 15672, 15681, 15691, 15692, 4369, 25672])
def test_load_balancer_keeps_internal_ports_closed(estate: Estate, port: int) -> None:
    with (
        pytest.raises(OSError),
        socket.create_connection((estate.outputs.regions["east"].host, port), timeout=1),
    ):
        pass


def test_a_producer_can_only_produce(estate: Estate) -> None:
    with contextlib.closing(estate.connect("east", "producer")) as connection:
        channel = connection.channel()
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="ACCESS_REFUSED"):
            channel.queue_declare("mine", durable=True)
        channel = connection.channel()
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="ACCESS_REFUSED"):
            channel.basic_get("orders.work")
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish(EXCHANGE, "x", b"allowed", pika.BasicProperties(delivery_mode=2))


def _get(estate: Estate, region: str, path: str) -> Any:
    from warren.clients.rabbitmq import Login, open_management

    spec = estate.outputs.regions[region]
    login = Login(
        "admin",
        estate.outputs.operators[region]["admin"],
        estate.outputs.ca,
        spec.server_name,
    )
    api = region_cluster(estate, region)
    with open_management(api, estate.outputs.namespace, "rabbitmq-0", login) as management:
        return management.get(path)


def test_up_applies_added_objects_and_deletes_removed_ones(
    drained_stack: Estate, tmp_path: Path
) -> None:
    def more(config: dict[str, Any]) -> None:
        vhost = config["warren:topology"]["vhosts"]["shop"]
        vhost["exchanges"]["audit"] = {"type": "fanout"}
        vhost["queues"]["audit"] = {}
        vhost["bindings"].append({"exchange": "audit", "queue": "audit", "routing_key": ""})
        vhost["queues"]["orders.work"]["max_length"] = 999

    def less(config: dict[str, Any]) -> None:
        config["warren:links"] = []

    (tmp_path / "more").mkdir()
    (tmp_path / "less").mkdir()
    try:
        done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path / "more", more))
        assert done.returncode == 0, done.stderr[-2000:]
        for region in ("east", "west"):
            assert _get(drained_stack, region, "/api/exchanges/shop/audit")["type"] == "fanout"
            orders = _get(drained_stack, region, "/api/policies/shop/warren.queue.orders.work")
            assert orders["definition"]["max-length"] == 999
        done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path / "less", less))
        assert done.returncode == 0, done.stderr[-2000:]
        assert _get(drained_stack, "west", "/api/parameters/federation-upstream/shop") == []
        # The link's own process ends a moment after its upstream is gone.
        poll_until(lambda: _get(drained_stack, "west", "/api/federation-links/shop") == [])
        # The link's user stays for the replication.
        assert _get(drained_stack, "east", "/api/permissions/shop/link:east.west:1") is None
        for region in ("east", "west"):
            assert _get(drained_stack, region, "/api/exchanges/shop/audit") is None
            assert _get(drained_stack, region, "/api/queues/shop/audit") is None, (
                "empty, so removed"
            )
            assert (
                _get(drained_stack, region, "/api/queues/shop/orders.work")["name"] == "orders.work"
            )
    finally:
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-2000:]
    assert _get(drained_stack, "west", "/api/federation-links/shop")[0]["status"] == "running"


def _without_links(config: dict[str, Any]) -> None:
    config["warren:links"] = []


@contextlib.contextmanager
def _done_by_hand(without: Path) -> Generator[None]:
    """What is done behind warren's back comes right with a topology that is new to the brokers."""
    try:
        yield
    except BaseException:
        warren("up", *EMBEDDED, cwd=without)
        raise
    finally:
        warren("up", *EMBEDDED)


def _reports(estate: Estate) -> list[tuple[str, str]]:
    """What west's nodes say of its links, the heartbeats' included: upstream and state, each once."""
    found = _get(estate, "west", "/api/federation-links")
    return sorted({(link["upstream"], link["status"]) for link in found})


def _wait_for_reports(estate: Estate, wanted: list[tuple[str, str]]) -> None:
    """Until west's nodes say this and nothing else."""
    poll_until(lambda: _reports(estate) == wanted, lambda: _reports(estate))


@pytest.mark.soak
def test_removing_a_down_link_leaves_no_stale_federation_status(
    drained_stack: Estate, tmp_path: Path
) -> None:
    """RabbitMQ forgets a link whose process is dead only on the node that takes its policy away. A
    report that stays on another reads "down" until that node restarts."""
    without = write_changed_project(tmp_path, _without_links)
    with _done_by_hand(without):
        # Twice, since the node that takes the change may be the link's own by chance.
        for _ in range(2):
            run_in_broker(drained_stack, "east", "rabbitmqctl", "delete_user", "link:east.west:1")
            _wait_for_reports(drained_stack, [("east", "error")])
            done = warren("up", *EMBEDDED, cwd=without)
            assert done.returncode == 0, done.stderr[-2000:]
            assert _reports(drained_stack) == []
            done = warren("up", *EMBEDDED)
            assert done.returncode == 0, done.stderr[-2000:]
            _wait_for_reports(drained_stack, [("east", "running")])


def test_removing_an_upstream_from_a_set_leaves_no_stale_status(
    drained_stack: Estate, tmp_path: Path
) -> None:
    """The same with the exchange still federated, so that its policy must come back."""

    def ctl(*arguments: str) -> None:
        printed = run_in_broker(drained_stack, "west", "rabbitmqctl", *arguments)
        assert "Error" not in printed, printed

    def limit(config: dict[str, Any]) -> None:
        config["warren:topology"]["vhosts"]["shop"]["queues"]["orders.work"]["max_length"] = 999

    nowhere = json.dumps({"uri": "amqp://localhost:1", "reconnect-delay": 600})
    both = json.dumps([{"upstream": "east"}, {"upstream": "nowhere"}])
    federated = json.dumps({"federation-upstream-set": "both"})
    vhost = ("--vhost", VHOST)
    (tmp_path / "without").mkdir()
    (tmp_path / "limit").mkdir()
    with _done_by_hand(write_changed_project(tmp_path / "without", _without_links)):
        try:
            ctl("set_parameter", *vhost, "federation-upstream", "nowhere", nowhere)
            ctl("set_parameter", *vhost, "federation-upstream-set", "both", both)
            ctl(
                "set_policy", *vhost, "--apply-to", "exchanges", "--priority", "100",
                "warren.federation.orders", "^(orders)$", federated,
            )  # fmt: skip
            poll_until(
                lambda: {("east", "running"), ("nowhere", "error")} <= set(_reports(drained_stack)),
                lambda: _reports(drained_stack),
            )
            done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path / "limit", limit))
            assert done.returncode == 0, done.stderr[-2000:]
            _wait_for_reports(drained_stack, [("east", "running")])
            policy = _get(drained_stack, "west", "/api/policies/shop/warren.federation.orders")
            assert policy["definition"] == {"federation-upstream-set": "east"}
            assert policy["pattern"] == "^(orders)$"
        finally:
            ctl("clear_parameter", *vhost, "federation-upstream-set", "both")
            ctl("clear_parameter", *vhost, "federation-upstream", "nowhere")


def test_killed_region_degrades_status_and_recovers_with_its_disks(
    drained_stack: Estate, lab: Lab
) -> None:
    ledger = drained_stack.publish("before", 200)
    drained_stack.read("west", set(ledger.confirmed))
    lab.kill("west")
    try:
        code, found = read_status()
        assert code == 1, "the primary works, so the estate is degraded and not down"
        assert found["regions"]["west"]["reachable"] is False
        assert found["regions"]["east"]["nodes_ready"] == 3
        assert find_federation_link(found)["state"] == "unknown"
        after = drained_stack.publish("while-dead", 500)
    finally:
        lab.start("west")
    seen = drained_stack.read("west", set(after.confirmed))
    assert set(after.confirmed) <= set(seen), "what was published meanwhile arrives afterwards"


def test_wrong_settings_stop_up_before_anything_is_touched(estate: Estate, tmp_path: Path) -> None:
    def even(config: dict[str, Any]) -> None:
        config["warren:broker"]["replicas"] = 4

    done = warren("up", *EMBEDDED, cwd=write_changed_project(tmp_path, even))
    assert done.returncode == 2
    assert "warren:broker.replicas: 4 is even" in done.stderr
    shutil.rmtree(tmp_path)
