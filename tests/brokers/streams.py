"""What the tests of streams' readers share."""

from tests.brokers.regions import Region
from tests.support.stream_client import Stream


def publish_with_stored_offsets(log: Stream, region: Region, bodies: list[bytes]) -> None:
    """Each stored offset takes an offset of the stream. The reader stops 500 before the end."""
    for start in range(0, len(bodies), 100):
        log.publish(region, part := bodies[start : start + 100])
        if start + 500 < len(bodies):
            log.store_after(region, part[-1])
