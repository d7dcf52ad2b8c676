"""Backups of a made-up history, behind a restic that has them in memory. Times are in seconds."""

import hashlib
import json
import struct
from pathlib import Path

from warren.clients.streams import ExecResult
from warren.maintain.backup import contents, reading
from warren.maintain.backup.repository import Repository

COPY = {"source": "east", "vhost": "shop", "exchange": "orders", "stream": "copy"}
STORED = Path(__file__).parent / "copies" / "stored"
"""The files and tags of two snapshots, as the backup of 14edfc7e wrote them."""
ROUTES = json.loads((STORED / "format-1/copies.json").read_text())["copies"][0]["routes"]
"""From the topic exchange `orders`: `#` to the queue `work`, and `slow.*` to `slow`."""


def beat(time, holes=(), **held):
    """A heartbeat. Queues are empty, or have a watermark and a length."""
    queues = {"work": (time, 0), "slow": (time, 0)} | held
    return {
        "time": time * 1000,
        "holes": holes,
        "marks": {name: item[0] * 1000 for name, item in queues.items() if item},
        "lengths": {name: item[1] for name, item in queues.items() if item},
    }


def _record(offset, item):
    kind, key, body = (b"M", item, item) if isinstance(item, str) else (b"H", "", json.dumps(item))
    return struct.pack(">cQBII", kind, offset, len(key), 2, len(body)) + f"{key}\0\0{body}".encode()


class Backups:
    """Also stands for the `Storage` that has them."""

    def __init__(self, spool):
        self.spool, self.files, self.dumped = spool, {}, set()
        self.series, self.offset = "a", 0

    def take(self, time, *items, **manifest):
        """Items are heartbeats, and routing keys of messages."""
        data = b"".join(_record(*pair) for pair in enumerate(items, self.offset + 1))
        heard = [item["time"] for item in items if isinstance(item, dict)]
        part = COPY | {"file": "1", "bytes": len(data), "sha256": hashlib.sha256(data).hexdigest()}
        part |= {"after": self.offset} | (
            {"from": min(heard), "until": max(heard)} if heard else {}
        )
        self.offset += len(items)
        part["position"] = {"series": self.series, "offset": self.offset}
        files = {
            "copies.json": json.dumps({"copies": [COPY | {"routes": ROUTES}]}).encode(),
            "definitions.json": json.dumps({"of": time}).encode(),
            "declared.json": b"{}",
        }
        sums = {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}
        manifest = {"format": 1, "documents": sums, "copies": [part], **manifest}
        self.files[time] = files | {"1": data, "manifest.json": json.dumps(manifest).encode()}

    def restic(self, arguments, _seconds, output):
        if arguments[0] == "list":
            return ExecResult(0, "\n".join(map(str, self.files)), "")
        if arguments[0] == "snapshots":
            listed = [{"id": str(at), "tags": [f"time={at}000", "messages=0"]} for at in self.files]
            return ExecResult(0, json.dumps(listed), "")
        self.dumped.add(time := int(arguments[-2]))
        content = self.files[time][arguments[-1][1:]]
        if output:
            output.write(content)
        return ExecResult(0, "" if output else content.decode(), "")

    def list_backup_regions(self, _source):
        return ["west"]

    def open_repository(self, region):
        return Repository(region, self.restic, self.spool, lambda _: None)

    def at(self, time, *queues, **wanted):
        wanted = {"definitions": False} | wanted
        return reading.read_contents(
            self, contents.RestoreRequest("east", time and time * 1000, queues, **wanted)
        )
