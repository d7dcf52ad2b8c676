"""How the tuning benchmark judges."""

from benchmarks import tuning, untuned
from warren.components.rabbitmq.broker.pod import UNBOUND_SCHEDULERS

NOISY = [100, 300, 150, 80, 220, 120] * (tuning.PAIRS // 6)


def test_paired_ratio_cancels_shared_noise():
    found = tuning.paired_ratio([1.1 * value + 1 for value in NOISY], NOISY)
    assert (found.verdict(more_is_better=True), found.verdict(more_is_better=False)) == (
        "wins",
        "LOSES",
    )


def test_unpaired_noise_gives_no_verdict():
    found = tuning.paired_ratio([1.1 * value for value in NOISY], NOISY[::-1])
    assert found.verdict(more_is_better=True) == "within the noise"


def test_a_new_key_counts_as_tuning():
    assert untuned.strip_tuning("listeners.tcp = none\nraft.new = 1\n") == "listeners.tcp = none\n"


def test_untuned_region_overrides_all_vm_settings():
    region = tuning.build_tuning_stack(0)["config"]["warren:regions"][untuned.REGION]
    assert region["broker"]["pods"]["env"].keys() == UNBOUND_SCHEDULERS.keys()


def test_leaders_are_spread_only_when_asked():
    assert "balanced" not in str(tuning.build_tuning_stack(0))
    broker = tuning.build_tuning_stack(0, balanced=True)["config"]["warren:broker"]
    assert broker["configuration"]["queue_leader_locator"] == "balanced"


def test_common_key_is_kept_in_the_untuned_config():
    assert untuned.strip_tuning("raft.new = 1\nraft.newer = 2\n", ["raft.new"]) == "raft.new = 1\n"
