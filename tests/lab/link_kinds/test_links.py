"""Three regions and every kind of link between live objects: each message is where it should be, as often as
it should be, with a broker killed in between.

A stack of its own on a lab of its own with three regions, whose links are changed by `warren up`.
"""

from __future__ import annotations

import itertools
import re
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.kube import run_in_broker
from tests.lab.linked import (
    ARGUMENTS,
    LOG,
    REGIONS,
    SIDE,
    Links,
    federation_links,
    killing_broker,
    killing_broker_midway,
    shovel_link,
)
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST
from tests.lab.operations import AMQP, amqp_outcome, get_operation, identity_from_secret
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
COUNT = 5000

MESH = list(itertools.permutations(REGIONS, 2))
HUB = [pair for end in ("west", "north") for pair in (("east", end), (end, "east"))]
RING = [*itertools.pairwise(REGIONS), ("north", "east")]


@pytest.fixture(scope="module")
def three_regions(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Links]:
    directory = tmp_path_factory.mktemp("links")
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    estate = Links(directory)
    try:
        estate.up(federation_links([("east", "west")]))
        yield estate
    finally:
        warren("down", *ARGUMENTS, "--yes", "--lab", cwd=directory)


@pytest.mark.parametrize(
    ("links", "sources"),
    [
        (federation_links([("east", "west"), ("west", "east")]), ("east", "west")),
        pytest.param(federation_links(HUB, 2), REGIONS, marks=pytest.mark.soak),
        pytest.param(federation_links(RING, 2), REGIONS, marks=pytest.mark.soak),
        (federation_links(MESH), REGIONS),
    ],
    ids=["pair", "hub", "ring", "mesh"],
)
def test_federation_delivers_to_each_region_once(
    three_regions: Links, links: list[dict[str, Any]], sources: tuple[str, ...]
) -> None:
    three_regions.up(links)
    three_regions.empty()
    each = COUNT // len(sources) // 4 * 4
    with killing_broker(three_regions, "west", 2), ThreadPoolExecutor(3) as pool:
        sent = set().union(
            *pool.map(
                lambda region: three_regions.send(region, f"{region}-{time.time()}", each), sources
            )
        )
    for region in sources:
        seen = three_regions.took_or_put_right(region, sent)
        assert not sent - set(seen), f"{len(sent - set(seen))} of {len(sent)} lost in {region}"
        # What was under way when the broker went comes again; nothing else does.
        doubled = sum(count - 1 for count in seen.values())
        assert doubled < len(sent) / 2, f"{doubled} of {len(sent)} doubled in {region}"
        assert max(seen.values()) < 4
    quiet = three_regions.send("east", f"quiet-{time.time()}", 100)
    for region in sources:
        assert three_regions.took(region, QUEUE, quiet) == Counter(dict.fromkeys(quiet, 1))


def test_up_restarts_a_link_whose_upstream_binding_was_deleted(three_regions: Links) -> None:
    three_regions.up(federation_links([("east", "west")]))
    three_regions.empty()
    queue = f"federation: {EXCHANGE} -> warren-links-west"
    columns = ("source_name", "destination_name")

    def list_bound_letters() -> list[str]:
        listed = run_in_broker(
            three_regions, "east", "rabbitmqctl", "-q", "list_bindings", "--vhost", VHOST, *columns
        )
        if "\t".join(columns) not in listed:
            raise OSError(f"east lists no bindings: {listed}")
        return sorted(re.findall(rf"^{EXCHANGE}\t{queue} ([ABC])$", listed, re.M))

    poll_until(lambda: list_bound_letters() in (["A", "C"], ["B", "C"]), list_bound_letters)
    bound = (EXCHANGE, f"{queue} {list_bound_letters()[0]}")
    name = [f'rabbit_misc:r(<<"{VHOST}">>, exchange, <<"{item}">>)' for item in bound]
    removed = (
        f'[rabbit_binding:remove(B, <<"hand">>) || B <- rabbit_binding:list_for_source({name[0]}), '
        f"element(4, B) =:= {name[1]}]."
    )
    printed = run_in_broker(three_regions, "east", "rabbitmqctl", "eval", removed)
    assert "ok" in printed, printed
    # The spare exchange C carries the messages until the agent makes it like the link's own.
    poll_until(lambda: list_bound_letters() == [], list_bound_letters)
    (link,) = three_regions.links_now()
    assert link["state"] == "silent"
    assert "transfers nothing: the binding from exchange orders to" in link["problems"][0]
    three_regions.again()
    assert three_regions.result["put_right"] == [
        "east.west:shop: exchange orders transfers nothing, though it is running in west"
    ]
    sent = three_regions.send("east", "after", 100)
    assert three_regions.took("west", QUEUE, sent) == Counter(dict.fromkeys(sent, 1))
    three_regions.again()
    assert three_regions.result["put_right"] == []


