"""Each key that an import reads is carried over, or named in the report."""

import pytest
from hypothesis import HealthCheck, Phase, given, settings
from hypothesis import strategies as st

from tests.unit.warren.setup.importing.brought_files import BROUGHT
from tests.unit.warren.setup.importing.command import FILES
from tests.unit.warren.setup.importing.conversion import ONE_REGION, TARGET
from tests.unit.warren.setup.importing.generated import CHART_VALUES, DEFINITIONS, OPERATOR_OBJECTS
from tests.unit.warren.setup.importing.silent_keys import (
    find_ignored_additions,
    find_ignored_values,
    read_documents,
)
from warren.setup.importing import definition_keys
from warren.setup.importing.known_keys import CARRIED

NOT_IMPORTED_ALONE = ("stack-*", "yaml-error-*", "values.prod.yaml", "values-of-own-*")
SAMPLES = [
    file
    for file in sorted([*FILES.iterdir(), *BROUGHT.rglob("*")])
    if file.suffix in (".json", ".yaml", ".conf") and not any(map(file.match, NOT_IMPORTED_ALONE))
]


@pytest.fixture(scope="module")
def checked():
    """Most samples have the same keys, and each check is an import."""
    return set()


@pytest.mark.parametrize("file", SAMPLES, ids=lambda file: file.name)
def test_no_key_of_a_sample_is_dropped_in_silence(file, tmp_path, checked):
    documents, copy = read_documents(file), tmp_path / file.name
    assert find_ignored_values(documents, copy, checked=checked) == []
    assert find_ignored_additions(documents, copy, False) == []


@pytest.mark.parametrize(
    ("strategy", "name"),
    [(DEFINITIONS, "a.json"), (CHART_VALUES, "a.yaml"), (OPERATOR_OBJECTS, "a.yaml")],
    ids=["definitions", "chart", "operator"],
)
def test_no_key_of_a_generated_file_is_dropped_in_silence(strategy, name, tmp_path):
    @settings(max_examples=6, phases=[Phase.generate], suppress_health_check=list(HealthCheck))
    @given(strategy, st.sampled_from([ONE_REGION, TARGET]), st.sampled_from([False, 0, "text"]))
    def check(documents, target, unknown):
        assert find_ignored_values(documents, tmp_path / name, target) == []
        assert find_ignored_additions(documents, tmp_path / name, unknown, target) == []

    check()


def test_a_key_that_is_listed_as_carried_and_is_not_is_found(tmp_path, monkeypatch):
    monkeypatch.setitem(definition_keys._KEYS["queues"], "owner", CARRIED)
    documents = [{"queues": [{"name": "work", "owner": "me"}]}]
    assert find_ignored_values(documents, tmp_path / "a.json") == [(0, "queues", 0, "owner")]
