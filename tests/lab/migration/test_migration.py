"""A RabbitMQ 3.10 moves in under load, by the commands of docs/import.md; then it stands for a partner's.

The tests build on one another, in their order.
"""

import contextlib
import itertools
import json
import shlex
import threading
import time
from collections import Counter

import pika
import pytest
import yaml

from tests.lab.conftest import ROOT, warren
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.kube import messages_in
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST, Stream
from tests.lab.migration.old_cluster import PARKED, PARTNER, PASSWORD, OldCluster
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.lab.images import DEFAULT_RABBITMQ

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

RATE = 500


class Moving(Roles):
    """Two fenced regions with what `warren import` made of the old cluster."""

    def adapt(self, config):
        del config["warren:naming"]
        config["warren:broker"]["configuration"] |= self.imported["warren:broker"]["configuration"]
        for key in {"warren:topology", "warren:external", "warren:migration"} & set(self.imported):
            config[key] = self.imported[key]

    def parameters(self, region, user, password=None):
        if region in self.outputs.regions:
            return super().parameters(region, user, PASSWORD)  # as before the move
        return self.old.parameters(region, user)

    def run(self, *command):
        return warren(*command, *ARGUMENTS, cwd=self.directory)

    def migrate(self, *step):
        done = self.run("migrate", *step, "--yes", "--json")
        assert done.returncode == 0, done.stderr + done.stdout
        assert "p%40ss" not in done.stdout + done.stderr
        return json.loads(done.stdout)

    def advises(self, text):
        poll_until(lambda: text in self.migrate()["next"], self.migrate)

    def send(self, where, user, exchange, keys):
        with contextlib.closing(self.connect(where, user)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            properties = pika.BasicProperties(delivery_mode=2, user_id=user, headers={"kept": 1})
            for key in keys:
                channel.basic_publish(exchange, key, key.encode(), properties, mandatory=True)

    def take(self, where, user, queue, count):
        with contextlib.closing(self.connect(where, user)) as connection:
            coming = connection.channel().consume(queue, auto_ack=True, inactivity_timeout=PATIENCE)
            found = list(itertools.islice(itertools.takewhile(lambda x: x[0], coming), count))
        assert len(found) == count
        return found


@pytest.fixture(scope="module")
def stack(tmp_path_factory, refusals_are_expected):
    directory, project = tmp_path_factory.mktemp("moving"), tmp_path_factory.mktemp("imported")
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    found = Moving(directory)
    with pytest.MonkeyPatch.context() as patch, contextlib.ExitStack() as end:
        end.callback(found.lab.down)
        found.lab.up(["east", "west"], [DEFAULT_RABBITMQ, "3.10"])
        old = found.old = OldCluster(found.lab, directory)
        patch.setenv("WARREN_IMPORT_PASSWORD", PASSWORD)
        patch.setenv("KUBECONFIG", str(found.lab.kubeconfig))
        login = ("--user", "admin", "--ca", str(old.ca))
        done = warren("import", old.url, *login, "--migrate", f"amqps://{old.host}", cwd=project)
        assert done.returncode == 0, done.stderr
        found.imported = yaml.safe_load((project / "Pulumi.dev.yaml").read_text())["config"]
        for word in shlex.split((project / ".warren/dev/imported.env").read_text(), comments=True):
            if word != "export":
                patch.setenv(*word.split("=", 1))
        found.up("east", 1)
        yield found


class Applications:
    """A publisher and a consumer that move as deployments do: the new one starts, then the old one stops."""

    def __init__(self, stack):
        self.stack, self.streams, self.received, self.stops = stack, [], [], {}

    def _replace(self, role, run, stop, works):
        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        poll_until(works)
        self.end(role)
        self.stops[role] = stop, thread

    def end(self, role):
        if role in self.stops:
            stop, thread = self.stops.pop(role)
            stop()
            thread.join(PATIENCE)

    def publish_in(self, where):
        stream = Stream(self.stack, f"{where}.{len(self.streams)}", RATE, where)
        self.streams.append(stream)
        self._replace("publisher", stream.run, stream.stop, lambda: stream.confirmed)

    def consume_in(self, where):
        over, consuming, number = threading.Event(), threading.Event(), len(self.received)

        def run():
            with contextlib.closing(self.stack.connect(where, "consumer")) as connection:
                channel = connection.channel()
                channel.queue_declare(QUEUE, durable=True)  # as a classic queue, on both sides
                channel.basic_qos(prefetch_count=200)
                for method, _, body in channel.consume(QUEUE, inactivity_timeout=0.2):
                    consuming.set()
                    if over.is_set():
                        return
                    if method is not None:
                        self.received.append((body.decode(), number, time.monotonic()))
                        channel.basic_ack(method.delivery_tag)

        self._replace("consumer", run, over.set, consuming.is_set)

    def flows(self):
        """Waits until all that is confirmed two seconds' worth of messages from now was received."""
        stream = self.streams[-1]
        count = len(stream.confirmed) + 2 * RATE
        poll_until(lambda: len(stream.confirmed) >= count)
        self.all_received()

    def all_received(self):
        confirmed = set().union(*(stream.confirmed.copy() for stream in self.streams))
        poll_until(
            lambda: confirmed <= {name for name, _, _ in self.received[:]}, self.stack.migrate
        )
        return confirmed


def test_migration_does_not_start_without_confirmation(stack):
    assert QUEUE in stack.migrate("start", "--dry-run")["step"]
    assert stack.run("migrate", "start").returncode == 2
    assert stack.migrate()["phase"] == "stopped"
    assert stack.old.get("/api/connections") == []


def test_applications_move_in_and_back_and_in_again_under_load(stack):
    keys = [f"parked.{number}" for number in range(300)]
    stack.send("old", "producer", EXCHANGE, keys)
    applications = Applications(stack)
    applications.consume_in("old")
    applications.publish_in("old")

    def move_in():
        stack.migrate("start")
        applications.consume_in("east")
        applications.flows()
        stack.advises("point the publishers")
        print(stack.run("migrate").stdout)
        refused = stack.run("migrate", "finish", "--yes")
        assert (refused.returncode, "producer from" in refused.stderr) == (1, True), refused.stderr
        applications.publish_in("east")
        stack.advises("drain")
        stack.migrate("drain")
        poll_until(lambda: messages_in(stack, "east", PARKED) >= len(keys))
        applications.flows()

    try:
        move_in()
        assert stack.migrate("back")["phase"] == "returning"
        applications.consume_in("old")
        applications.flows()
        applications.publish_in("old")
        applications.flows()
        poll_until(lambda: messages_in(stack, "east", PARKED) == 0)
        move_in()
        stack.advises("finish")
        poll_until(
            lambda: stack.run("migrate", "finish", "--yes", "--quiet-for", "15").returncode == 0
        )
        applications.end("publisher")
        confirmed = applications.all_received()
    finally:
        applications.end("publisher")
        applications.end("consumer")
    assert not any(stream.failures for stream in applications.streams)
    seen = Counter(name for name, _, _ in applications.received)
    times = sorted(at for _, _, at in applications.received)
    print(
        f"{len(confirmed)} confirmed, {len(confirmed - set(seen))} lost, {seen.total() - len(seen)} "
        f"delivered again, {overtaken(applications.received)} overtaken; longest pause of the consumers "
        f"{max(b - a for a, b in itertools.pairwise(times)):.2f} s, of the publishers "
        f"{max(stream.longest_pause for stream in applications.streams):.2f} s"
    )
    # Only what a stopping consumer (three times) or link (twice) had fetched returns to its queue.
    assert overtaken(applications.received) <= 3 * 200 + 2 * 1000
    parked = stack.take("east", "consumer", PARKED, len(keys))
    assert [method.routing_key for method, _, _ in parked] == keys
    assert {(x.user_id, x.headers["kept"]) for _, x, _ in parked} == {("producer", 1)}


def overtaken(received):
    """Messages that a consumer got after a later one of the same publisher."""
    highest, count = Counter(), 0
    for name, consumer, _ in received:
        publisher, _, number = name.rpartition("-")
        count += int(number) < highest[publisher, consumer]
        highest[publisher, consumer] = max(int(number), highest[publisher, consumer])
    return count


def test_a_finished_migration_leaves_nothing_in_the_old_cluster(stack):
    assert stack.migrate()["phase"] == "finished"
    poll_until(lambda: stack.old.get("/api/connections") == [])
    assert "warren" not in json.dumps(stack.old.get("/api/definitions"))
    poll_until(lambda: stack.status_now()["verdict"] == "healthy", stack.status_now)


def test_shovels_and_upstreams_connect_a_partner(stack):
    with stack.old.management() as management:
        management.put(f"/api/vhosts/{PARTNER}", {})
        for queue in ("to us", "from us", "files"):
            management.put(f"/api/queues/{PARTNER}/{queue.replace(' ', '%20')}", {"durable": True})
    stack.migration = stack.imported.pop("warren:migration")
    shop = stack.imported["warren:topology"]["vhosts"][VHOST]
    theirs = {"external": "old", "vhost": PARTNER}
    shop["queues"] |= {name: {"delivery_limit": -1} for name in ("inbox", "outbox", "files")}
    shop["shovels"] = {
        "fetch": {"source": {**theirs, "queue": "to us"}, "destination": {"queue": "inbox"}},
        "within": {"source": {"queue": "inbox"}, "destination": {"queue": "outbox"}},
        "send": {"source": {"queue": "outbox"}, "destination": {**theirs, "queue": "from us"}},
    }
    shop["upstreams"] = {"theirs": theirs}
    federated = {"federation-upstream": "theirs"}
    shop["policies"]["files"] = {"pattern": "^files$", "priority": 9, "definition": federated}
    stack.up("east", 1)
    stack.send(PARTNER, "admin", "", ["to us", "files"])
    assert stack.take(PARTNER, "admin", "from us", 1)[0][2] == b"to us"
    assert stack.take("east", "consumer", "files", 1)[0][2] == b"files"
    poll_until(lambda: stack.status_now()["verdict"] == "healthy", stack.status_now)


def test_the_next_primary_fetches_from_an_external_cluster_without_an_up(stack):
    poll_until(lambda: not stack.in_the_way("switchover", "--to", "west"))
    done = stack.run("switchover", "--to", "west", "--yes")
    assert done.returncode == 0, done.stderr
    stack.send(PARTNER, "admin", "", ["to us", "files"])
    assert stack.take(PARTNER, "admin", "from us", 1)[0][2] == b"to us"
    assert stack.take("west", "consumer", "files", 1)[0][2] == b"files"
    poll_until(lambda: stack.status_now()["verdict"] == "healthy", stack.status_now)


def test_a_drain_goes_on_in_the_next_primary(stack):
    stack.imported["warren:migration"] = stack.migration
    stack.up("west", 2)
    stack.send("old", "producer", EXCHANGE, ["parked.before"])
    stack.migrate("start")
    stack.advises("drain")
    stack.migrate("drain")
    assert stack.take("west", "consumer", PARKED, 1)[0][2] == b"parked.before"
    poll_until(lambda: not stack.in_the_way("switchover", "--to", "east"))
    done = stack.run("switchover", "--to", "east", "--yes")
    assert done.returncode == 0, done.stderr
    stack.send("old", "producer", EXCHANGE, ["parked.after"])
    assert stack.take("east", "consumer", PARKED, 1)[0][2] == b"parked.after"
    stack.migrate("stop")

    def list_connections():
        return json.dumps(stack.old.get("/api/connections"))

    poll_until(lambda: "warren.migration.in" not in list_connections(), list_connections)
