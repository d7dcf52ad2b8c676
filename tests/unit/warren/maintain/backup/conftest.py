import pytest

from tests.unit.warren.maintain.backup.backups import Backups, beat


@pytest.fixture
def backups(tmp_path):
    """`slow.1` waits in its queue from second 15 on; `c` and `d` in the work queue until second 60."""
    found, slow = Backups(tmp_path), (15, 1)
    found.take(21, beat(1), "a", beat(10), "slow.1", beat(20, slow=slow))
    found.take(31, "b", beat(30, slow=slow))
    found.take(41, beat(32, slow=slow), "c", "acknowledged", beat(40, slow=slow, work=(35, 1)))
    found.take(71, "d", *(beat(at, slow=slow, work=(35, 2)) for at in (50, 52)), "e", beat(70))
    return found
