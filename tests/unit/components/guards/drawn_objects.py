"""Draws objects of the user's in east by a seed, and an edit of each."""

import random
from dataclasses import dataclass

KINDS = {
    "object": (
        "kubernetes.core.v1.Service({name!r}, spec=dict(ports=[dict(port={value})]), opts={options})",
        ["spec.ports[0].port", "metadata.name"],
    ),
    "Job": (
        'kubernetes.batch.v1.Job({name!r}, metadata=dict(name="{name}-r7"), opts={options},'
        ' spec=dict(template=dict(spec=dict(containers=[dict(name="m", image="m:{value}")]))))',
        ["metadata.name", "spec.template.spec.containers[0].image", "status.succeeded"],
    ),
    "release": (
        'kubernetes.helm.v3.Release({name!r}, name={name!r}, chart="./db", values=dict(size={value}),'
        " opts={options})",
        ["name", 'values["size"]'],
    ),
    "chart": (
        'kubernetes.helm.v4.Chart({name!r}, chart="./db", values=dict(claims=["data", "data-{value}"]),'
        " opts={options})",
        ["urn"],
    ),
    "child": (
        'kubernetes.core.v1.Secret({name!r}, data=dict(key="{value}"), opts=ResourceOptions('
        'parent=pulumi.ComponentResource("acme:index:Part", "part-{name}", None, {options})))',
        ['data["key"]', "id"],
    ),
}
"""The text of each kind, and the outputs that a program may read."""

_OWN = "east.resource_options()"
_PROVIDER = 'options["east"].providers[0]'
_PARENT = f'pulumi.ComponentResource("acme:index:Application", "of-{{name}}", None, {_OWN})'
OPTIONS = [
    _OWN,
    f"{_OWN}.merge(ResourceOptions(provider={_PROVIDER}))",
    f"{_OWN}.merge(ResourceOptions(parent=east, retain_on_delete=True))",
    f"ResourceOptions(parent={_PARENT})",
    f"ResourceOptions(parent={_PARENT}, provider={_PROVIDER})",
]
EDITS = {"none": (1, 1), "added": (None, 1), "changed": (1, 2), "removed": (1, None)}
"""An object's value in the deployed program and in the edited one; None where the program lacks it."""


@dataclass(frozen=True)
class DrawnObject:
    name: str
    kind: str
    options: str
    output: str
    edit: str

    def write_text(self, *, is_edited):
        value = EDITS[self.edit][is_edited]
        if value is None:
            return ""
        options = self.options.format(name=self.name)
        text = KINDS[self.kind][0].format(name=self.name, value=value, options=options)
        return f"pulumi.export({self.name!r}, {text}.{self.output})\n"


def draw_objects(seed):
    """Returns each kind with each edit. The seed chooses their options, their outputs and their order."""
    chance = random.Random(seed)  # noqa: S311
    objects = [
        DrawnObject(
            f"my-{kind}-{edit}".lower(), kind, chance.choice(OPTIONS), chance.choice(outputs), edit
        )
        for kind, (_, outputs) in KINDS.items()
        for edit in EDITS
    ]
    chance.shuffle(objects)
    return objects
