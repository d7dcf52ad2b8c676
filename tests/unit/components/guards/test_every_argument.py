"""A change of any argument of a public class takes effect, or is refused with a remedy."""

import re

import pytest

from scripts.components.catalog import describe_components
from tests.unit.components.guards.argument_rows import list_rows
from tests.unit.components.guards.updates import Update, deploy
from warren.components.settings import Settings
from warren.plan.comparison.ignore_changes import apply_ignore_changes
from warren.values import reveal_secrets


def list_changed(before, after):
    """Yields the type and name of each resource that a provider would be asked to change."""
    for urn in {*before.registered, *after.registered}:
        old, new = before.registered.get(urn), after.registered.get(urn)
        if old and new and (old.protect, old.provider) == (new.protect, new.provider):
            inputs = reveal_secrets(old.inputs)
            if inputs == apply_ignore_changes(
                inputs, reveal_secrets(new.inputs), new.ignore_changes
            ):
                continue
        if (one := new or old).custom:
            yield f"{one.type.rpartition(':')[2]} {one.name}"


def test_each_argument_of_each_public_class_has_a_decision():
    offered = {
        f"{one.name}.{argument}"
        for one in describe_components()[0]
        for argument in (*one.objects, *one.settings["properties"])
    }
    assert set(map(str, list_rows())) == offered
    assert {
        row.change for row in list_rows() if row.decision == "key"
    } <= Settings.model_fields.keys()


@pytest.mark.soak
@pytest.mark.parametrize("row", [row for row in list_rows() if row.decision != "key"], ids=str)
def test_a_changed_argument_does_what_was_decided(row):
    before = deploy(row.write_program())
    kind, _, text = row.decision.partition(", ")

    def update(change=row.change):
        return Update(before.outputs).run(row.write_program(change))

    if kind == "refused":
        with pytest.raises(Exception, match=re.escape(text)) as refusal:
            update()
        assert not re.search(r"warren:[a-z]|stack file|\b(broker|dr)\.[a-z]", str(refusal.value))
    elif kind == "hooked":
        after = update()
        (urn,) = (urn for urn in after.hooked if urn.endswith(text.replace(" ", "::")))
        assert after.registered[urn].provider != before.registered[urn].provider
    elif kind == "warned":
        assert text in "\n".join({*update().warnings} - {*before.warnings})
    elif kind == "accepted":
        assert list(list_changed(before, update()))
        with pytest.raises(Exception, match=row.change.partition("=")[0]):
            update(row.change.partition(", ")[2])
    else:
        changed = sorted(list_changed(before, update()))
        assert any(f"{one} ".startswith(f"{kind} ") for one in changed), ", ".join(changed)
