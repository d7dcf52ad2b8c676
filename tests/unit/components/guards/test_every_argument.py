"""A change of any argument of a public class takes effect, or is refused with a remedy."""

import re
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from scripts.components.catalog import describe_components
from tests.unit.components.guards.updates import Update, deploy
from warren.components.settings import Settings
from warren.plan.comparison.ignore_changes import apply_ignore_changes
from warren.values import reveal_secrets

TABLE = yaml.safe_load(Path(__file__).with_name("every_argument.yaml").read_text("utf-8"))
PRELUDE = TABLE.pop("prelude")


@dataclass(frozen=True)
class Row:
    component: str
    change: str
    before: str
    decision: str

    def __str__(self):
        return f"{self.component}.{self.change.partition('=')[0]}"

    def write_program(self, change=""):
        entry = TABLE[self.component]
        parts = " | ".join(
            f"dict({one})" for one in (entry.get("arguments", ""), self.before, change)
        )
        text = entry["program"].replace("ARGUMENTS", f"**{parts}").replace("CLASS", self.component)
        if self.decision.startswith("output "):
            output = self.decision.removeprefix("output ")
            text += f"\npulumi.CustomResource('test:index:output', {output!r}, dict(it=component.{output}))"
        return PRELUDE + text


def list_rows():
    for component, entry in TABLE.items():
        for item in entry["rows"]:
            for text in item if isinstance(item, list) else [item]:
                arguments, decision = text.split(" -> ")
                change, _, before = arguments.partition(" after ")
                yield Row(component, change, before, decision)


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
