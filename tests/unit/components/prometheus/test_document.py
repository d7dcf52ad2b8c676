"""Both of PyYAML's writers make the same files, so that no machine sees changes in what another made."""

import string

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st

from tests.support.monitored_estate import scope
from warren.components.prometheus import yaml_files as documents
from warren.components.prometheus.rules import render_rule_groups


def by(dumper, content):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(documents, "DUMPER", dumper)
        return documents.render_yaml(content)


def test_c_and_python_yaml_dumpers_agree_on_rules() -> None:
    content = {"groups": render_rule_groups(scope("east"))}
    assert documents.DUMPER is not yaml.SafeDumper, "this machine's PyYAML is without libyaml"
    assert documents.render_yaml(content) == by(yaml.SafeDumper, content)


@given(st.lists(st.text(string.printable.strip() + " ", max_size=300), max_size=4))
def test_c_and_python_yaml_dumpers_agree_on_settings_values(values: list[str]) -> None:
    content = {"a-key": values}
    assert documents.render_yaml(content) == by(yaml.SafeDumper, content)
