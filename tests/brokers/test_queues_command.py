"""`warren queues` and the login of `warren ui`, on one broker with the plugin."""

import contextlib
import json
import secrets
import uuid
from decimal import Decimal

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.commands import reach_broker
from tests.brokers.oracle.amqp10 import consume_amqp10, publish_amqp10
from tests.brokers.oracle.messages import Message
from tests.brokers.regions import CONVERTING, run_regions
from tests.brokers.shop import QUORUM, Shop, read_kept
from tests.brokers.waiting import wait_for_value, wait_until
from warren.cli import queues as command
from warren.clients.rabbitmq import ManagementError
from warren.errors import WarrenError
from warren.maintain.queues import calls
from warren.maintain.queues.ui import serve_ui

KINDS = {
    "quorum": QUORUM | {"x-delivery-limit": -1},
    "limited": QUORUM | {"x-delivery-limit": 0},
    "single": QUORUM | {"x-delivery-limit": -1, "x-single-active-consumer": True},
    "converted": {},
    "classic": {"x-queue-type": "classic"},
}
every_kind = pytest.mark.parametrize("kind", KINDS)


@pytest.fixture(scope="module")
def east(tmp_path_factory):
    with run_regions(tmp_path_factory.mktemp("queues"), east=1) as regions:
        regions.primary.put("vhosts", CONVERTING)
        yield regions.primary


@pytest.fixture
def region(east, monkeypatch):
    found = reach_broker(east, monkeypatch)
    monkeypatch.setattr(command, "load_outputs", lambda *_: None)
    monkeypatch.setattr(command, "open_region", lambda *_: found)
    return found


@pytest.fixture
def shop(request, east, region):
    kind = request.getfixturevalue("kind") if "kind" in request.fixturenames else "quorum"
    vhost = CONVERTING if kind == "converted" else secrets.token_hex(4)
    east.put("vhosts", vhost)
    with east.channel(vhost) as channel:
        found = Shop(east, vhost, channel)
        found.declare("dead", KINDS[kind], "dlx")
        found.declare_worker("work")
        yield found
    east.request("DELETE", "vhosts", vhost)


@every_kind
def test_a_look_changes_neither_order_nor_counts(shop, kind):
    shop.kill("work", bodies := make_bodies("order", 5))
    for _ in range(2):
        shown = shop.run_json("show", "dead", "--limit", "3")["messages"]
        assert [message["body"].encode() for message in shown] == bodies[:3]
    (death,) = shown[0]["headers"]["x-death"]
    assert (death["queue"], death["reason"]) == ("work", "rejected")
    taken = shop.take("dead", 5)
    assert [body for _, _, body in taken] == bodies
    assert all(properties.headers == taken[-1][1].headers for _, properties, _ in taken)
    if kind != "classic":
        assert len({method.redelivered for method, _, _ in taken}) == 1


def test_a_stream_is_shown_and_filled_but_not_emptied(shop):
    shop.declare("log", {"x-queue-type": "stream"})
    assert shop.run_json("show", "log")["messages"] == []
    shop.kill("work", bodies := make_bodies("order", 3))
    assert shop.run_json("redrive", "dead", "--into", "log")["sent"] == {"log": 3}
    assert [one["body"].encode() for one in shop.run_json("show", "log")["messages"]] == bodies
    assert "is a stream" in shop.run("redrive", "log").exception.message


def test_bodies_headers_and_names_stay_text(shop):
    shop.declare(name := "odd\x1b[2Jname")
    headers = {"x-death": 5, "raw\x07": b"\xff\x1b", "price": Decimal("1.05")}
    shop.publish("", name, ["\x1b]0;title\x07\nzwölf".encode(), b"\xff\x00"], headers=headers)
    shop.publish("", name, ["ö".encode() * 2**19])
    text = shop.run("show", name).stdout
    assert "   | \\x1B]0;title\\x07\n   | zwölf\n" in text
    assert "body, in base64:\n   | /wA=\n" in text
    assert "header price: 1.05" in text
    assert "header x-death: 5" in text
    assert "body, its beginning:\n   | ööö" in text
    assert all(line.isprintable() for line in text.split("\n"))


