"""Durations and quantities are read and written alike, wherever they come from."""

import pytest

from warren.components.shared import durations, quantities


@pytest.mark.parametrize(
    ("text", "seconds"), [("500ms", 0.5), ("90s", 90), ("5m", 300), ("2h", 7200)]
)
def test_stack_files_options_and_timeouts_agree_on_a_duration(text, seconds):
    assert durations.duration_ms(text) == seconds * 1000
    assert durations.parse_option_duration(text) == seconds
    assert durations.parse_go_duration(text) == seconds
    assert durations.parse_option_duration(durations.format_duration(seconds)) == seconds


def test_parts_of_a_timeout_add_up():
    assert durations.parse_go_duration("1h30m0.5s") == 5400.5


@pytest.mark.parametrize(
    ("milliseconds", "text"),
    [(0, "0 ms"), (1500, "1500 ms"), (5_400_000, "90 min"), (86_400_000, "1 d")],
)
def test_message_does_not_round_a_settings_duration(milliseconds, text):
    assert durations.describe_duration(milliseconds) == text


@pytest.mark.parametrize(("text", "value"), [("500m", 0.5), ("1.5G", 1.5e9), ("2Pi", 2**51)])
def test_stack_files_and_clusters_agree_on_a_quantity(text, value):
    assert quantities.parse_quantity(text) == quantities.parse_quantity_or_zero(text) == value


@pytest.mark.parametrize("text", ["2GB", "1.2.3Gi", "", None])
def test_invalid_quantity_of_a_cluster_counts_as_zero(text):
    assert quantities.parse_quantity_or_zero(text) == 0
