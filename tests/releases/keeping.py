"""What a release leaves to those after it, as test data in `kept/<release>/`.

Its stack files, as they are. Of those in `PLANNED`, what it registered: each resource by its URN, with the
properties that decide whether an upgrade replaces it, moves a default under it, or touches messages. What it
exported. The state of a small project that its embedded engine brought up (`small/`). The example of a
program that uses its components (`own-program/`), and the programs of its guide (`components/`). And what its
`warren init` writes, with the workflows (`project/`).
"""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, cast

from tests.releases import COMMITS
from warren.components.settings.models.clouds import registry
from warren.plan.comparison.versions import checkout, describe_in_subprocess
from warren.values import is_secret

ROOT = Path(__file__).parents[2]
KEPT = Path(__file__).parent / "kept"
PLANNED = ("dev", "prod")
"""Stacks of the repository whose resources are kept: the lab, and three clouds."""

OUTPUTS_OF = "dev"
"""The stack whose outputs are kept."""

SALT = "the same for all releases"
_LONGEST = 200
"""Characters of a text that is kept as it is; of a longer one, a digest."""

_OWN_CONFIG = "config:\n  orders:image: worker:1\n"
"""What the README of the example asks its user to set."""

_FILES = ("rabbitmq.conf", "inter_node_tls.config", "enabled_plugins")
_SECTIONS = ("vhosts[", "exchanges[", "queues[", "bindings[", "policies[")

Inputs = dict[str, Any]


def keep_release(release: str) -> None:
    """Writes what a release leaves."""
    target = KEPT / release
    shutil.rmtree(target, ignore_errors=True)
    with checkout(ROOT, COMMITS[release]) as files:
        examples = sorted((files / "examples").glob("*/Pulumi.*.yaml"))
        own_program = files / "examples" / "own-program"  # of settings of its own
        for file in (*files.glob("Pulumi.*.yaml"), *examples):
            if file.parent != own_program:
                (target / "stacks").mkdir(parents=True, exist_ok=True)
                shutil.copy(file, target / "stacks" / file.name)
        for file in (*own_program.glob("*.py"), *own_program.glob("*.yaml")):
            (target / own_program.name).mkdir(exist_ok=True)
            shutil.copy(file, target / own_program.name / file.name)
        shutil.copytree(files / "examples/components", target / "components")
        (target / own_program.name / "Pulumi.dev.yaml").write_text(_OWN_CONFIG, "utf-8")
        _by_release("new_project", files, target / "project")
        for stack in PLANNED:
            found = describe_in_subprocess(files, stack, release, SALT, registry.address_types())
            _write(target / f"{stack}.json", reduce_description(found))
        (target / "outputs.json").write_text(_by_release("exported", files, OUTPUTS_OF), "utf-8")
        _by_release("small_up", files, target)


def _by_release(script: str, *arguments: str | Path) -> str:
    """Runs a script of this folder that imports a release's own modules, in a process of its own."""
    done = subprocess.run(
        [sys.executable, "-P", Path(__file__).parent / f"{script}.py", *arguments],
        stdout=subprocess.PIPE,
        text=True,
        check=True,
    )
    return done.stdout


def _write(file: Path, description: Mapping[str, Any]) -> None:
    """A line a resource, so that a difference is one of resources; without what its URN says."""
    rest = {key: value for key, value in description.items() if key != "resources"}
    lines = ",\n".join(
        json.dumps(
            {key: value for key, value in item.items() if value and key not in ("type", "name")},
            sort_keys=True,
            separators=(",", ":"),
        )
        for item in sorted(description["resources"], key=lambda item: item["urn"])
    )
    file.write_text(f'{json.dumps(rest, sort_keys=True)[:-1]}, "resources": [\n{lines}\n]}}\n')


def read_description(release: str, stack: str) -> dict[str, Any]:
    """What a release registered for a stack, reduced."""
    found = json.loads((KEPT / release / f"{stack}.json").read_text("utf-8"))
    bare = {"provider": "", "protect": False, "retain": False, "inputs": {}}
    resources = [
        {
            **bare,
            "type": item["urn"].split("::")[2].rpartition("$")[2],
            "name": item["urn"].split("::", 3)[3],
            **item,
        }
        for item in found["resources"]
    ]
    return {**found, "resources": resources}


def reduce_description(description: Mapping[str, Any]) -> dict[str, Any]:
    """A description (`warren.plan.comparison.description.describe_project`) with what an upgrade hangs on
    alone."""
    return {
        **{key: description[key] for key in ("facts", "regions", "links", "lost")},
        "warnings": description.get("warnings", []),
        "resources": [
            {**item, "inputs": _short(_decisive(item["type"], item["inputs"]))}
            for item in description["resources"]
        ],
    }


def _decisive(type_: str, inputs: Inputs) -> Inputs:
    """What decides over a resource; of a cloud's, all."""
    if type_.startswith(("pulumi:", "tls:index/locallySignedCert")):
        return {}
    if not type_.startswith("kubernetes:"):
        return inputs
    named = {key: inputs.get("metadata", {}).get(key) for key in ("name", "namespace")}
    more = _OF_KIND.get(type_.rpartition(":")[2], lambda _inputs: {})
    return {"metadata": named, **more(inputs)}


def _brokers(inputs: Inputs) -> Inputs:
    spec = dict(inputs["spec"])
    template = spec.pop("template")
    containers = [
        {key: item.get(key) for key in ("name", "image", "resources")}
        for item in template["spec"]["containers"]
    ]
    # Whatever else changes in it restarts the brokers.
    rest = _digest(json.dumps(template, sort_keys=True))
    named = {key: inputs["metadata"].get(key) for key in ("name", "namespace", "labels")}
    template = {"spec": {"containers": containers}, "rest": rest}
    return {"metadata": named, "spec": {**spec, "template": template}}


def _files(inputs: Inputs) -> Inputs:
    files = inputs.get("data") or {}
    return {"data": {key: text for key, text in files.items() if key in _FILES}}


def _definitions(inputs: Inputs) -> Inputs:
    found = (inputs.get("stringData") or {}).get("definitions.json")
    if not isinstance(found, dict):
        return {}
    entries = cast("Inputs", found).items()
    kept = {key: entry for key, entry in entries if key.startswith(_SECTIONS)}
    return {"stringData": {"definitions.json": kept}}


def _entry(inputs: Inputs) -> Inputs:
    metadata = inputs["metadata"]
    return {**inputs, "metadata": {key: metadata.get(key) for key in ("name", "annotations")}}


_OF_KIND: Mapping[str, Callable[[Inputs], Inputs]] = {
    "StatefulSet": _brokers,
    "ConfigMap": _files,
    "Secret": _definitions,
    "Service": _entry,
    "StorageClass": lambda inputs: inputs,
    "PersistentVolumeClaim": lambda inputs: inputs,
}


def _short(value: Any, key: str = "") -> Any:
    if is_secret(value):
        return f"secret {value['value'][:12]}"
    if isinstance(value, dict):
        entries = cast("Inputs", value).items()
        return {name: _short(item, name) for name, item in entries if item is not None}
    if isinstance(value, list):
        return [_short(item) for item in cast("list[Any]", value)]
    if isinstance(value, str) and len(value) > _LONGEST and key not in _FILES:
        return _digest(value)
    return value


def _digest(text: str) -> str:
    return f"text {hashlib.sha256(text.encode()).hexdigest()[:12]}"