@pytest.mark.parametrize("kind", ["converted"])
def test_the_list_has_counts_ages_and_users(shop, kind):
    shop.kill("work", make_bodies("order", 3))
    shop.channel.basic_consume("work", print)

    def read_listing():
        found = shop.run_json()
        rows = [(one["type"], one["messages"], one["consumers"]) for one in found["queues"]]
        return rows == [("converted", 3, 0), ("quorum", 0, 1)] and found["connections"] and found

    listing = wait_until(read_listing, shop.run_json)
    assert [one["oldest_seconds"] is None for one in listing["queues"]] == [False, True]
    assert listing["queues"][0]["oldest_seconds"] > 0
    assert [one["user"] for one in listing["connections"]] == ["guest"]


@every_kind
def test_dead_letters_return_only_to_where_they_died(shop, kind):
    shop.declare_worker("mail", "order.paid")
    shop.channel.queue_unbind("work", "orders", "order.*")
    shop.channel.queue_bind("work", "orders", "order.new")
    shop.kill(
        "work", new := make_bodies("new", 150), priority=3, headers={"own": 1}, user_id="guest"
    )
    shop.kill("mail", paid := make_bodies("paid", 2), "order.paid", priority=3)
    shop.declare("audit", QUORUM, "orders")
    expected = {"mail": 2, "work": 150}
    assert shop.run_json("redrive", "dead", "--dry-run")["sent"] == expected
    assert shop.run_json("redrive", "dead", "--limit", "11")["sent"] == {"work": 11}
    assert shop.run_json("redrive", "dead")["sent"] == expected | {"work": 139}
    assert shop.take_bodies("mail", 2) == paid
    assert [shop.count(name) for name in ("audit", "dead")] == [0, 0]
    taken = shop.take("work", 150, rejects=True)
    assert [body for _, _, body in taken] == new
    method, properties, _ = taken[0]
    assert (method.routing_key, properties.priority, properties.user_id) == (
        "order.new",
        3,
        "guest",
    )
    assert properties.headers["own"] == 1
    assert shop.take_bodies("dead", 150) == new, "by their routing key, they can die again"
    names = [one["name"] for one in shop.cluster.get("exchanges", shop.vhost)]
    assert not [name for name in names if name.startswith("warren.")]


@every_kind
def test_what_has_no_way_back_stays_and_holds_up_nothing(shop, kind):
    shop.publish("", "dead", strays := make_bodies("stray", 12))
    shop.declare_worker("gone", "order.old")
    shop.channel.queue_unbind("work", "orders", "order.*")
    shop.channel.queue_bind("work", "orders", "order.new")
    shop.kill("gone", [b"orphan"], "order.old")
    shop.channel.queue_delete("gone")
    shop.kill("work", bodies := make_bodies("order", 3))
    done = shop.run("redrive", "dead", "--json")
    assert done.exit_code == 1
    assert read_kept(json.loads(done.stdout)) == {("no_origin", ""): 12, ("missing", "gone"): 1}
    assert shop.take_bodies("work", 3) == bodies
    wait_for_value(lambda: shop.count("dead"), 13)
    assert shop.run_json("redrive", "dead", "--into", "work")["sent"] == {"work": 13}
    assert sorted(shop.take_bodies("work", 13)) == [b"orphan", *strays]


@every_kind
def test_a_full_queue_ends_the_run_and_loses_nothing(shop, kind):
    shop.kill("work", bodies := make_bodies("order", 30))
    shop.declare(
        "small", {"x-queue-type": "classic", "x-max-length": 4, "x-overflow": "reject-publish"}
    )
    result = shop.run_json("redrive", "dead", "--into", "small")
    sent = result["sent"]["small"]
    assert "'small' in east refuses messages" in result["error"]
    assert sorted(shop.take_bodies("small", sent) + shop.take_bodies("dead", 30 - sent)) == bodies


