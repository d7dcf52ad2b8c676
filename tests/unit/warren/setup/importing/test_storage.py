"""A volume has room for the write-ahead log above the limit of the disk alarm."""

import re

import pytest

from tests.unit.warren.setup.importing.brought_files import VALUES, Import
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.warnings import list_warnings


@pytest.mark.parametrize(("size", "raised"), [("2Gi", "4Gi"), ("500Mi", "4Gi"), ("3Gi", "3Gi")])
def test_a_small_volume_is_raised_and_reported(write, size, raised):
    found = Import("volume-2Gi.yaml", write({"persistence": {"size": size}}))
    assert found.broker["storage"] == raised
    assert found.left_out.keys() <= {"the earlier value of persistence.size"}
    assert (f"broker.storage: {raised} instead of {size}" in found.report) == (size != raised)


@pytest.mark.parametrize(("limit", "size"), [("50M", "2Gi"), ("6Gi", "8Gi")])
def test_the_volume_follows_an_imported_disk_limit(write, limit, size):
    found = Import("volume-2Gi.yaml", write(f"disk_free_limit.absolute = {limit}B", name="a.conf"))
    assert found.broker["storage"] == size
    assert found.broker["configuration"]["disk_free_limit"] == limit


def test_a_stack_file_with_no_room_for_the_wal_gets_a_warning():
    values = Import("volume-2Gi.yaml").values
    values["broker"]["storage"] = "2Gi"
    (warning,) = list_warnings(parse(values))
    assert warning.startswith("broker.storage: 2Gi leaves 140 MiB")


def test_a_small_volume_is_not_blamed_on_an_unwritten_key():
    values = Import("volume-2Gi.yaml").values
    values["broker"]["storage"] = "1Gi"
    with pytest.raises(SettingsError, match=r"warren:broker\.storage: 1Gi .* default"):
        parse(values)


def test_a_broker_without_a_volume_gets_a_small_one():
    assert "broker.storage: 4Gi instead of no volume" in Import("no-volume.yaml").report


def test_each_size_that_the_error_for_no_storage_advises_is_accepted():
    values = Import("no-volume.yaml").values
    values["broker"]["storage"] = "0"
    with pytest.raises(SettingsError, match=r"\d+Gi") as refusal:
        parse(values, "dev")
    for size in re.findall(r"\d+[MG]i", str(refusal.value)):
        values["broker"]["storage"] = size
        parse(values, "dev")


@pytest.mark.parametrize(
    ("values", "key"),
    [
        ({"persistence": {"enabled": False, "storageClass": "-"}}, "persistence.storageClass"),
        ({"global": {"storageClass": "-"}}, "global.storageClass"),
        ({"persistence": {"storageClass": "Fast SSD"}}, "regions.east.storage_class"),
    ],
)
def test_what_names_no_storage_class_is_left_out(write, values, key):
    found = Import(write(VALUES | values))
    assert "storage_class" not in found.values["regions"]["east"]
    assert key in found.left_out
