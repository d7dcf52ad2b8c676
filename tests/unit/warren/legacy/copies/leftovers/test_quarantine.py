"""What a region still holds: quarantined, shown, brought back, discarded, and never lost."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.recover.brokers import East, answering
from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import unprotected
from warren.errors import WarrenError
from warren.legacy.copies.leftovers import shovels
from warren.legacy.copies.leftovers.quarantine import Quarantine
from warren.legacy.copies.leftovers.queues import (
    Leftover,
    expired_queue_name,
    quarantine_queue_name,
)
from warren.legacy.copies.leftovers.text import format_result

QUARANTINE, EXPIRED = quarantine_queue_name("work"), expired_queue_name("work")


@pytest.fixture
def east(monkeypatch: pytest.MonkeyPatch) -> East:
    return answering(monkeypatch)


def make_quarantine() -> Quarantine:
    return Quarantine(KNOWN, "east", Path())


def chosen(*names: str) -> list[Leftover]:
    return [
        item
        for item in make_quarantine().count_messages().queues
        if not names or item.queue in names
    ]


def quarantine_messages(*names: str, unfenced: bool = False) -> list[dict[str, Any]]:
    return make_quarantine().quarantine_messages(chosen(*names), lambda _: None, unfenced=unfenced)


def bring_back(*names: str) -> list[dict[str, Any]]:
    return make_quarantine().restore_messages(chosen(*names), lambda _: None)


def test_inventory_lists_queues_quarantine_and_streams(east: East) -> None:
    east.fill("work", 3)
    east.queues["by hand"] = [{}]
    east.queues["warren.tee.x"] = [{}]
    east.queues[QUARANTINE], east.queues[EXPIRED] = [{}, {}], [{}]
    east.queues[quarantine_queue_name("gone")] = [{}]
    found = make_quarantine().count_messages()
    assert [(item.name, item.type, item.messages, item.aside) for item in found.queues] == [
        ("shop/audit", "classic", 0, 0),
        ("shop/gone", "", 0, 1),
        ("shop/work", "quorum", 3, 3),
    ]
    assert found.queues[2].expired == 1
    assert (found.streams, found.others) == (["shop/log"], {"shop/by hand": 1})
    assert (found.closed, found.why) == (True, "")


def test_a_queue_whose_messages_no_standby_has_is_not_selected(east, monkeypatch):
    def select():
        found = make_quarantine().count_messages()
        return [
            item.queue
            for item in make_quarantine().select_delivered(found, found.queues, said.append)
        ]

    said: list[str] = []
    assert select() == ["audit", "work"]
    assert "has not counted" in said.pop()
    audit, work = unprotected("audit", "classic", 7), unprotected("work", "unrouted", 2)
    counts = {"west": [audit], "north": [audit, work]}
    inventory = {name: {"at": 1, "queues": rows, "more": []} for name, rows in counts.items()}
    monkeypatch.setattr(East, "state", {"role": east.role, "inventory": inventory})
    assert select() == ["work"]
    assert "shop/audit: 7 messages" in said.pop()


def test_messages_are_quarantined_and_brought_back(east: East) -> None:
    east.fill("work", 250)
    east.fill("audit", 7)
    before = list(east.queues["work"])
    found = quarantine_messages()
    assert [(item["name"], item["left"], item["arrived"], item["remaining"]) for item in found] == [
        ("shop/audit", 7, 7, 0),
        ("shop/work", 250, 250, 0),
    ]
    assert (east.queues["work"], east.queues[QUARANTINE], east.lost) == ([], before, [])
    # Nothing in it is dropped, and what expires is kept.
    assert east.arguments[QUARANTINE] == {
        "x-queue-type": "quorum",
        "x-delivery-limit": -1,
        "x-overflow": "reject-publish",
        "x-dead-letter-exchange": EXPIRED,
        "x-dead-letter-strategy": "at-least-once",
    }
    assert east.bindings == {
        EXPIRED: [EXPIRED],
        expired_queue_name("audit"): [expired_queue_name("audit")],
    }
    assert east.policies["warren.leftovers"]["priority"] == 100
    east.queues[EXPIRED].append(east.queues[QUARANTINE].pop(0))
    (back,) = bring_back("work")
    assert (back["left"], back["arrived"], back["remaining"]) == (250, 250, 0)
    assert sorted(item["message_id"] for item in east.queues["work"]) == sorted(
        item["message_id"] for item in before
    )
    # The other queue's are there still, and so is what keeps policies off them.
    assert set(east.queues) == {
        "work",
        "audit",
        "log",
        quarantine_queue_name("audit"),
        expired_queue_name("audit"),
    }
    assert east.policies
    bring_back()
    assert set(east.queues) == {"work", "audit", "log"}
    assert (east.policies, east.bindings, east.users, east.lost) == ({}, {}, {}, [])


def test_exchange_is_deleted_before_its_queue(east: East, monkeypatch: pytest.MonkeyPatch) -> None:
    """What is published to an exchange without a queue is confirmed, and gone."""
    east.fill("work", 2)
    quarantine_messages()
    gone: list[str] = []
    delete = east.delete

    def watched(path: str) -> bool:
        gone.append("/".join(path.split("/")[2::2]))
        return delete(path)

    monkeypatch.setattr(east, "delete", watched)
    make_quarantine().discard_messages(chosen("work"))
    into = gone.index(f"exchanges/{EXPIRED}")
    assert (
        gone.index("exchanges/warren.leftovers-in.work") < gone.index(f"queues/{QUARANTINE}") < into
    )
    assert into < gone.index(f"queues/{EXPIRED}")


@pytest.mark.parametrize(
    ("role", "text"),
    [
        ({"open": True, "why": "primary at epoch 2"}, "east is open to applications: primary at"),
        ({"reachable": True}, "east is still closing"),
        (None, "no agent of east reports whether it is closed"),
    ],
)
def test_an_open_region_is_refused(east: East, role: dict[str, Any] | None, text: str) -> None:
    east.role = None if role is None or east.role is None else east.role | role
    for unfenced in (False, True):
        with pytest.raises(WarrenError, match=text):
            make_quarantine().refuse_open(make_quarantine().count_messages(), unfenced=unfenced)


def test_unfenced_region_requires_the_unfenced_flag(east: East) -> None:
    east.fenced, east.role = False, None
    east.fill("work", 1)
    with pytest.raises(WarrenError, match=r"dr\.fence\) is off.*--unfenced") as told:
        make_quarantine().refuse_open(make_quarantine().count_messages(), unfenced=False)
    assert told.value.exit_code == 2
    make_quarantine().refuse_open(make_quarantine().count_messages(), unfenced=True)
    quarantine_messages(unfenced=True)
    assert len(east.queues[QUARANTINE]) == 1


def test_move_stops_when_the_region_opens(east: East) -> None:
    east.fill("work", 1000)

    def opens() -> None:
        if len(east.queues.get(QUARANTINE, [])) > 0:
            assert east.role is not None
            east.role["open"] = True

    east.on_look.append(opens)
    with pytest.raises(WarrenError, match=r"open to applications.*so the move was stopped"):
        quarantine_messages()
    assert not east.shovels
    assert east.queues["work"]
    assert len(east.queues["work"]) + len(east.queues[QUARANTINE]) == 1000


def test_rerun_joins_the_running_move(east: East) -> None:
    east.fill("work", 1000)

    class Killed(BaseException):
        pass

    def killed(_: str) -> None:
        if east.queues[QUARANTINE]:
            raise Killed

    with pytest.raises(Killed):
        make_quarantine().quarantine_messages(chosen("work"), killed, unfenced=False)
    assert east.shovels
    (item,) = chosen("work")
    assert item.moving == "aside"
    (found,) = quarantine_messages("work")
    assert (found["remaining"], found["there"], found["arrived"]) == (0, 1000, None)
    assert east.made == ["warren.leftovers-in.work"]


def test_shovel_that_ended_early_is_recreated(east: East) -> None:
    east.fill("work", 10)
    east.fill("audit", 5)

    def early() -> None:
        if len(east.made) < 3:
            for name, (left, given) in east.shovels.items():
                east.shovels[name] = (min(left, 3), given)

    east.on_look.append(early)
    (found,) = quarantine_messages("work")
    assert (found["left"], found["remaining"]) == (10, 0)
    assert len(east.made) == 3
    assert len(east.queues["audit"]) == 5, "it was not chosen"


def test_shovel_waiting_for_expired_messages_is_deleted(east: East) -> None:
    """It would take a message that comes when the region is open again."""
    east.fill("work", 10)

    def expire() -> None:
        if east.shovels and len(east.queues["work"]) == 10:
            del east.queues["work"][0]

    east.on_look.append(expire)
    (found,) = quarantine_messages("work")
    assert not east.shovels
    assert (found["left"], found["arrived"], found["remaining"]) == (10, 9, 0)


def test_stalled_move_is_reported_and_can_be_stopped(east: East) -> None:
    east.fill("work", 10)
    east.speed = 0
    with pytest.raises(
        WarrenError, match=r"shop/work: 10 messages left, the shovel is blocked.*--stop"
    ):
        quarantine_messages("work")
    with pytest.raises(WarrenError, match="are being moved"):
        make_quarantine().discard_messages(chosen("work"))
    assert make_quarantine().stop_moves(chosen()) == [{"name": "shop/work", "stopped": "aside"}]
    assert not east.shovels
    assert QUARANTINE in east.queues


@pytest.mark.parametrize("late", [0, 1], ids=["first shovel", "second shovel"])
def test_a_move_that_waits_for_its_turn_is_not_stalled(east, monkeypatch, late):
    monkeypatch.setattr(shovels, "AT_ONCE", 1)
    east.speed = 1
    count = int(2 * shovels.STALLED_SECONDS / shovels.POLL_SECONDS)
    east.fill("audit", 2 if late else count)
    east.fill("work", count)

    def add_uncounted_messages():
        if east.shovels:
            east.fill("audit", late)
            east.on_look.clear()

    east.on_look.append(add_uncounted_messages)
    quarantine_messages("audit", "work")
    assert (east.queues["audit"], east.queues["work"]) == ([], [])
    assert len(east.queues[QUARANTINE]) == count
    assert len(east.made) == 2 + late


def test_operator_policy_limit_is_refused_before_any_move(east: East) -> None:
    east.fill("work", 1)
    east.operator = ("work", {"message-ttl": 1000})
    with pytest.raises(WarrenError, match=r"operator policy.*message-ttl 1000"):
        quarantine_messages()
    assert not east.made


@pytest.mark.parametrize("right", ["configure", "write", "read"])
def test_quarantine_is_refused_if_an_application_could_reach_it(east: East, right: str) -> None:
    east.fill("work", 1)
    nothing = {"configure": "^$", "write": "^$", "read": "^$"}
    east.rights = [{"vhost": "shop", "user": "app", **nothing, right: "work"}]
    with pytest.raises(WarrenError, match=rf"app \({right} 'work'\)"):
        quarantine_messages()
    assert not east.made
    east.rights = [{"vhost": "shop", "user": "app", **nothing, right: "^work$"}]
    assert quarantine_messages()


def test_overlong_queue_name_is_refused(east: East) -> None:
    long = "w" * 240
    east.queues[long] = [{}]
    item = Leftover("shop", long, "quorum", 1, 0, 0)
    with pytest.raises(WarrenError, match="too long"):
        make_quarantine().quarantine_messages([item], lambda _: None, unfenced=False)


@pytest.mark.parametrize(
    ("bounds", "refused"),
    [
        ({"max-length": 4}, True),
        ({"max-length": 5}, False),
        ({"max-length": 4, "overflow": "reject-publish"}, False),
    ],
)
def test_bring_back_is_refused_if_the_queue_would_overflow(
    east: East, bounds: dict[str, Any], refused: bool
) -> None:
    east.fill("work", 3)
    quarantine_messages()
    east.fill("work", 2)
    east.operator = ("^work$", bounds)
    if refused:
        with pytest.raises(WarrenError, match="would drop its oldest messages"):
            bring_back()
        assert len(east.queues[QUARANTINE]) == 3
    else:
        bring_back()
        assert len(east.queues["work"]) == 5


def test_bring_back_to_a_deleted_queue_is_refused(east: East) -> None:
    east.fill("work", 3)
    quarantine_messages()
    del east.queues["work"]
    with pytest.raises(WarrenError, match="Queue shop/work no longer exists"):
        bring_back()


def test_the_first_messages_are_shown_and_stay(east: East) -> None:
    east.fill("work", 5)
    quarantine_messages()
    east.queues[EXPIRED] = [{"message_id": "old", "key": "k"}]
    found = make_quarantine().peek_messages(chosen("work", "audit"), 6)
    assert found["shop/audit"] == []
    assert [(item["message_id"], item["expired"]) for item in found["shop/work"]] == [
        *((f"work-{number}", False) for number in range(5)),
        ("old", True),
    ]
    assert found["shop/work"][0]["headers"] == {"n": 1}
    assert len(make_quarantine().peek_messages(chosen("work"), 2)["shop/work"]) == 2
    del east.queues[EXPIRED]
    assert len(make_quarantine().peek_messages(chosen("work"), 9)["shop/work"]) == 5
    assert len(east.queues[QUARANTINE]) == 5
    assert east.users == {}


def test_discard_is_refused_when_the_count_has_changed(east: East) -> None:
    east.fill("work", 5)
    quarantine_messages()
    seen = chosen("work")
    east.queues[QUARANTINE].append({"message_id": "more", "key": "k"})
    with pytest.raises(WarrenError, match="now has 6 quarantined messages, not 5"):
        make_quarantine().discard_messages(seen)
    assert len(east.queues[QUARANTINE]) == 6
    assert make_quarantine().discard_messages(chosen("work")) == [
        {"name": "shop/work", "discarded": 6}
    ]
    assert set(east.queues) == {"work", "audit", "log"}


def test_unknown_region_is_refused(east: East) -> None:
    del east
    with pytest.raises(WarrenError, match="There is no region 'south'") as told:
        Quarantine(KNOWN, "south", Path())
    assert told.value.exit_code == 2


@pytest.mark.parametrize(
    ("left", "arrived", "there", "text"),
    [
        (5, 5, 5, "q: 5 moved"),
        (5, 7, 7, "q: 5 moved; 2 duplicates, since the shovel was interrupted"),
        (5, 4, 4, "q: 5 moved; 1 of them expired before they were moved"),
        (5, None, 9, "q: 5 moved by this command; 9 are there now"),
    ],
)
def test_move_result_is_described_with_its_duplicates(
    left: int, arrived: int | None, there: int, text: str
) -> None:
    item = {"name": "q", "left": left, "arrived": arrived, "remaining": 0, "there": there}
    assert format_result(item) == text
