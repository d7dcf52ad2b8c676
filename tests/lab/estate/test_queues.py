"""`warren queues` and `warren ui` on real brokers, with a ledger and a browser."""

import contextlib
import json
import signal
import subprocess
import sys

import pika
import pytest

from tests.lab.browser import open_browser
from tests.lab.conftest import shared_project_directory, warren
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.clients.stack.region import LiveRegion, api_path
from warren.clients.stack.temporary import create_user, delete_afterwards

VHOST = "returns"
OPTIONS = ("--json", "--engine", "embedded")


@pytest.fixture
def east(estate):
    return LiveRegion(estate.outputs, "east", estate.directory)


@pytest.fixture
def channel(estate, east):
    """An application's channel. Its queue `work` sends dead letters to `dead`."""
    dying = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"}
    with delete_afterwards(east, [api_path("vhosts", VHOST), api_path("users", "clerk")]):
        with east.management() as api:
            api.put(api_path("vhosts", VHOST), {})
            for name, arguments in (("dead", {}), ("work", dying)):
                queue = {"durable": True, "arguments": {"x-queue-type": "quorum", **arguments}}
                api.put(api_path("queues", VHOST, name), queue)
            api.post(
                api_path("bindings", VHOST, "e", "amq.topic", "q", "work"), {"routing_key": "#"}
            )
            password = create_user(api, "clerk", [VHOST], read=".*", write=".*")
        parameters = estate.parameters("east", "clerk", password)
        parameters.virtual_host, parameters.heartbeat = VHOST, 0
        with pika.BlockingConnection(parameters) as connection:
            found = connection.channel()
            found.confirm_delivery()
            yield found


def count(channel, queue):
    return channel.queue_declare(queue, passive=True).method.message_count


def receive(channel, queue, number):
    """Returns the bodies of so many messages, which stay unacknowledged."""
    deliveries = channel.consume(queue, inactivity_timeout=PATIENCE)
    bodies = [next(deliveries)[2] for _ in range(number)]
    channel.cancel()
    return bodies


def make_dead_letters(channel, number):
    """Returns the ledger: the bodies that the broker has confirmed."""
    ledger = [f"order-{one:04}".encode() for one in range(number)]
    for body in ledger:
        channel.basic_publish("amq.topic", "order.new", body, mandatory=True)
    assert receive(channel, "work", number) == ledger
    channel.basic_nack(0, multiple=True, requeue=False)
    poll_until(lambda: count(channel, "dead") == number)
    return ledger


def run_json(*arguments):
    done = warren(*arguments, *OPTIONS)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@contextlib.contextmanager
def start(*arguments):
    command = [sys.executable, "-m", "warren", *arguments, *OPTIONS]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen(command, cwd=shared_project_directory(), text=True, **pipes) as process:
        try:
            yield process
        finally:
            process.kill()


def read_login(process):
    text = ""
    while not text.endswith("}\n"):
        text += (line := process.stdout.readline())
        assert line, process.stderr.read()
    return json.loads(text)


def has_user(region, name):
    with region.management() as api:
        return api.get(api_path("users", name)) is not None


def test_no_dead_letter_is_lost_or_doubled_by_ctrl_c_in_a_redrive(channel):
    ledger = make_dead_letters(channel, 1000)

    def read_listing():
        found = run_json("queues", "--vhost", VHOST)
        return found["queues"][0]["messages"] == 1000 and found

    listing = poll_until(read_listing)
    assert listing["queues"][0]["oldest_seconds"] > 0
    assert (listing["region"], [one["user"] for one in listing["connections"]]) == (
        "east",
        ["clerk"],
    )
    first = run_json("queues", "show", "dead")["messages"][0]
    assert (first["body"], first["headers"]["x-death"][0]["queue"]) == ("order-0000", "work")
    assert run_json("queues", "redrive", "dead", "--dry-run")["sent"] == {"work": 1000}

    with start("queues", "redrive", "dead") as process:
        said = next((line for line in process.stderr if "sent back" in line), "")
        process.send_signal(signal.SIGINT)
        output, errors = process.communicate(timeout=PATIENCE)
    assert process.returncode == 130, said + errors
    sent = json.loads(output)["sent"]["work"]
    assert 0 < sent < 1000
    assert run_json("queues", "redrive", "dead")["sent"] == {"work": 1000 - sent}
    assert receive(channel, "work", 1000) == ledger
    assert [count(channel, name) for name in ("work", "dead")] == [0, 0]


def test_a_closed_region_is_listed_but_moves_nothing(channel):
    def lists_the_queue():
        return "dead" in [one["name"] for one in run_json("queues", "--region", "west")["queues"]]

    poll_until(lists_the_queue)
    done = warren("queues", "redrive", "dead", "--region", "west", *OPTIONS)
    assert (done.returncode, "west is closed" in done.stderr) == (1, True), done.stderr


def test_a_browser_logs_in_to_the_ui_and_sees_a_message(estate, east, channel):
    make_dead_letters(channel, 1)
    with start("ui") as process, open_browser() as browser:
        login = read_login(process)
        browser.visit(f"{login['url']}#/queues/{VHOST}/dead")
        browser.type("#username", login["user"])
        browser.type("#password", login["password"])
        browser.click("input[value=Login]")
        browser.click("div:has(> div > form[action='#/queues/get']) > h2")
        browser.click("form[action='#/queues/get'] input[type=submit]")
        # The message slides into view.
        assert poll_until(lambda: browser.read(".msg-payload")) == "order-0000"
        assert login["user"] not in warren("status", *OPTIONS).stdout
        assert not has_user(LiveRegion(estate.outputs, "west", estate.directory), login["user"])
        process.send_signal(signal.SIGINT)
        assert process.wait(PATIENCE) == 0, process.stderr.read()
    assert not has_user(east, login["user"])


def test_the_login_of_the_ui_ends_with_a_killed_command(estate):
    west = LiveRegion(estate.outputs, "west", estate.directory)
    with start("ui", "--region", "west") as process:
        user = read_login(process)["user"]
        assert has_user(west, user)
        process.kill()
    poll_until(lambda: not has_user(west, user))
