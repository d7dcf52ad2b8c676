"""Regions that stand in for each other should not be upgraded at the same time."""

import pytest
import yaml

from tests.support.paths import PROD_FILE
from warren.components.settings.load import parse
from warren.components.settings.rules.warnings import list_warnings


@pytest.mark.parametrize(
    ("azure", "google", "overlaps"),
    [
        ({}, {}, True),
        ({"start": "11:59"}, {}, True),
        ({"start": "12:00"}, {}, False),
        ({"day": "Monday"}, {}, False),
        ({"day": "Monday"}, {"start": "13:00"}, True),
        ({"day": "Saturday", "start": "01:00", "hours": 24}, {}, True),
    ],
)
def test_overlapping_windows_get_a_warning(azure, google, overlaps):
    config = yaml.safe_load(PROD_FILE.read_text("utf-8"))["config"]
    values = {key.removeprefix("warren:"): one for key, one in config.items() if "warren:" in key}
    values["regions"]["weu"]["maintenance"] = azure
    values["regions"]["ane1"]["maintenance"] = google
    warnings = "\n".join(list_warnings(parse(values, "prod")))
    assert ("regions.weu.maintenance: overlaps the window of 'ane1'" in warnings) is overlaps
