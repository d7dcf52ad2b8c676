"""What tools read of the public classes: their type hints, and the text of each key."""

import ast
import inspect
import itertools
from typing import get_type_hints

import pytest

from provider.public_classes import CLASSES, VALUES, import_component
from scripts.components.catalog import read_attribute_docstrings
from warren.components import types


@pytest.mark.parametrize("name", [*CLASSES, *VALUES])
def test_type_hints_resolve_at_run_time(name):
    component = import_component(name)
    # get_type_hints(component) would include those of pulumi.Resource, which the SDK leaves unresolvable.
    assert inspect.get_annotations(component, eval_str=True)
    (keywords,) = get_type_hints(component.__init__)["arguments"].__args__
    assert get_type_hints(keywords).keys() == component._ARGUMENTS.model_fields.keys()


@pytest.mark.parametrize("name", CLASSES)
def test_each_output_has_a_docstring_that_an_editor_shows(name):
    component = import_component(name)
    ours = [base for base in component.__mro__ if base.__module__.startswith("warren.")]
    public = {key for base in ours for key in inspect.get_annotations(base) if key[0] != "_"}
    assert public
    assert read_attribute_docstrings(component).keys() == public


def test_required_keys_are_known_at_run_time():
    assert types.BackupArgs.__required_keys__ == {"to"}
    assert {"from", "to"} <= types.FederationLinkArgs.__required_keys__


def test_each_key_has_a_meaning_in_front_of_its_default():
    classes = [
        node for node in ast.parse(inspect.getsource(types)).body if isinstance(node, ast.ClassDef)
    ]
    meanings = {
        f"{node.name}.{key.target.id}": text.value.value.partition("Default:")[0].partition(
            "Each of its keys"
        )[0]
        for node in classes
        for key, text in itertools.pairwise(node.body)
        if isinstance(key, ast.AnnAssign)
    }
    assert "one node" in meanings["PlacementArgs.host"]
    assert [key for key, meaning in meanings.items() if not meaning] == []