@pytest.mark.parametrize(
    "limit",
    [
        {"x-queue-type": "classic", "x-max-length": 15},
        {"x-queue-type": "classic", "x-max-length-bytes": 1500},
        {"x-queue-type": "classic", "x-max-length": 15, "x-overflow": "reject-publish-dlx"},
        QUORUM | {"x-max-length": 15, "x-overflow": "drop-head"},
        QUORUM | {"x-max-length-bytes": 3000, "x-overflow": "drop-head"},
    ],
    ids=lambda limit: " ".join(map(str, limit.values())),
)
def test_a_redrive_pushes_no_message_out_of_a_full_queue(shop, limit):
    shop.kill("work", bodies := [body.ljust(100) for body in make_bodies("order", 30)])
    shop.declare("small", limit)
    shop.publish("", "small", [b"waiting"])
    assert ("full", "small") in read_kept(
        shop.run_json("redrive", "dead", "--into", "small", "--dry-run")
    )
    result = shop.run_json("redrive", "dead", "--into", "small")
    sent = result["sent"]["small"]
    assert "'small' in east is full" in result["error"]
    assert shop.take_bodies("small", sent + 1) == [b"waiting", *bodies[:sent]]
    assert sorted(shop.take_bodies("dead", 30 - sent)) == bodies[sent:]


@pytest.mark.parametrize("into", ["quorum", "classic"])
def test_a_message_of_amqp_1_0_returns_with_all_its_fields_and_in_its_place(shop, east, into):
    shop.declare("twin", QUORUM, "amq.topic")
    shop.declare("target", KINDS[into])
    shop.channel.queue_bind("work", "amq.topic", "order.*")
    properties = {"subject": "paid", "message_id": uuid.UUID(int=7), "group_sequence": 3}
    fields = {"body": "data", "header": {"durable": True}, "properties": properties}
    shop.kill("work", [b"first"])
    assert publish_amqp10(east, shop.vhost, "order.new", Message("amqp10", "a", 9, fields))
    shop.take("work", 1, rejects=True)
    wait_for_value(lambda: shop.count("dead"), 2)
    shop.kill("work", [b"last"])
    assert shop.run_json("redrive", "dead", "--into", "target")["sent"] == {"target": 3}
    assert shop.count("dead") == 0
    (original,) = consume_amqp10(east, shop.vhost, "twin", 1)
    _, returned, _ = consume_amqp10(east, shop.vhost, "target", 3)
    assert (returned["sections"], returned["body"]) == (original["sections"], original["body"])
    assert returned["annotations"]["x-routing-key"] == "order.new"


def test_a_message_beyond_a_lowered_size_limit_stays_and_doubles_no_other(shop, east):
    shop.kill("work", [b"small", bytes(2000), b"tiny"])
    before = east.evaluate("persistent_term:get(max_message_size)")
    east.evaluate("persistent_term:put(max_message_size, 1000)")
    try:
        assert read_kept(shop.run_json("redrive", "dead")) == {("too_large", ""): 1}
    finally:
        east.evaluate(f"persistent_term:put(max_message_size, {before})")
    assert shop.take_bodies("work", 2) == [b"small", b"tiny"]


def test_a_message_beyond_the_delivery_limit_of_its_dead_letter_queue_is_not_dropped(shop):
    shop.channel.queue_delete("dead")
    shop.declare("dead", QUORUM | {"x-delivery-limit": 2}, "dlx")
    shop.channel.queue_delete("work")
    shop.kill_by_crashes()
    assert shop.run_json("show", "dead")["messages"][0]["headers"]["x-delivery-count"] == 4
    for _ in range(4):
        assert read_kept(shop.run_json("redrive", "dead")) == {("missing", "crashing"): 1}
        wait_for_value(lambda: shop.count("dead"), 1)


