"""What the backups of a replica say that queues held at a time. Times are in seconds."""

import hashlib
import json

import pytest

from tests.unit.warren.maintain.backup.backups import Backups, beat
from warren.errors import WarrenError
from warren.maintain.backup.replica_records import AMQP_091, EVENT, OFFSET, ReplicaRecord


def event(**fields):
    return ReplicaRecord(EVENT, body=json.dumps(fields).encode()).encode()


def messages(times, queue="work", identity=None):
    """By index, the times at which they arrived."""
    head = event(queue=identity or queue, vhost="shop", name=queue, arguments={})
    return head + b"".join(
        ReplicaRecord(AMQP_091, index, time * 1000, body=b"%d" % index).encode()
        for index, time in times.items()
    )


def round_(time, *, complete=True, unreadable=(), **removed):
    return event(round=time * 1000, complete=complete, unreadable=unreadable, removed=removed)


class ReplicaBackups(Backups):
    def store(self, time, base, /, *entries, since, skipped=0, **fields):
        """A snapshot with a base, which began after `since` of its entries, or None."""
        first = self.offset + skipped
        history = b"".join(
            ReplicaRecord(OFFSET, offset).encode() + entry
            for offset, entry in enumerate(entries, first)
        )
        self.offset = first + len(entries)
        whole = {"began": time, "number": 1, "offset": first + since, "time": time * 1000}
        parts = {"base": (base, whole | fields), "history": (history, {"next": self.offset})}
        parts = {kind: part for kind, part in parts.items() if part[0] is not None}
        replicas = [
            {"source": "east", "kind": kind, "file": kind, "series": "a", "bytes": len(data)}
            | {"sha256": hashlib.sha256(data).hexdigest()}
            | {key: value for key, value in own.items() if value is not None}
            for kind, (data, own) in parts.items()
        ]
        offset = self.offset
        self.take(time, format=2, copies=[], replicas=replicas)
        self.offset = offset
        empty = b'{"copies": []}'
        manifest = json.loads(self.files[time]["manifest.json"])
        manifest["documents"]["copies.json"] = hashlib.sha256(empty).hexdigest()
        self.files[time] |= {kind: data for kind, (data, _) in parts.items()}
        self.files[time] |= {"copies.json": empty, "manifest.json": json.dumps(manifest).encode()}

    def read_bodies(self, time, *queues):
        found = self.at(time, *queues)
        assert found.gaps == []
        return {x.name: [int(item.body) for item in x.read_messages()] for x in found.queues}


@pytest.fixture
def backups(tmp_path):
    found = ReplicaBackups(tmp_path)
    found.store(100, messages({1: 10, 5: 20, 6: 30}), round_(95), round_(100), since=0)
    return found


def test_stuck_message_does_not_restore_acknowledged_ones(backups):
    backups.store(
        200,
        b"",
        messages({7: 104, 8: 105}) + round_(105, work=[[5, 6]]),
        round_(110, work=[[7, 7]]),
        messages({9: 114, 10: 116}) + round_(117, work=[[8, 8]]),
        round_(120, work=None),
        round_(200),
        since=4,
    )
    assert backups.read_bodies(100) == {"work": [1, 5, 6]}
    assert backups.read_bodies(115) == {"work": [1, 8, 9]}
    assert backups.read_bodies(118) == {"work": [1, 9, 10]}
    assert backups.read_bodies(None) == {}


def test_a_restore_reads_two_backups_however_old_a_message_is(backups):
    for time in (110, 120, 130, 140, 150):
        backups.store(time, messages({1: 10}), round_(time), since=0)
    assert backups.read_bodies(135) == {"work": [1]}
    assert backups.dumped == {130, 140}


def test_history_from_before_the_base_is_not_applied(backups):
    lost_removal = messages({7: 101}) + round_(101)
    backups.store(
        200, messages({8: 150}), lost_removal, event(gap=True) + round_(190), round_(200), since=2
    )
    assert backups.read_bodies(200) == {"work": [8]}


def test_unstored_messages_are_dropped_unless_they_are_sent_again(backups):
    again = messages({8: 104}) + round_(110)
    first = messages({7: 104, 8: 104}) + round_(105)
    backups.store(120, None, first, event(stored={"work": 6}), again, round_(120), since=0)
    assert backups.read_bodies(115) == {"work": [1, 5, 6, 8]}


def test_late_message_is_selected_by_its_publish_time(backups):
    late = messages({7: 104}) + round_(112, complete=False)
    backups.store(120, None, late, messages({8: 105, 9: 111}) + round_(113), since=0)
    assert backups.read_bodies(110) == {"work": [1, 5, 6, 7, 8]}


@pytest.mark.parametrize(
    ("entries", "skipped", "said"),
    [
        ([round_(105), round_(120)], 1, "lack a part of what happened"),
        ([event(gap=True) + round_(105), round_(120)], 0, "lack a part of what happened"),
        ([round_(200)], 0, "was not up to date after"),
        ([round_(105, unreadable=["shop/work"]), round_(120)], 0, "shop/work had no leader"),
    ],
)
def test_missing_history_is_reported_as_a_gap(backups, entries, skipped, said):
    backups.store(200, None, *entries, since=0, skipped=skipped)
    [gap] = backups.at(110).gaps
    assert said in gap


def test_split_base_counts_only_when_complete(backups):
    backups.store(105, messages({1: 10}), since=0, time=None)
    assert backups.read_bodies(None) == {"work": [1, 5, 6]}
    backups.store(110, messages({2: 20}, "other"), round_(110), since=0, began=105, number=2)
    assert backups.read_bodies(None) == {"work": [1], "other": [2]}


def test_a_base_whose_backup_ended_before_its_history_is_a_gap(backups):
    backups.store(110, messages({1: 10}), since=0)
    [gap] = backups.at(None).gaps
    assert "lack a part of what happened" in gap


def test_a_time_before_the_replica_was_backed_up_is_restored_from_copies(tmp_path):
    backups = ReplicaBackups(tmp_path)
    backups.take(50, beat(10), "a", beat(20, work=(15, 1)), beat(50))
    backups.store(100, messages({1: 60}), round_(100), since=0)
    assert backups.at(30, "work").counts["shop", ("work",)].selected == 1
    assert backups.read_bodies(100) == {"work": [1]}


@pytest.mark.parametrize(
    ("time", "queue", "said"),
    [(90, "work", "had ended by"), (100, "wrok", "Queues with messages: work")],
)
def test_a_time_or_a_queue_that_the_backups_lack_is_refused(backups, time, queue, said):
    with pytest.raises(WarrenError, match=said) as caught:
        backups.at(time, queue)
    assert caught.value.exit_code == 2
