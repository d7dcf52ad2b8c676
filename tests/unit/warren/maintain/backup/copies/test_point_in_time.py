"""Which messages a restore takes from the backups, and when it says that some are missing."""

from dataclasses import replace

import pytest

from tests.unit.warren.maintain.backup.backups import beat
from warren.clients.streams import ExecResult
from warren.errors import WarrenError
from warren.maintain.backup import times


def taken(contents, queue):
    (selection,) = contents.selections
    return [
        item.body.decode() for route, item in selection.read_messages() if queue in route.queues
    ]


def test_each_queue_begins_at_its_own_watermark(backups):
    found = backups.at(51)
    assert (taken(found, "work"), taken(found, "slow")) == (["c", "acknowledged", "d"], ["slow.1"])
    work = found.counts["shop", ("work",)]
    assert (work.selected, work.unacknowledged, work.besides) == (3, 2, 1)
    assert found.gaps == found.notes == []


def test_only_the_needed_backups_are_read(backups):
    backups.take(81, beat(80))
    backups.at(51, "work")
    assert backups.dumped == {41, 71}


def test_margin_selects_earlier_messages(backups):
    assert taken(backups.at(51, margin=6000), "work")[0] == "b"


def test_late_message_is_found_in_a_later_backup(backups):
    backups.take(100)
    backups.take(200, "late", beat(80, work=(75, 1)), beat(82), "too late")
    assert taken(backups.at(81), "work") == ["late"]


def test_lost_region_is_restored_as_of_its_last_heartbeat(backups):
    backups.take(100, "f", beat(80, work=(75, 1)), "g")
    found = backups.at(None)
    assert taken(found, "work") == ["f", "g"]
    assert "is that of 1970-01-01T00:01:20Z" in found.notes[0]


def test_heartbeat_without_a_watermark_keeps_the_previous_one(backups):
    backups.take(81, "f", beat(80, work=(75, 1)))
    backups.take(91, beat(85, work=None), beat(90))
    assert taken(backups.at(86), "work") == ["f"]


def test_overlapping_backups_yield_each_message_once(backups):
    backups.take(81, "f", beat(80, work=(75, 1)))
    backups.offset -= 2
    backups.take(91, "f", beat(80, work=(75, 1)), "g", beat(90))
    found = backups.at(82)
    assert (taken(found, "work"), found.gaps) == (["f", "g"], [])


@pytest.mark.parametrize("missing", [21, 31])
def test_a_missing_backup_is_a_gap_for_the_queues_that_need_it(backups, missing):
    del backups.files[missing]
    assert backups.at(51).gaps[0].startswith("Queue slow needs messages of exchange orders")
    assert backups.at(51, "work").gaps == []


@pytest.mark.parametrize(
    ("series", "heartbeat", "said"),
    [
        ("b", beat(80, work=(75, 1)), "backups are missing"),
        ("a", beat(80, holes=["orders"]), "dropped before they were copied"),
        ("a", beat(80, work=(75, 9)), "held 9 messages, and the backups have 1"),
    ],
)
def test_missing_backups_and_dropped_messages_are_gaps(backups, series, heartbeat, said):
    backups.series = series
    backups.take(91, "f", heartbeat, beat(90))
    (gap,) = backups.at(81).gaps
    assert said in gap


def test_drop_reported_by_a_later_heartbeat_is_a_gap(backups):
    backups.take(91, "f", beat(80, work=(75, 1)), beat(85), beat(90, holes=["orders"]))
    (gap,) = backups.at(81).gaps
    assert "dropped before they were copied" in gap


@pytest.mark.parametrize(
    ("time", "last", "is_gap"),
    [
        (3000, [], True),
        (90, [beat(3600), beat(3700)], True),
        (3600, [beat(3600, work=(75, 1)), beat(3601)], True),
        (3600, [beat(3600), beat(3601)], False),
        (80, [beat(3600)], False),
    ],
    ids=["until now", "around the time", "since the watermark", "before it", "after the time"],
)
def test_an_hour_without_heartbeats_is_a_gap_where_messages_are_needed(backups, time, last, is_gap):
    backups.take(4000, "f", beat(80, work=(75, 1)), *last)
    gaps = backups.at(time).gaps
    assert ["no heartbeat" in gap for gap in gaps] == [True] * is_gap


def test_listing_timeout_grows_with_the_snapshot_count(backups):
    restic, count = backups.restic, 9000

    def slow(arguments, seconds, output):
        if arguments[0] == "list":
            return ExecResult(0, "id\n" * count, "")
        if arguments[0] == "snapshots" and seconds < count * 0.1:
            return ExecResult(124, "", "")
        return restic(arguments, seconds, output)

    backups.restic = slow
    assert taken(backups.at(51), "slow") == ["slow.1"]


def test_definitions_are_those_from_before_the_time(backups):
    assert backups.at(51, definitions=True).definitions == {"of": 41}


@pytest.mark.parametrize(
    ("wanted", "said"),
    [
        ((99,), "run `warren backup --region west` first"),
        ((0.5,), "They begin at 1970-01-01T00:00:02Z"),
        ((51, "wrok"), "no messages of queue 'wrok'.* slow, work"),
    ],
)
def test_time_or_queue_outside_the_backups_is_refused(backups, wanted, said):
    with pytest.raises(WarrenError, match=said) as error:
        backups.at(*wanted)
    assert error.value.exit_code == 2


def test_a_cut_off_file_and_a_newer_format_are_refused(backups):
    backups.files[41]["1"] = backups.files[41]["1"][:-1]
    with pytest.raises(WarrenError, match="damaged"):
        backups.at(51)
    backups.take(81, format=3)
    with pytest.raises(WarrenError, match="too new"):
        backups.at(None)


@pytest.mark.parametrize(
    ("code", "said"),
    [(10, "there are none"), (12, "password is wrong"), (1, "says: Access Denied")],
)
def test_restic_exit_codes_become_readable_errors(backups, code, said):
    backups.restic = lambda *_: ExecResult(code, "", "Access Denied\n")
    with pytest.raises(WarrenError, match=said):
        backups.at(51)


def test_a_damaged_snapshot_is_passed_over_only_on_request(backups):
    restic = backups.restic
    backups.restic = lambda *given: replace(restic(*given), stderr='Ignoring "1a2b": invalid data')
    with pytest.raises(WarrenError, match="damaged"):
        backups.at(51)
    assert taken(backups.at(51, partial=True), "slow") == ["slow.1"]


def test_time_formats_are_parsed_and_a_zone_is_required():
    typed = ("2026-12-21T03:00Z", " 2026-12-21 04:00:00+01:00", "2026-12-21t03:00 utc")
    assert {times.format_time(times.parse_time(text)) for text in typed} == {"2026-12-21T03:00:00Z"}
    for text, said in (("2026-12-21T03:00", "no time zone"), ("yesterday", "not a time")):
        with pytest.raises(WarrenError, match=said):
            times.parse_time(text)
