"""Snapshots of standby copies, as the backup of 14edfc7e wrote them, still restore.

The second one goes on from the first, in a region that had begun to keep a replica as well.
"""

import contextlib
import json
from types import SimpleNamespace
from unittest import mock

import pytest

from tests.unit.warren.maintain.backup.backups import STORED
from warren.clients.streams import ExecResult
from warren.maintain.backup.contents import RestoreRequest
from warren.maintain.backup.copies import delivery
from warren.maintain.backup.reading import read_contents
from warren.maintain.backup.repository import Repository

FIRST_HEARTBEAT = 1_799_429_672_003
PERSISTENT = b"\x10\x00\x02"
WAITING = (b"slow.1", b"waits \xff")


def open_storage(snapshots, spool):
    def restic(arguments, _seconds, output):
        if arguments[0] == "list":
            return ExecResult(0, "\n".join(snapshots), "")
        if arguments[0] == "snapshots":
            listed = [
                {"id": name, "tags": json.loads((STORED / name / "tags.json").read_text())}
                for name in snapshots
            ]
            return ExecResult(0, json.dumps(listed), "")
        content = (STORED / arguments[-2] / arguments[-1].lstrip("/")).read_bytes()
        if output:
            output.write(content)
        return ExecResult(0, "" if output else content.decode(), "")

    return SimpleNamespace(
        list_backup_regions=lambda _: ["west"],
        open_repository=lambda region: Repository(region, restic, spool, lambda _: None),
    )


@pytest.mark.parametrize(
    ("snapshots", "seconds", "expected"),
    [
        (["format-1"], 21, {"slow": [WAITING], "work": [WAITING]}),
        (
            ["format-1", "format-2"],
            41,
            {"slow": [WAITING], "work": [(b"b", b"first"), (b"c", b"second")]},
        ),
    ],
    ids=["format 1", "format 2"],
)
def test_a_stored_snapshot_is_published_to_its_queues(
    tmp_path, monkeypatch, snapshots, seconds, expected
):
    wanted = RestoreRequest("east", FIRST_HEARTBEAT + seconds * 1000, definitions=False)
    contents = read_contents(open_storage(snapshots, tmp_path), wanted)
    assert contents.gaps == []

    channel, imported = mock.Mock(), []
    monkeypatch.setattr(delivery, "open_channel", lambda *_: contextlib.nullcontext(channel))
    monkeypatch.setattr(delivery, "import_objects", lambda _, objects: imported.extend(objects))
    (selection,) = contents.selections
    delivery.deliver_selection(mock.MagicMock(), "shop", selection, lambda _: None, print)

    queues = {item["source"]: item["destination"] for kind, item in imported if kind == "bindings"}
    published = {queue: [] for queue in queues.values()}
    for call in channel.basic_publish.mock_calls:
        exchange, key, body, properties = call.args
        assert properties.encode() == [PERSISTENT]
        published[queues[exchange]].append((key, body))
    assert published == expected