def test_a_message_that_dies_again_is_sent_once(shop):
    shop.kill("work", make_bodies("urgent", 10), priority=9)
    shop.kill("work", make_bodies("usual", 120))
    shop.declare("expiring", QUORUM | {"x-dead-letter-exchange": "dlx", "x-message-ttl": 0})

    def wait_for_deaths(report):
        if report["unseen"] == 120:
            wait_for_value(lambda: shop.count("dead"), 130)
        return True

    region = command.open_region()
    arguments = (shop.vhost, "dead", "expiring", None)
    result = calls.call_in_broker(region, "redrive", "run", *arguments, on_report=wait_for_deaths)
    assert sorted(result["fates"]) == [["died_again", "", 10], ["sent", "expiring", 130]]
    taken = shop.take("dead", 130)
    assert {one.headers["x-death"][0]["queue"] for _, one, _ in taken} == {"expiring"}


@pytest.mark.parametrize("ending", ["stop", "kill", "closed"])
def test_an_end_in_the_middle_neither_loses_nor_doubles(shop, east, region, ending):
    shop.kill("work", bodies := make_bodies("order", 150))

    def interrupt(report):
        if report["fates"] and ending == "kill":
            raise KeyboardInterrupt
        if report["fates"] and ending == "closed":
            east.direct(open=False)
        return not report["fates"] or ending == "closed"

    try:
        with contextlib.suppress(KeyboardInterrupt):
            arguments = (shop.vhost, "dead", None, None)
            calls.call_in_broker(region, "redrive", "run", *arguments, on_report=interrupt)
    finally:
        east.direct(open=True)
    assert shop.run_json("redrive", "dead")["sent"] == {"work": 140}
    assert shop.take_bodies("work", 150) == bodies
    assert shop.count("dead") == 0


@pytest.mark.parametrize("kind", ["single"])
def test_a_single_active_consumer_allows_a_look_but_no_redrive(shop, kind):
    shop.kill("work", make_bodies("order", 3))
    shop.channel.basic_qos(prefetch_count=1)
    shop.channel.basic_consume("dead", lambda *_: None)
    assert len(shop.run_json("show", "dead")["messages"]) == 2
    assert "single active consumer" in shop.run("redrive", "dead").exception.message


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        ("show nowhere", "There is no queue 'nowhere'"),
        ("redrive dead --into nowhere", "Queue 'nowhere' in east does not exist"),
        ("redrive dead --into dead", "has these messages already"),
        ("redrive dead --into warren.own", "belongs to warren"),
        ("redrive dead --into private", "is exclusive"),
        ("show private", "RESOURCE_LOCKED"),
    ],
)
def test_a_refusal_names_its_reason(shop, arguments, text):
    shop.channel.queue_declare("private", exclusive=True)
    shop.publish("", "private", [b"secret"])
    error = shop.run(*arguments.split()).exception
    assert isinstance(error, WarrenError)
    assert text in error.message


def test_the_login_of_the_ui_reads_but_does_not_publish(shop, east, region):
    shop.kill("work", [b"order"])
    east.put("users", "warren.ui.abandoned", password="old", tags="")
    logins = []

    def use_login(login):
        logins.append(login.user)
        with region.management() as administrator:
            api = administrator.as_user(login.user, login.password)
            wanted = {"count": 1, "ackmode": "ack_requeue_true", "encoding": "auto"}
            assert api.post(f"/api/queues/{shop.vhost}/dead/get", wanted)[0]["payload"] == "order"
            message = {
                "properties": {},
                "routing_key": "",
                "payload": "",
                "payload_encoding": "string",
            }
            with pytest.raises(ManagementError, match="refused"):
                api.post(f"/api/exchanges/{shop.vhost}/orders/publish", message)
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        serve_ui(region, 0, use_login, print)
    assert [east.get("users", name) for name in (*logins, "warren.ui.abandoned")] == [None, None]


def test_the_broker_deletes_the_login_of_a_killed_command(east, region):
    def create_and_die(_report):
        east.put("users", "warren.ui.killed", password="secret", tags="")
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        calls.call_in_broker(region, "login", "hold", "warren.ui.killed", on_report=create_and_die)
    wait_for_value(lambda: east.get("users", "warren.ui.killed"), None)
