"""What the tests of streams' readers share."""

from tests.brokers.regions import Region
from tests.support.stream_client import Stream

# Retention runs in a process of its own, which the writer does not wait for.
_READ_BOUNDS = """
sys:get_state(osiris_retention, infinity),
warren_replication_osiris:read_bounds(warren_replication_osiris:find_writer(<<"/">>, Name))
"""


def read_bounds(log: Stream, region: Region) -> list[int]:
    """Returns the first offset that retention has left, and the one after the last."""
    return region.evaluate(_READ_BOUNDS, Name=log.name)


def publish_with_stored_offsets(log: Stream, region: Region, bodies: list[bytes]) -> None:
    """Each stored offset takes an offset of the stream. The reader stops 500 before the end."""
    for start in range(0, len(bodies), 100):
        log.publish(region, part := bodies[start : start + 100])
        if start + 500 < len(bodies):
            log.store_after(region, part[-1])
