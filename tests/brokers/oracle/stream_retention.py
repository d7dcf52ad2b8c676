"""Which messages a size limit may cost a reader.

A primary's own retention removes old messages, as in plain RabbitMQ. A promotion removes none.
"""

from __future__ import annotations

from collections.abc import Collection

from tests.brokers.regions import Region
from tests.brokers.streams import read_bounds
from tests.support.stream_client import Stream

# Removals that are due must not happen between two looks. A writer ends a full segment only at its next
# call, and a new primary returns to its limit by a timer.
_REMOVE_DUE = """
Writer = warren_replication_osiris:find_writer(<<"/">>, Name),
osiris:read_tracking(Writer),
sys:get_state(osiris_retention, infinity),
erlang:function_exported(warren_replication_retention, restore_limit, 1)
    andalso warren_replication_retention:restore_limit(Writer)
"""


class Retention:
    """Watches one stream with a size limit.

    `removed` is what primaries had, and have removed themselves. `lost` is what a primary had, and its
    successor lacked although it was replicated.
    """

    def __init__(self, stream: Stream) -> None:
        self.stream, self._end = stream, 0
        self.removed, self.lost, self._held = set[bytes](), set[bytes](), set[bytes]()

    def note_publish(self, primary: Region, bodies: Collection[bytes]) -> None:
        self._held.update(bodies)
        read_bounds(self.stream, primary)

    def note_removals(self, primary: Region, late: Collection[bytes] = ()) -> None:
        """`late` messages may have come and gone unseen."""
        primary.evaluate(_REMOVE_DUE, Name=self.stream.name)
        first, end = read_bounds(self.stream, primary)
        kept = set(self.stream.read_bodies(primary))
        if first > self._end:
            self._held.update(late)
        self.removed |= self._held - kept
        self._held, self._end = kept, end

    def note_promotion(self, primary: Region, lag: Collection[bytes]) -> None:
        before, self._held = self._held, set()
        self.note_removals(primary)
        self.lost |= before.difference(self._held, self.removed, lag)