def test_existing_upstream_queue_is_reused_and_deleted_with_its_link(three_regions: Links) -> None:
    """Also one of an earlier version, which has the age of its messages as an argument."""
    queue = f"federation: {EXCHANGE} -> warren-links-west"

    def ask_broker(*command: str) -> str:
        """What a broker says; a busy machine may not let the command reach it in time."""
        end = time.monotonic() + PATIENCE
        while "unable to perform" in (
            said := run_in_broker(three_regions, "east", "rabbitmqctl", *command)
        ):
            assert time.monotonic() < end, said
        return said

    def kept() -> list[str]:
        listed = ask_broker("-q", "list_queues", "--vhost", VHOST, "name").splitlines()
        assert QUEUE in listed
        return [line for line in listed if line.startswith("federation: ")]

    three_regions.up([])
    assert kept() == []
    arguments = (
        '{<<"x-queue-type">>, longstr, <<"quorum">>}, {<<"x-message-ttl">>, long, 3600000}, '
        '{<<"x-internal-purpose">>, longstr, <<"federation">>}'
    )
    made = (
        f'element(1, rabbit_amqqueue:declare(rabbit_misc:r(<<"{VHOST}">>, queue, <<"{queue}">>), '
        f'true, false, [{arguments}], none, <<"hand">>)).'
    )
    assert "new" in ask_broker("eval", made).splitlines()
    three_regions.up(
        [{**link, "message_ttl": "2h"} for link in federation_links([("east", "west")])]
    )
    assert queue in kept()
    assert [link["state"] for link in three_regions.links_now()] == ["running"]
    three_regions.empty()
    sent = three_regions.send("east", "kept", 100)
    assert three_regions.took("west", QUEUE, sent) == Counter(dict.fromkeys(sent, 1))
    three_regions.up([])
    assert kept() == []


@pytest.mark.soak
def test_federated_queues_follow_consumers(three_regions: Links) -> None:
    three_regions.up(
        [
            {
                **{"from": from_, "to": to, "vhost": VHOST, "kind": "queue-federation"},
                **{"queues": QUEUE, "prefetch": 20},
            }
            for from_, to in (("east", "west"), ("west", "east"))
        ]
    )
    three_regions.empty()
    sent = three_regions.send("east", "work", COUNT)
    time.sleep(3)
    assert three_regions.depth("west", QUEUE) == 0, "nobody asks for anything there"
    with killing_broker_midway(
        three_regions, "east", lambda: three_regions.depth("east", QUEUE) < COUNT - 50
    ):
        seen = three_regions.took("west", QUEUE, sent)
    assert not sent - set(seen)
    # What was under way when the broker went is there once more, and follows as well.
    end = time.monotonic() + PATIENCE
    while three_regions.depth("east", QUEUE) and time.monotonic() < end:
        seen += three_regions.took("west", QUEUE, {"none of them"}, 5)
    assert three_regions.depth("east", QUEUE) == 0
    assert set(seen) == sent


@pytest.mark.soak
def test_moving_shovel_empties_its_source(three_regions: Links) -> None:
    three_regions.up([])
    three_regions.empty()
    move = shovel_link(mode="move", source={"queue": QUEUE}, shared=True, prefetch=20)
    three_regions.up([move])
    with killing_broker_midway(
        three_regions, "west", lambda: three_regions.depth("west", SIDE) > 50
    ):
        sent = three_regions.send("east", "move", COUNT)
    seen = three_regions.took("west", SIDE, sent)
    assert not sent - set(seen)
    # What was under way when the broker went is moved once more.
    poll_until(lambda: three_regions.depth("east", QUEUE) == 0)
    # One that ends is not started again by `up`, and nobody calls it a fault.
    three_regions.up([{**move, "name": "some", "delete_after": 40}])
    three_regions.send("east", "more", 100)
    poll_until(lambda: three_regions.links_now()[0]["state"] == "ended", three_regions.links_now)
    assert three_regions.depth("east", QUEUE) == 60
    three_regions.up(
        [{**move, "name": "some", "delete_after": 40}, *federation_links([("east", "north")])]
    )
    assert three_regions.result["status"]["verdict"] == "healthy"
    time.sleep(2)
    assert three_regions.depth("east", QUEUE) == 60


def test_copying_shovel_keeps_its_source(three_regions: Links) -> None:
    three_regions.up([shovel_link(mode="copy", source={"exchange": EXCHANGE})])
    three_regions.empty()
    with killing_broker(three_regions, "west", 1):
        sent = three_regions.send("east", "copy", COUNT)
    copied = three_regions.took("west", SIDE, sent)
    assert not sent - set(copied)
    assert three_regions.took("east", QUEUE, sent) == Counter(dict.fromkeys(sent, 1))


@pytest.mark.soak
def test_a_shovel_reads_a_stream_into_an_exchange(three_regions: Links) -> None:
    three_regions.up(
        [
            shovel_link(
                mode="copy",
                source={"queue": LOG, "offset": "next"},
                on_restart="skip",
                destination={"exchange": SIDE},
            )
        ]
    )
    three_regions.empty()
    sent = three_regions.send("east", "stream", 200)
    assert three_regions.took("west", SIDE, sent) == Counter(dict.fromkeys(sent, 1))
    assert three_regions.took("east", QUEUE, sent) == Counter(dict.fromkeys(sent, 1))


def test_stolen_link_certificate_reads_only_the_links_source(
    three_regions: Links,
) -> None:
    """In east, with what lies in the Secrets of the regions that take from it. That the operations of `AMQP`
    work otherwise is shown in `test_rights.py`."""
    ends = {"from": "east", "to": "north", "vhost": VHOST}
    three_regions.up(
        [
            {**ends, "kind": "queue-federation", "queues": QUEUE},
            shovel_link(
                mode="copy",
                source={"queue": LOG, "offset": "next"},
                on_restart="skip",
                destination={"exchange": SIDE},
            ),
        ]
    )
    tried = {
        **AMQP,
        "get from the stream": get_operation(LOG),
        "get from another queue": get_operation(SIDE),
    }

    def taken(region: str) -> set[str]:
        thief = identity_from_secret(
            three_regions, region, "links", f"east.{region}.1.crt", f"east.{region}.1.key"
        )
        return {
            name
            for name, theft in tried.items()
            if amqp_outcome(three_regions, thief, theft) == "done"
        }

    of_a_queue = {"get from the queue", "consume from the queue", "purge the queue"}
    assert taken("north") == {"connect", *of_a_queue}
    assert taken("west") == {"connect", "get from the stream"}
