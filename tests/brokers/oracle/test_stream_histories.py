"""The test's id is its seed. `pytest -rP` shows the promotions, and the most that one reader repeated."""

import pytest

from tests.brokers.oracle.stream_histories import StreamHistory
from tests.brokers.regions import run_regions

QUICK_SEEDS = (0,)


@pytest.mark.parametrize(
    "seed",
    [*QUICK_SEEDS, *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(1, 12))],
)
def test_no_reader_of_a_stream_skips_a_message(plain, pair, seed):
    check_history(seed, plain, pair)


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(12, 20))
def test_no_reader_of_a_stream_skips_a_message_among_three_regions(plain, tmp_path, seed):
    with run_regions(tmp_path, east=1, west=1, north=1) as regions:
        check_history(seed, plain, regions)


def check_history(seed, plain, pair):
    history = StreamHistory(seed, plain, pair)
    history.run()
    most = max(history.readers, key=lambda reader: reader.count_repeats())
    late = history.lag & set(most.received)
    print(
        f"{history.promotions}: {most.count_repeats()} repeats of {len(most.received)} messages, of which "
        f"{len(late)} were in a lag and {len(most.rewound)} read past a stored offset; "
        f"one came {max(most.received.values(), default=0)} times"
    )
    for stream, retention in history.retentions.items():
        print(
            f"{stream.name}, limited to {history.limit} bytes: primaries removed "
            f"{len(retention.removed)} messages"
        )
        assert retention.lost == set()
    assert [history.list_skipped(reader) for reader in history.readers] == [[]] * 8
    assert [history.list_needless_repeats(reader) for reader in history.readers] == [[]] * 8
    if all(one.planned for one in history.promotions) and not history.limit:
        for stream in history.streams:
            assert stream.read_bodies(pair.primary) == stream.read_bodies(plain)
