"""How the tuning benchmark judges."""

from benchmarks import tuning, untuned
from components.broker.pod import UNBOUND

NOISY = [100, 300, 150, 80, 220, 120] * (tuning.PAIRS // 6)


def test_noise_that_a_pair_shares_hides_no_difference():
    found = tuning.ratio([1.1 * value + 1 for value in NOISY], NOISY)
    assert (found.verdict(more_is_better=True), found.verdict(more_is_better=False)) == (
        "wins",
        "LOSES",
    )


def test_other_noise_is_no_win():
    found = tuning.ratio([1.1 * value for value in NOISY], NOISY[::-1])
    assert found.verdict(more_is_better=True) == "within the noise"


def test_a_new_key_counts_as_tuning():
    assert untuned.defaults("listeners.tcp = none\nraft.new = 1\n") == "listeners.tcp = none\n"


def test_the_other_region_undoes_all_tuning_of_the_vm():
    region = tuning.stack(0)["config"]["warren:regions"][untuned.REGION]
    assert region["broker"]["pods"]["env"].keys() == UNBOUND.keys()


def test_leaders_are_spread_only_when_asked():
    assert "balanced" not in str(tuning.stack(0))
    broker = tuning.stack(0, balanced=True)["config"]["warren:broker"]
    assert broker["configuration"]["queue_leader_locator"] == "balanced"


def test_a_common_key_stays():
    assert untuned.defaults("raft.new = 1\nraft.newer = 2\n", ["raft.new"]) == "raft.new = 1\n"
