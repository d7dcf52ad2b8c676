"""Where global QoS is permitted, quorum queues refuse the consumers that ask for it."""

import pytest

from tests.unit.warren.setup.importing.brought_files import OLD_SERIES, Import
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings

PERMIT = "deprecated_features.permit.global_qos"


def test_the_report_does_not_advise_permitting_global_qos():
    report = Import("celery-global-qos.json").report
    assert f"{PERMIT}: true" not in report
    assert "(global QoS) applies to each consumer" in report


def test_an_imported_permit_is_left_out(write):
    found = Import("celery-global-qos.json", write(f"{PERMIT} = true", name="a.conf"))
    assert PERMIT not in found.broker["configuration"]["additional"]
    assert "quorum queues and streams refuse" in found.left_out[PERMIT]


def test_a_series_that_permits_global_qos_by_default_is_reported():
    assert f"{PERMIT}: false" in Import("celery-global-qos.json", target=OLD_SERIES).report


@pytest.mark.parametrize("permitted", [True, "true", False])
def test_a_permit_in_a_stack_file_gets_a_warning(permitted):
    values = Import("celery-global-qos.json").values
    values["broker"]["configuration"]["additional"][PERMIT] = permitted
    assert any(PERMIT in text for text in list_warnings(parse(values))) == bool(permitted)
